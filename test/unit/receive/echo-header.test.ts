import { expect, it } from 'vitest';
import { type AnyPreset, github, type Handshake } from '../../../lambda/oncehook.ts';
import { MAX_CHALLENGE_CHARACTERS } from '../../../lambda/receive/handshake.ts';
import { receiverOf } from './a-source.ts';

const echoing = (header: string): AnyPreset => ({
  ...github(),
  handshake: [{ kind: 'echo-header', header, field: 'answer' } as Handshake],
});

async function check(header: string, value: string | undefined, method = 'GET') {
  const { receiver } = await receiverOf(echoing(header));
  const response = await receiver.send('s', {
    method,
    body: '',
    headers: value === undefined ? {} : { [header]: value },
  });
  return { receiver, response };
}

it('echoes a challenge of the greatest length as JSON, without reading a secret or storing anything', async () => {
  const challenge = 'a'.repeat(MAX_CHALLENGE_CHARACTERS);

  const { receiver, response } = await check('x-challenge', challenge);

  expect(response).toMatchObject({
    statusCode: 200,
    headers: { 'content-type': 'application/json', 'x-content-type-options': 'nosniff' },
    body: `{"answer":"${challenge}"}`,
  });
  expect([receiver.outcomes, receiver.queued(), receiver.secretReads()]).toEqual([[], [], 0]);
});

it.each([
  ['that is too long', 'a'.repeat(MAX_CHALLENGE_CHARACTERS + 1), 413],
  ['with markup', '<b>hello</b>', 400],
  ['with a quote', 'hello"', 400],
  ['with a sentence', 'hello there', 400],
  ['that is repeated', 'hello,hello', 400],
  ['that is empty', '', 400],
  ['that is absent', undefined, 405],
])('rejects a challenge %s', async (_title, value, statusCode) => {
  const { response } = await check('x-challenge', value);

  expect(response.statusCode).toBe(statusCode);
  expect(response.body).not.toContain('hello');
});

it('treats a POST with the header as a delivery', async () => {
  expect((await check('x-challenge', 'hello', 'POST')).response.statusCode).toBe(401);
});

it.each(['authorization', 'cookie', 'x-origin-verify'])('never echoes %s, whatever the preset says', async (header) => {
  expect((await check(header, 'hello')).response.statusCode).toBe(405);
});
