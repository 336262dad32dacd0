/**
 * The child process of `events repair --dry-run`. It has the worker's variables and no AWS credentials, and asks the CLI
 * for each deployed item that a repair touches.
 */
import { DRY_RUN_PROTOCOL, type FromChild, type TableRead, type ToChild } from '../../../cli/base/dry-run-protocol.ts';
import type { Sources } from '../../../lambda/authoring/source.ts';
import { INBOX, OUTBOX, SEQUENCES } from '../../../lambda/contract.ts';
import { oneLine } from '../../../lambda/core/user-error.ts';
import { readKnown } from '../../../lambda/environment.ts';
import { buildConfig } from '../testing/config.ts';
import { dryRunEvent } from './dry-run-event.ts';
import { createRefusals, guardNetwork, guardVariables, noticeDenials, watchLateCalls, watchTimers } from './guards.ts';
import { createOverlay } from './overlay.ts';
import { createOverlayClient, serveOverlay } from './overlay-clients.ts';

const send = (message: FromChild): void => void process.send?.(message);

const waiting = new Map<number, (output: object) => void>();
let reads = 0;
const read = (request: TableRead): Promise<object> =>
  new Promise((resolve) => {
    waiting.set(++reads, resolve);
    send({ kind: 'read', id: reads, ...request });
  });

const { tables = {}, keyAttributes = {} } = readKnown(process.env);
let sources: Sources = new Map();
const config = { ...buildConfig({ sources, dedupWindowDays: 'forever' }, sources), tables, keyAttributes };
const own = { [config.inboxTable]: INBOX, [config.outboxTable]: OUTBOX, [config.sequencesTable]: SEQUENCES };
const refusals = createRefusals();
const overlay = createOverlay({ tables, own, locksTable: config.sequencesTable, read, refusals });
const dynamodb = createOverlayClient(overlay);
const endpoint = await serveOverlay(overlay);
process.env['AWS_ENDPOINT_URL_DYNAMODB'] = endpoint.href;
guardNetwork(refusals, endpoint);
guardVariables(refusals);
noticeDenials(refusals);
const awaitLateCalls = watchLateCalls(refusals, endpoint);
const checkingTimers = watchTimers(refusals);

async function load(code: string, repair: string): Promise<FromChild> {
  const url = `data:text/javascript;base64,${Buffer.from(`${code}\n//# sourceURL=entry`).toString('base64')}`;
  let problem: string | undefined;
  try {
    const { sources: defined }: { readonly sources?: Sources } = await import(url);
    // The hook reports to other services, and cannot change what a repair writes.
    if (defined instanceof Map) sources = new Map([...defined].map(([name, { onOutcome, ...rest }]) => [name, rest]));
    else problem = 'it does not export `sources`, created with defineSources()';
  } catch (error) {
    problem = oneLine(error).replaceAll(url, 'the entry');
  }
  await awaitLateCalls();
  const refusal = refusals.take();
  const why =
    refusal === undefined
      ? problem
      : `while it is imported, the code ${refusal.why}, which a dry run refuses. Move that into the handlers that need it`;
  if (why !== undefined) return { kind: 'not loaded', why };
  const typesOf = (name: string): string[] => [...(sources.get(name)?.repairs?.get(repair)?.keys() ?? [])];
  return { kind: 'loaded', types: new Map([...sources.keys()].map((name) => [name, typesOf(name)])) };
}

process.on('message', async (message: ToChild) => {
  if (message.kind === 'output') {
    waiting.get(message.id)?.(message.output);
    waiting.delete(message.id);
  } else if (message.kind === 'load') send(await load(message.code, message.repair));
  else {
    const deps = { config, sources, dynamodb, overlay, refusals, awaitLateCalls, checkingTimers };
    send({ kind: 'plan', plan: await dryRunEvent(deps, message.envelope) });
  }
});
// This includes unhandled rejections. A library may throw a refusal from a callback, where nothing can catch it.
process.on('uncaughtException', (error) => refusals.noteMistake(`leaves an error unhandled: ${oneLine(error)}`));
process.on('disconnect', () => process.exit());
send({ kind: 'started', protocol: DRY_RUN_PROTOCOL });
