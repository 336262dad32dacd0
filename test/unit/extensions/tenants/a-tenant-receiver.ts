import {
  type AnyPreset,
  defineSources,
  type FindTenant,
  type Handler,
  hmac,
  type SourceDefinition,
  type Tenant,
} from '../../../../lambda/oncehook.ts';
import { event, SHOP } from '../../../support/flows/a-receiver.ts';
import { createReceiver } from '../../../support/receiver.ts';

type Options = Partial<Omit<SourceDefinition<never>, 'on'>> & { readonly provider?: AnyPreset };

/** A receiver whose source `shop` has the tenants `acme` and `zeta`, and finds them in any case of letters. */
export async function makeTenantReceiver(options: Options = {}, given?: Parameters<typeof createReceiver>[4]) {
  const shops = new Map<string, Tenant>([
    ['acme', { id: 't1', secrets: ['secret-of-acme'] }],
    ['zeta', { id: 't2', secrets: ['secret-of-zeta'] }],
  ]);
  const store: { find: FindTenant } = { find: (name) => shops.get(name.toLowerCase()) };
  const lookups: string[] = [];
  const handled: string[] = [];
  const note: Handler = async ({ id }) => void handled.push(id);
  const findTenant: FindTenant = (name, lookup) => {
    lookups.push(name);
    return store.find(name, lookup);
  };
  const sources = defineSources({
    shop: { provider: hmac(SHOP), findTenant, on: { '*': note }, ...options },
    plain: { provider: hmac(SHOP), on: { note } },
  });
  const receiver = await createReceiver(sources, { plain: ['secret-of-plain'] }, undefined, undefined, given);
  const deliver = (name: string, secret = 'secret-of-acme', id = 'e1') =>
    receiver.sendSigned(`shop/${name}`, { body: event(id), secret });
  return {
    receiver,
    shops,
    store,
    lookups,
    handled,
    deliver,
    statusOf: async (name: string, secret?: string) => (await deliver(name, secret)).statusCode,
    inboxKeys: async () => (await receiver.stage.items('inbox')).map(({ id }) => id).toSorted(),
  };
}
