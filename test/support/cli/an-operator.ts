import { resolve } from 'node:path';
import type { Terminal } from '../../../cli/base/ports.ts';
import { run } from '../../../cli/run.ts';
import { readBody } from '../../../cli/terminal/files.ts';
import type { Context } from '../../../cli/toolkit/context.ts';
import type { HttpRequest, HttpResult, Post } from '../../../lambda/core/http.ts';
import { createManualClock } from '../manual-clock.ts';
import type { Receiver } from '../receiver.ts';
import { sources } from '../three-sources.ts';

/** Runs the CLI in-process with simulated input, and records its output and prompts. */
export function anOperator(changes: Partial<Context> & { readonly stdin?: string; readonly typed?: string } = {}) {
  const printed: string[] = [];
  const noted: string[] = [];
  const asked: string[] = [];
  const written: Uint8Array[] = [];
  const interruption = new AbortController();
  const { stdin = '', typed, ...others } = changes;
  const terminal: Terminal = {
    print: (line) => void printed.push(line),
    note: (line) => void noted.push(line),
    isInteractive: typed !== undefined,
    readInput: async () => Buffer.from(stdin),
    async askHidden(question) {
      asked.push(question);
      return typed ?? '';
    },
    async ask(question) {
      asked.push(question);
      return typed ?? '';
    },
    write: async (bytes) => void written.push(bytes),
  };
  const clock = createManualClock();
  const context: Context = {
    version: '1.2.3',
    manual: resolve(import.meta.dirname, '../../../docs'),
    terminal,
    clock,
    chance: { token: () => '3f2504e0-4f89-41d3-9a0c-0305e82c3301', random: () => 0.5 },
    post: refuse('post'),
    get: refuse('get'),
    hasApp: true,
    createProject: () => {
      throw new Error('the test expected no project');
    },
    startEmulator: refuse('startEmulator'),
    synthesize: refuse('synthesize'),
    writePackage: () => {
      throw new Error('the test expected no package');
    },
    loadSources: async () => sources,
    readLocalState: () => undefined,
    readFile: readBody,
    writeNewFile: refuse('writeNewFile'),
    openDryRunner: refuse('openDryRunner'),
    openDeployment: refuse('openDeployment'),
    operatorName: () => 'robin',
    apiKey: () => undefined,
    openResendLog: () => {
      throw new Error('the test expected no resend log');
    },
    untilInterrupted: (work) => work(interruption.signal),
    ...others,
  };
  return {
    clock,
    context,
    printed,
    noted,
    asked,
    written,
    interruption,
    run: (...args: readonly string[]) => run(args, context),
  };
}

const refuse = (name: string) => async () => {
  throw new Error(`the test expected no ${name}`);
};

/** A fake `post` that records requests and returns the given responses in order. The last response repeats. */
export function createFakePost(...responses: readonly HttpResult[]) {
  const sent: HttpRequest[] = [];
  return {
    sent,
    post: async (request: HttpRequest): Promise<HttpResult> => {
      sent.push(request);
      return responses[Math.min(sent.length, responses.length) - 1] ?? aResponse(200, 'processed');
    },
  };
}

export const aResponse = (
  status: number,
  outcome?: string,
  headers: Readonly<Record<string, string>> = {},
): HttpResult => ({
  kind: 'answered',
  status,
  headers: { ...headers, ...(outcome !== undefined && { 'x-oncehook-outcome': outcome }) },
  text: outcome === undefined ? '{"message":"Not Found"}' : JSON.stringify({ outcome, eventId: 'evt_answered' }),
});

/** Routes requests for a webhook URL to an in-process receiver. */
export const postTo =
  (receiver: Receiver): Post =>
  async ({ url, headers, body }) => {
    const response = await receiver.send(new URL(url).pathname.replace('/webhooks/', ''), { body, headers });
    return { kind: 'answered', status: response.statusCode, headers: response.headers, text: response.body };
  };
