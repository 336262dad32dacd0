/**
 * The options of a wildcard rule are written for ordinary events. These tests cover the provider's control messages,
 * such as Twitch revocations, which the rule also forwards but which have a different shape and meaning.
 */
import { expect, it } from 'vitest';
import { type EventRule, twitch } from '../../../../lambda/oncehook.ts';
import { aForwarder } from '../../../support/flows/a-forwarder.ts';

const aRevocation = (version: number) => ({
  subscription: { id: 's1', type: 'channel.update', status: 'authorization_revoked', version },
});
const anUpdate = (version: number) => ({
  subscription: { id: 's1', type: 'channel.update', status: 'enabled', version },
  event: { broadcaster_user_id: 'b1' },
});

async function forwardedWith(rule: Partial<EventRule>, ...bodies: readonly object[]) {
  const { receiver, requests } = await aForwarder(undefined, { provider: twitch(), rule });
  for (const [n, body] of bodies.entries()) {
    await receiver.send('shop', body, { id: `m${n}` });
    await receiver.drain();
  }
  return requests.map(({ body }) => JSON.parse(body.toString()));
}

const broadcaster = ({ body }: { readonly body: unknown }): string => Object(body).event.broadcaster_user_id;
const requireEvent = (value: unknown) => ('event' in Object(value) ? { value } : { issues: [{ message: 'no event' }] });

it.each<[string, Partial<EventRule>]>([
  ['order', { order: { resource: broadcaster, sequence: () => 1 } }],
  ['serialize', { serialize: broadcaster }],
  ['schema', { schema: { '~standard': { version: 1, vendor: 'test', validate: requireEvent } } }],
])(
  "forwards a subscription revocation even though the wildcard rule's %s option would fail on its body",
  async (_option, rule) => {
    expect(await forwardedWith(rule, aRevocation(1))).toEqual([aRevocation(1)]);
  },
);

it('a subscription revocation neither supersedes an event nor is superseded by one', async () => {
  const order: EventRule['order'] = {
    resource: ({ body }) => Object(body).subscription.id,
    sequence: ({ body }) => Object(body).subscription.version,
  };
  const bodies = [aRevocation(3), anUpdate(2), aRevocation(1)];

  expect(await forwardedWith({ order }, ...bodies, anUpdate(1))).toEqual(bodies);
});
