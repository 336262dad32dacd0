import { beforeEach, expect, it, vi } from 'vitest';
import { defineSources, type EventRule, standardWebhooks, type Work } from '../../../../lambda/oncehook.ts';
import { testReceiver, testSchedules } from '../../testing.ts';

type Rule = EventRule<{ version: number }>;

let printed: unknown[];
beforeEach(() => {
  const warn = vi.spyOn(console, 'warn').mockReturnValue();
  printed = warn.mock.calls;
  return () => warn.mockRestore();
});

let shown = 0;
const show = async (version: number): Promise<void> => {
  shown = version;
};
const inStep: Rule['handle'] = ({ body }, work) => work.step('show', () => show(body.version));
const order: Rule['order'] = { resource: () => 'a', sequence: ({ body }) => body.version };
const serialize = () => 'a';

/** Returns the message with which the schedules fail. The source always has a second rule, which has `order`. */
const failureOf = (updated: Rule, check = () => shown === 2) =>
  testSchedules({
    calls: 'ignore',
    receiver() {
      const on = { updated, other: { order, handle: inStep } };
      return testReceiver({ sources: defineSources({ shop: { provider: standardWebhooks(), on } }) });
    },
    events: [1, 2].map((version) => ({ source: 'shop', body: { type: 'updated', version } })),
    check,
  }).then(
    () => undefined,
    (error: Error) => error.message,
  );

it('advises serialize and a direct call if a step of an ordered handler leaves old state', async () => {
  expect(await failureOf({ order, handle: inStep })).toMatch(
    /copies state.*directly, outside a step, and add serialize/,
  );
});

it('passes the handler that follows that advice', async () => {
  expect(await failureOf({ order, serialize, handle: ({ body }) => show(body.version) })).toBeUndefined();
});

it("does not mention order if only another of the source's rules has it", async () => {
  const calls: string[] = [];
  const handle: Rule['handle'] = ({ id }, work) => work.step('pay', async () => void calls.push(id));

  const failure = await failureOf({ handle }, () => calls.splice(0).length === 2);

  expect(failure).toContain('If the API accepts an idempotency key');
  expect(failure).not.toContain('order guards');
});

const call = async (_key?: string): Promise<void> => {};

it.each<[string, (work: Work) => Promise<unknown>]>([
  ['only reads', (work) => work.step('read', async () => shown)],
  ['has its own key', (work) => work.step('refund', () => call('refund:1'))],
  ['gives its key a default', (work) => work.step('refund', (key = '') => call(key))],
  ['passes its arguments on', (work) => work.step('refund', (...args) => call(...args))],
])('prints nothing for ordered events or twins whose step %s', async (_name, step) => {
  const twin: Rule['handle'] = async (_event, work) => {
    work.alsoOnce('refund:1');
    await step(work);
  };

  expect(
    await failureOf({ order, handle: async (_event, work) => void (await step(work)) }, () => true),
  ).toBeUndefined();
  expect([await failureOf({ handle: twin }, () => true), printed]).toEqual([undefined, []]);
});
