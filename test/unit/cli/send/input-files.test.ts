import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { readLimited } from '../../../../cli/terminal/read-limited.ts';
import { readSecret } from '../../../../cli/toolkit/new-secret.ts';
import { encodeFixture } from '../../../../lambda/extensions/history/fixture.ts';
import { defineSources, stripe, twilio } from '../../../../lambda/oncehook.ts';
import {
  readDefaultSecretValues,
  readSecretValues,
} from '../../../../packages/local/services/secrets/read-secret-values.ts';
import { watchSecretValues } from '../../../../packages/local/services/secrets/watch-secret-values.ts';
import { testReceiver } from '../../../../packages/local/testing.ts';
import { anOperator, postTo } from '../../../support/cli/an-operator.ts';
import { createReceiver } from '../../../support/receiver.ts';
import { readLocalState } from './fake-emulator.ts';

const MIB = 1024 * 1024;
const SECRET = readLocalState().secrets['stripe']?.[0] ?? '';
const folder = mkdtempSync(join(tmpdir(), 'oncehook-input-'));
afterAll(() => rmSync(folder, { recursive: true }));

function fileOf(content: string | Uint8Array, size?: number): string {
  const file = join(folder, 'input.json');
  writeFileSync(file, content);
  if (size !== undefined) truncateSync(file, size);
  return file;
}

const on = { 'invoice.paid': async () => {} };
const sources = defineSources({ stripe: { provider: stripe(), on }, live: { provider: stripe({ mode: 'live' }), on } });
const bodyOf = (livemode: boolean): string => JSON.stringify({ id: 'evt_7', type: 'invoice.paid', livemode });
const exportOf = (livemode: boolean): string =>
  encodeFixture({
    source: 'stripe',
    eventId: 'evt_7',
    type: 'invoice.paid',
    receivedAt: '2026-11-30T00:00:00.000Z',
    headers: {},
    itemIndex: undefined,
    body: Buffer.from(bodyOf(livemode)),
  });

/** Runs `send --file`. Every request goes to an in-process receiver, regardless of its host. */
async function send(file: string, ...args: readonly string[]) {
  const receiver = await createReceiver(sources, { stripe: [SECRET] });
  const operator = anOperator({ post: postTo(receiver), stdin: SECRET, readLocalState });
  const code = await operator.run('send', 'stripe', '--file', file, ...args);
  return { code, notes: operator.noted.join('\n'), outcomes: receiver.outcomes.map(({ kind }) => kind) };
}

describe('an exported live event', () => {
  it('runs on the emulator, but not on a deployed test stage', async () => {
    const file = fileOf(exportOf(true));

    expect(await send(file)).toEqual({
      code: 0,
      notes: expect.stringContaining('as a test event'),
      outcomes: ['processed'],
    });
    expect(await send(file, '--secret-stdin', '--url', 'https://api.example.test/webhooks/stripe')).toMatchObject({
      code: 2,
      outcomes: [],
    });
  });

  it('runs in testReceiver, which still rejects other events of the wrong mode', async () => {
    await using receiver = await testReceiver({ sources });

    expect((await receiver.send('stripe', bodyOf(true))).status).toBe(400);
    expect((await receiver.send('live', exportOf(false))).status).toBe(400);
    expect((await receiver.send('stripe', exportOf(true))).outcome).toBe('processed');
  });

  it('runs in a test-mode source that ignores other live events', async () => {
    const provider = stripe({ mode: 'test', otherMode: 'ignore' });
    await using receiver = await testReceiver({ sources: defineSources({ stripe: { provider, on } }) });

    expect((await receiver.send('stripe', bodyOf(true))).outcome).toBe('ignored');
    expect((await receiver.send('stripe', exportOf(true))).outcome).toBe('processed');
  });
});

