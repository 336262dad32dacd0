import { expect, it } from 'vitest';
import type { HttpResult } from '../../../../lambda/core/http.ts';
import { anOperator, aResponse, createFakePost } from '../../../support/cli/an-operator.ts';
import { SEND, withFakeEmulator } from './fake-emulator.ts';

const SELF_TEST = /: npx oncehook doctor --deep --stack NAME$/;

async function notesFor(...responses: readonly HttpResult[]) {
  const operator = anOperator({ post: createFakePost(...responses).post, typed: 'whsec_test' });
  await operator.run(...SEND, '--url', 'https://api.example.test/webhooks/stripe', '--times', `${responses.length}`);
  return operator.noted.filter((line) => line.startsWith('note: '));
}

it.each([
  [500, undefined],
  [502, undefined],
  [503, 'store-unavailable'],
])('send advises doctor --deep once after %i %s', async (status, outcome) => {
  const response = aResponse(status, outcome);

  expect(await notesFor(response, response)).toEqual([expect.stringMatching(SELF_TEST)]);
});

it('send advises doctor --deep if only a later delivery fails', async () => {
  expect(await notesFor(aResponse(200, 'processed'), aResponse(500))).toEqual([expect.stringMatching(SELF_TEST)]);
});

it.each([
  [401, 'unauthenticated', 'The signature was rejected.'],
  [503, 'no-secret', 'no usable signing secret'],
])('send explains %i %s, although deliveries before and after it are throttled', async (status, outcome, text) => {
  const notes = await notesFor(aResponse(503), aResponse(status, outcome), aResponse(503));

  expect(notes).toEqual([expect.stringContaining(text)]);
});

it('send advises secret set, and then doctor --deep, after no-secret', async () => {
  const [note] = await notesFor(aResponse(503, 'no-secret'));

  expect(note).toContain('`npx oncehook secret set stripe --stack NAME`');
  expect(note).toMatch(SELF_TEST);
});

it('send advises no stack for the emulator', async () => {
  const operator = withFakeEmulator(aResponse(503, 'no-secret'));

  await operator.run(...SEND);

  expect(operator.noted.at(-1)).toMatch(/`npx oncehook secret set stripe`.*: npx oncehook doctor --deep$/);
});

it.each([
  [503, 'in-progress'],
  [503, 'retry-later'],
  [503, 'claim-lost'],
  [503, 'too-little-time'],
  [503, 'key-unavailable'],
  [500, 'failed'],
  [429, undefined],
])('send gives no advice after %i %s', async (status, outcome) => {
  expect(await notesFor(aResponse(status, outcome))).toEqual([]);
});
