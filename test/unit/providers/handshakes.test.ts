import { describe, expect, it } from 'vitest';
import { type AnyPreset, asyncScheme, hmac, twitch } from '../../../lambda/oncehook.ts';
import { aCustomPreset } from '../../support/providers/a-custom-preset.ts';
import { aProvider } from './a-provider.ts';

const FORMS = { header: 'x-signature', body: 'json-or-form', id: 'body-hash', redelivers: true } as const;

/** Sends a signed body, and returns how often the handler ran. */
async function runsFor(provider: AnyPreset, body: string): Promise<number> {
  const { sign, deliver, runs } = await aProvider(provider);
  await deliver(await sign('event', { body }));
  return runs.length;
}

describe('a source with an unsigned URL check', () => {
  it.each(['GET', 'OPTIONS'] as const)('processes a posted event if the check is %s', async (urlCheck) => {
    expect(await runsFor(hmac({ ...FORMS, urlCheck }), 'order=7')).toBe(1);
  });

  it.each([
    ['ping=1&token=t', 0],
    ['ping=1&order=7', 1],
    ['ping=1&ping=2&ping=3', 1],
  ])('that has the fields ping and token gets the form %s, and processes %i events', async (body, runs) => {
    const handshake = [{ kind: 'probe', method: 'POST', fields: ['ping', 'token'] }] as const;

    expect(await runsFor({ ...hmac(FORMS), handshake }, body)).toBe(runs);
  });

  it.each([
    [1024, 0],
    [1025, 1],
  ])("gets the check's field in a form of %i bytes, and processes %i events", async (bytes, runs) => {
    expect(await runsFor(hmac({ ...FORMS, urlCheck: 'form:ping' }), 'ping='.padEnd(bytes, 'x'))).toBe(runs);
  });
});

describe('a source with a signed URL check', () => {
  it('rejects a Twitch event whose unsigned header calls it a check, and processes it without that header', async () => {
    const { sign, deliver } = await aProvider(twitch());
    const delivery = await sign('channel.follow', {});

    const marked = await deliver(delivery, { 'twitch-eventsub-message-type': 'webhook_callback_verification' });

    expect([marked, await deliver(delivery)]).toEqual([expect.stringContaining('challenge'), 'processed']);
  });

  it("processes a verifier's payload although the body around it looks like a check", async () => {
    const payload = { id: 'e1', type: 'paid' };
    const { deliver } = await aProvider(
      aCustomPreset({
        scheme: asyncScheme({ verify: async () => ({ kind: 'verified', secretIndex: 0, payload }) }),
        handshake: [{ kind: 'fixed', mark: { at: { json: ['type'] }, is: 'ping' }, status: 204 }],
      }),
    );

    expect(await deliver({ body: '{"type":"ping"}' })).toBe('processed');
  });
});