describe('send --file', () => {
  it('reads the type from the payload', async () => {
    expect(await send(fileOf(bodyOf(false)))).toEqual({ code: 0, notes: '', outcomes: ['processed'] });
  });

  it('reads the type after --set has changed it', async () => {
    const file = fileOf(bodyOf(false).replace('paid', 'created'));

    expect(await send(file, '--set', 'type=invoice.paid')).toEqual({ code: 0, notes: '', outcomes: ['processed'] });
  });

  it.each(['{"id":"evt_7"}', 'null', '[]'])('asks for the type of the payload %s', async (content) => {
    expect(await send(fileOf(content))).toMatchObject({
      code: 1,
      notes: expect.stringContaining('Missing event type'),
    });
  });

  it('converts a payload that was saved as UTF-16, and says so', async () => {
    expect(await send(fileOf(Buffer.from(`\uFEFF${bodyOf(false)}`, 'utf16le')), 'invoice.paid')).toEqual({
      code: 0,
      notes: 'note: The file is UTF-16, and is sent as UTF-8.',
      outcomes: ['processed'],
    });
  });

  it.each([
    ['only a byte order mark', 'fffe'],
    ['UTF-32', 'fffe00007b0000007d000000'],
    ['half a character', 'fffe7b007d'],
    ['a lone surrogate', 'fffe220000d82200'],
  ])('sends a file with %s unchanged', async (_content, hex) => {
    const deliver = postTo(await createReceiver(sources, { stripe: [SECRET] }));
    const sent: string[] = [];
    const post: typeof deliver = (request) => {
      sent.push(Buffer.from(request.body).toString('hex'));
      return deliver(request);
    };
    const operator = anOperator({ post, readLocalState });

    await operator.run('send', 'stripe', 'invoice.paid', '--file', fileOf(Buffer.from(hex, 'hex')));

    expect(sent).toEqual([hex]);
    expect(operator.noted[0]).toBe('note: The file is not UTF-8 text.');
  });

  it('blames the encoding, not the secret, if the gateway alters a Latin-1 payload', async () => {
    const deliver = postTo(await createReceiver(sources, { stripe: [SECRET] }));
    const operator = anOperator({
      post: (request) => deliver({ ...request, body: Buffer.from(Buffer.from(request.body).toString()) }),
      readLocalState,
    });

    await operator.run('send', 'stripe', 'invoice.paid', '--file', fileOf(Buffer.from('{"name":"é"}', 'latin1')));

    expect(operator.noted.at(-1)).toMatch(/signature was rejected.*Save the file as UTF-8/);
  });

  it('reads an export that was saved as UTF-16', async () => {
    expect((await send(fileOf(Buffer.from(`\uFEFF${exportOf(false)}`, 'utf16le')))).outcomes).toEqual(['processed']);
  });

  it.each([
    ['an export with a stray quote', exportOf(false).replace('livemode', 'live"mode'), /not valid JSON at line 8/],
    ['an export with a trailing comma', exportOf(false).replace(/\n}/, ',\n}'), /not valid JSON at line 9/],
    ['an export with a comment', `// edited\n${exportOf(false)}`, /a comment/],
    ['a payload with a trailing comma', '{"id":1,}', /not valid JSON/],
  ])('says why it cannot read %s', async (_name, content, reason) => {
    expect(await send(fileOf(content))).toMatchObject({ code: 1, notes: expect.stringMatching(reason) });
  });

  it.each([
    [6 * MIB, 'not UTF-8'],
    [6 * MIB + 1, 'at most 6 MiB'],
    [25 * MIB, 'at most 6 MiB'],
    [25 * MIB + 1, 'input.json is too large'],
  ])('rejects a file of %i bytes, and checks its size before parsing it', async (size, reason) => {
    expect((await send(fileOf('', size))).notes).toContain(reason);
  });
});

describe('start --secrets', () => {
  it.each(['utf8', 'utf16le'] as const)('reads %s with a byte order mark', (encoding) => {
    expect(readSecretValues(fileOf(Buffer.from('\uFEFF{"mail":"é"}', encoding)))).toEqual({ mail: 'é' });
  });

  it('names the cause of a failure without quoting the file', () => {
    expect(() => readSecretValues(join(folder, 'missing'))).toThrow('no such file');
    expect(() => readSecretValues(fileOf('{"mail":hunter2}'))).toThrow(/^(?!.*hunter2).*not valid JSON/);
    expect(() => readSecretValues(fileOf('["a"]'))).toThrow('expected JSON such as');
    expect(() => readSecretValues(fileOf('{}'.padEnd(MIB + 1)))).toThrow('larger than 1 MiB');
    expect(readSecretValues(fileOf('{}'.padEnd(MIB)))).toEqual({});
  });
});

it('stops reading a secret as soon as it exceeds 64 KiB', async () => {
  let chunks = 0;
  async function* input(): AsyncIterable<Uint8Array> {
    while (++chunks < 1000) yield Buffer.alloc(1024, 'a');
  }
  const terminal = { ...anOperator().context.terminal, readInput: (max: number) => readLimited(input(), 'Input', max) };

  await expect(readSecret(terminal, 'Secret', undefined)).rejects.toThrow('too large');
  expect(chunks).toBe(65);
});

