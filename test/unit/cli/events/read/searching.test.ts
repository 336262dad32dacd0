import { describe, expect, it } from 'vitest';
import { listEvents, listParked } from '../../../../../cli/records/list-events.ts';
import { readFixture } from '../../../../../lambda/extensions/history/fixture.ts';
import { createTestSystem, isHistoryCall } from '../../../../support/history/test-system.ts';
import { sdkError } from '../../../../support/protocol.ts';

describe('events list', () => {
  it("finds a customer's applied, failed and ignored Stripe events by the default tags", async () => {
    const h = await createTestSystem();
    const of = (customer: string) => ({ data: { object: { id: 'in_1', customer } } });
    for (const type of ['paid', 'voided', 'sent'])
      await h.deliver(`evt_${type}`, `invoice.${type}`, of('cus_7'), 'stripe');
    await h.deliver('evt_other', 'invoice.paid', of('cus_77'), 'stripe');

    expect((await h.run('events list --tag cus_7')).printed.slice(1)).toEqual([
      'ignored     2026-12-01T00:00:03.000Z  stripe evt_sent (invoice.sent)  [cus_7, in_1]',
      'failed      2026-12-01T00:00:02.000Z  stripe evt_voided (invoice.voided)  [cus_7, in_1]  Error: the ledger is closed',
      'processed   2026-12-01T00:00:01.000Z  stripe evt_paid (invoice.paid)  [cus_7, in_1]',
    ]);
  });

  it.each([
    ['--source queued', ['e3']],
    ['--type order.*', ['e2']],
    ['--status processed', ['e1']],
    ['--status queued --tag cus_7', ['e3']],
    ['--from 2026-12-01T00:00:02 --to 2026-12-01T01:00:02+01:00', ['e2']],
    ['--to 2026-12-01 --last 1m --max 2', ['e3', 'e2']],
  ])('filters by %s', async (filter, ids) => {
    const h = await createTestSystem();
    await h.deliver('e1');
    await h.deliver('e2', 'order.new');
    await h.deliver('e3', 'paid', {}, 'queued');

    expect((await h.json(`events list ${filter}`)).map(({ eventId }) => eventId)).toEqual(ids);
  });

  it.each([
    ['events list --source shopp', 'Unknown source'],
    ['events list --status done', 'processed'],
    ['events list --type in*ce', 'wildcard'],
    ['events list --from 2026-02-30', 'date or time'],
    ['events list --from 2026-12-02 --to 2026-12-01', 'ends before it starts'],
    ['events show shop e9', 'was not found'],
    ['events erase --reason test --yes', 'Select the events'],
    ['events erase shop --reason test --yes', 'shop is a source'],
  ])('rejects %s', async (line, message) => {
    expect(await (await createTestSystem()).run(line)).toMatchObject({
      code: 1,
      notes: expect.stringContaining(message),
    });
  });

  it('explains how to enable history', async () => {
    const h = await createTestSystem({ isOff: true });
    expect(await h.run('events list')).toMatchObject({ code: 1, notes: expect.stringContaining('history: false') });
  });

  it('works without the payload permission, whereas events export fails and names the policy', async () => {
    const h = await createTestSystem();
    await h.deliver('e1');
    h.stage.intercept((call) =>
      isHistoryCall(call) && call.name === 'GetItemCommand' && !('ProjectionExpression' in call.input)
        ? { before: sdkError('AccessDeniedException') }
        : undefined,
    );

    expect([(await h.run('events list')).code, (await h.run('events show shop e1')).code]).toEqual([0, 0]);
    expect((await h.run('events export shop e1')).notes).toContain('HistoryPayloadPolicyArn');
  });
});

describe.each([false, true])('listing events (history off: %s)', (isOff) => {
  it.each([undefined, 'shop'])(
    'pages through events that were received in the same millisecond without skipping any (source: %s)',
    async (source) => {
      const h = await createTestSystem({ isOff });
      const ids = Array.from({ length: 14 }, (_, n) => `e${n}`);
      for (const id of ids) await h.sendSigned('shop', { body: JSON.stringify({ id, type: 'paid' }) });

      const seen: string[] = [];
      let cursor: string | undefined;
      do {
        const page = await listEvents(h.services, { source, cursor, limit: 3 });
        seen.push(...page.events.map(({ eventId }) => eventId));
        cursor = page.cursor;
      } while (cursor !== undefined);

      expect(seen.toSorted()).toEqual(ids.toSorted());
    },
  );

  it('lists parked events without calling SQS', async () => {
    const h = await createTestSystem({ isOff });
    await h.deliver('e1', 'broken');
    await h.deliver('e2', 'broken', {}, 'private');
    h.queues.before = () => expect.unreachable();

    expect(await listParked(h.services)).toMatchObject({
      events: [{ eventId: 'e2' }, { eventId: 'e1' }],
      isTruncated: false,
    });
  });
});

describe('events export', () => {
  it("keeps the body's bytes, and keeps the sender's text out of the file name and the terminal", async () => {
    const h = await createTestSystem();
    const id = '../../x\u009b2J\u202e';
    const body = `{ "id": "${id}", "type": "paid", "customer": "${id}", "total": 9007199254740993 }`;
    await h.sendSigned('shop', { body });

    const outputs = [
      await h.run('events export shop', id),
      await h.run('events show shop', id),
      await h.run('events list'),
      await h.run('events list --json'),
    ];

    expect([...h.files.keys()]).toEqual([expect.stringMatching(/^\.oncehook\/shop-[\w-]+\.json$/)]);
    expect(readFixture([...h.files.values()][0])).toMatchObject({ eventId: id, body: Buffer.from(body) });
    expect(JSON.stringify(outputs)).not.toMatch(/[\u009b\u202e]/);
  });

  it('distinguishes a fixture from a payload, and rejects a damaged fixture', () => {
    expect(['{"id":"e1"}', 'a=b', 'null'].map(readFixture)).toEqual([undefined, undefined, undefined]);
    expect(() => readFixture({ oncehookFixture: 2 })).toThrow('unsupported version');
    expect(() => readFixture({ oncehookFixture: 1, headers: {} })).toThrow('source');
  });
});

it("an inbox row that only marks an event's earlier ID is not listed, and inbox clear rejects it", async () => {
  const h = await createTestSystem({ isOff: true });
  await h.deliver('e1');
  const [row] = await h.stage.items('inbox');
  await h.stage.put('inbox', { ...row, id: 'shop#old', eventId: 'old', markerOf: 'shop#e1' });

  expect((await listEvents(h.services, {})).events).toMatchObject([{ eventId: 'e1' }]);
  expect((await h.run('inbox clear shop old --reason test --yes')).notes).toContain('Event not found');
});
