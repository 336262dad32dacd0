/**
 * Records what a release stores for each delivery in `cases.ts`, by running that release's own receiver and worker.
 * It omits a delivery that another fixture has in the same bytes.
 *
 *     node test/compat/deliveries/record.ts SHAPE CHECKOUT
 *
 * CHECKOUT is a checkout of the release with its dependencies installed.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as current from '../../../lambda/oncehook.ts';
import { sourceOf } from '../../support/providers/delivery.ts';
import { senderOf } from '../../support/providers/sender-of.ts';
import type * as Support from '../../support/receiver.ts';
import { FIXTURES } from '../../support/releases/fixtures.ts';
import { loaderOf } from '../../support/releases/load-release.ts';
import { CASES, type Case } from './cases.ts';
import {
  definitionOf,
  presetOf,
  REDELIVERY_MS,
  type Recording,
  readDeliveries,
  type StoredState,
} from './recording.ts';

const [shape, checkout] = process.argv.slice(2);
if (shape === undefined || checkout === undefined) throw new Error('Usage: record.ts SHAPE CHECKOUT');

const load = loaderOf(checkout);
const api: typeof current = await load('lambda/oncehook.ts');
const { createReceiver, EVENTS }: typeof Support = await load('test/support/receiver.ts');

const stateOf = async ({ stage, queues }: Support.Receiver): Promise<StoredState> => ({
  rows: await stage.items('inbox'),
  messages: queues.messages(EVENTS).map(({ body }) => body),
});

const earlier = [...readDeliveries()].flatMap(([other, recordings]) => (other === shape ? [] : recordings));

/**
 * Signs a case's request. Key pairs are generated for each run, so a case that needs one keeps the signed request and
 * the public key of its last recording. Otherwise, it would be new in every release.
 */
async function signed(name: string, one: Case) {
  const preset = presetOf(current, one);
  const { secret, publish, sign } = senderOf(preset);
  const request = await sign(one.type, one);
  const last = earlier.findLast((recording) => recording.name === name);
  const hasKeyPair = publish !== undefined || preset.scheme.kind === 'public-key';
  // A sample's body can contain its signature.
  const isUnchanged = one.body === undefined || last?.request.body === request.body;
  if (last !== undefined && hasKeyPair && isUnchanged && one.similar === undefined) {
    return { secret: last.secret, request: last.request, publish: () => last.document, similar: undefined };
  }
  return { secret, request, publish, similar: one.similar && (await sign(one.type, one.similar)) };
}

async function record(name: string, one: Case): Promise<Recording> {
  const { preset, options, hasIdFunction, type } = one;
  const spec = { preset, options, hasIdFunction, publicUrl: sourceOf(presetOf(current, one)).publicUrl };
  const { secret, request, publish, similar } = await signed(name, one);
  let document: Recording['document'];
  let runs = 0;

  async function receive(handler: current.Handler): Promise<Support.Receiver> {
    // Register the handler under several keys: later releases assign a different type to some requests, and the first
    // two releases do not support `*`.
    const on = { [type]: handler, '*': handler, revocation: handler };
    const sources = api.defineSources({ s: { ...definitionOf(presetOf(api, spec), spec), on } });
    const receiver = await createReceiver(sources, { s: [secret] }, 1_000_000, async (wanted) => {
      document = publish?.(wanted) ?? { kind: 'absent' };
      return document;
    });
    const response = await receiver.send('s', request);
    if (receiver.queued().length === 0) throw new Error(`${name} was not queued: ${response.body}`);
    return receiver;
  }

  const failing = await receive(async (_event, work) => {
    await work.step('call', async () => 1);
    throw new Error('the first attempt fails');
  });
  await failing.workAll();

  const receiver = await receive(async () => {
    runs += 1;
  });
  const queued = await stateOf(receiver);
  await receiver.workAll();
  const [applied, effects] = [await stateOf(receiver), runs];
  receiver.clock.advance(REDELIVERY_MS);
  await receiver.send('s', request);
  await receiver.workAll();

  return {
    name,
    ...spec,
    secret,
    document,
    request,
    similar,
    effects,
    deduplicated: runs === effects,
    queued,
    failed: await stateOf(failing),
    applied,
  };
}

const known = new Set(earlier.map((recording) => JSON.stringify(recording)));
const lines: string[] = [];
for (const [name, one] of Object.entries(CASES)) {
  if (one.preset in api) lines.push(JSON.stringify(await record(name, one)));
}
const added = lines.filter((line) => !known.has(line));
if (added.length > 0) writeFileSync(join(FIXTURES, `event-ids/${shape}.jsonl`), `${added.join('\n')}\n`);
console.log(`Of ${lines.length} deliveries, ${added.length} are new.`);