describe('send --file with a form', () => {
  const SMS = 'MessageSid=SM1&SmsStatus=received&Body=STOP';
  const NOTE = 'note: The form is sent without its final line break.';

  it.each<[string, string | Uint8Array, string, readonly string[]]>([
    ['drops a final line feed', `${SMS}\n`, 'STOP', [NOTE]],
    ['drops the line breaks of Windows', `${SMS}\r\n\r\n`, 'STOP', [NOTE]],
    ['drops one in UTF-16', Buffer.from(`\uFEFF${SMS}\r\n`, 'utf16le'), 'STOP', [expect.any(String), NOTE]],
    ['keeps an encoded line feed', `${SMS}%0A`, 'STOP\n', []],
  ])('%s', async (_what, content, text, notes) => {
    const bodies: unknown[] = [];
    const received = async ({ body }: { readonly body: unknown }) => void bodies.push(body);
    const sms = defineSources({ sms: { provider: twilio(), publicUrl: 'https://hooks.example/in', on: { received } } });
    const receiver = await createReceiver(sms, { sms: [SECRET] });
    const operator = anOperator({
      post: postTo(receiver),
      loadSources: async () => sms,
      readLocalState: () => ({ ...readLocalState(), secrets: { sms: [SECRET] } }),
    });

    await operator.run('send', 'sms', '--file', fileOf(content));
    await receiver.workAll();

    expect(bodies).toMatchObject([{ Body: text }]);
    expect(operator.noted.filter((note) => note.includes(' sent '))).toEqual(notes);
  });
});

const exportOfZoe = (): string => exportOf(false).replace('{\\"id', '{\\"name\\":\\"Zoé\\",\\"id');

const pipeSecret = (bytes: Uint8Array): Promise<string> =>
  readSecret({ ...anOperator().context.terminal, readInput: async () => bytes }, 'Secret', undefined);

describe.each([
  ['UTF-8', (text: string) => Buffer.from(text)],
  ['UTF-8 with a byte order mark', (text: string) => Buffer.from(`\uFEFF${text}`)],
  ['UTF-16LE', (text: string) => Buffer.from(`\uFEFF${text}`, 'utf16le')],
  ['UTF-16BE', (text: string) => Buffer.from(`\uFEFF${text}`, 'utf16le').swap16()],
])('a file in %s is read', (_encoding, save) => {
  it('by send', async () => {
    expect(await send(fileOf(save(exportOfZoe())))).toMatchObject({ code: 0, outcomes: ['processed'] });
  });

  it('by testReceiver', async () => {
    await using receiver = await testReceiver({ sources });

    expect(await receiver.send('stripe', save(exportOfZoe()))).toMatchObject({ outcome: 'processed' });
  });

  it("as the emulator's secrets", () => {
    expect(readSecretValues(fileOf(save('{"mail":"hunté\uFFFD"}')))).toEqual({ mail: 'hunté\uFFFD' });
  });

  it('as a signing secret', async () => {
    expect(await pipeSecret(save('hunté\r\n'))).toBe('hunté');
  });
});

describe.each([
  ['Windows-1252', (text: string) => Buffer.from(text, 'latin1')],
  ['UTF-16 without a byte order mark', (text: string) => Buffer.from(text.replace('é', 'e'), 'utf16le')],
  ['UTF-16 with half a character', (text: string) => Buffer.from(`\uFEFF${text} `, 'utf16le').subarray(0, -1)],
])('a file in %s is refused for its encoding', (_encoding, save) => {
  const ENCODING = /^(?!.*hunt).*Save it as UTF-8/;

  it('by send', async () => {
    expect(await send(fileOf(save(exportOfZoe())))).toEqual({
      code: 1,
      notes: expect.stringMatching(ENCODING),
      outcomes: [],
    });
  });

  it('by testReceiver', async () => {
    await using receiver = await testReceiver({ sources });

    await expect(receiver.send('stripe', save(exportOfZoe()))).rejects.toThrow(ENCODING);
  });

  it('as a signing secret', async () => {
    await expect(pipeSecret(save('hunté'))).rejects.toThrow(ENCODING);
  });

  it("as the emulator's secrets, at the start", () => {
    const warn = vi.fn();

    expect(readDefaultSecretValues(warn, fileOf(save('{"mail":"hunté"}')))).toBeUndefined();
    expect(warn.mock.calls).toEqual([[expect.stringMatching(ENCODING)]]);
  });

  it("as the emulator's secrets, once after a change", () => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const [file, onChange, onFailure] = [fileOf(save('{"mail":"hunté"}')), vi.fn(), vi.fn()];
    onTestFinished(watchSecretValues({ file, initial: {}, onChange, onFailure }));

    vi.advanceTimersByTime(5000);

    expect([onChange.mock.calls, onFailure.mock.calls]).toEqual([[], [[expect.stringMatching(ENCODING)]]]);
  });
});
