import { expect, it, onTestFinished } from 'vitest';
import { defineSources, stripe } from '../../../../lambda/oncehook.ts';
import { blocksOf } from '../../../support/docs/pages.ts';
import { runSample } from '../../../support/docs/run-sample.ts';
import { aProvider } from './a-provider.ts';

it('prints the output that the guide shows for one missing event', async () => {
  const scene = await aProvider('stripe');
  onTestFinished(() => scene.api.close());
  scene.remember({}, { isAcknowledged: false }, {});
  await scene.apply('evt_1', 'evt_3');

  const { printed } = await scene.reconcile();

  const shown = blocksOf('docs/operations/reconcile.md').find(({ language }) => language === 'text');
  expect(printed).toEqual(shown?.code.trim().split('\n'));
});

const { rule, on } = runSample(
  blocksOf('docs/guides/ordering.md').find(({ code }) => code.includes('subscriptions.retrieve'))?.code ?? '',
);

it.each([
  ["names the missing type for the ordering guide's rules", on, ['customer.subscription.deleted'], 2],
  ['reports no gap for a wildcard', { 'customer.subscription.*': rule }, [], 0],
])('%s, if the endpoint lacks cancellations', async (_name, rules, named, exitCode) => {
  const scene = await aProvider('stripe');
  onTestFinished(() => scene.api.close());
  const endpoint = {
    id: 'we_1',
    url: 'https://api.example.test/webhooks/stripe',
    created: 0,
    status: 'enabled',
    enabled_events: ['created', 'updated', 'paused', 'resumed'].map((name) => `customer.subscription.${name}`),
  };
  scene.api.interfere = ({ path }) =>
    path === '/v1/webhook_endpoints' ? { status: 200, body: { data: [endpoint] } } : undefined;
  const sources = defineSources({ stripe: { provider: stripe(), on: rules } });

  const { code, printed, noted } = await scene.reconcile([], { loadSources: async () => sources });

  expect([...printed, ...noted].join('\n').match(/customer\.subscription\.\w+/g) ?? []).toEqual(named);
  expect(code).toBe(exitCode);
});
