import { UpdateItemCommand } from '@aws-sdk/client-dynamodb';
import { describe, expect, it } from 'vitest';
import type { Deployment } from '../../../../cli/aws/deployment.ts';
import { createApp } from '../../../../cli/console/server/app.ts';
import { consumerKey } from '../../../../lambda/core/inbox/inbox-key.ts';
import { stateOf } from '../../../../lambda/core/inbox/row-state.ts';
import { days, seconds, toIso } from '../../../../lambda/core/time.ts';
import { Permanent } from '../../../../lambda/oncehook.ts';
import { anOperatorOfADeployment } from '../../../support/cli/a-deployment.ts';
import { queueIn } from '../../../support/cli/a-queue.ts';
import { CONFIG, TABLES } from '../../../support/config.ts';
import { aConsumer } from '../../../support/flows/a-consumer.ts';
import { createManualClock } from '../../../support/manual-clock.ts';
import { createMemoryQueues } from '../../../support/memory-queues.ts';

const ID = 'bazaar#evt_1#1';
const [OUTBOX, DLQ] = [CONFIG.outboxQueueUrl, CONFIG.outboxDlqUrl];
const DISCARD = 'discard --all --reason erased --yes';

/** The real consumer and CLI. The receipt `ID` is in the outbox queue, and mail fails until `mail.error` is cleared. */
async function aReceipt() {
  const clock = createManualClock();
  const queues = createMemoryQueues(clock);
  const mail = { error: new Error('503') as Error | undefined, sent: 0, during: async () => {} };
  const send = async () => {
    await mail.during();
    if (mail.error !== undefined) throw mail.error;
    mail.sent += 1;
  };
  const sqs = { client: queues.client, queueUrl: OUTBOX, dlqUrl: DLQ };
  const { consume, inbox, stage } = await aConsumer(send, { clock, sqs });
  const base = await anOperatorOfADeployment();
  const deployment: Deployment = {
    ...base.deployment,
    inbox: async () => inbox,
    async queue(name) {
      if (name !== 'outbox' && name !== 'outboxDlq') return base.queues[name];
      return queueIn(queues, name === 'outbox' ? OUTBOX : DLQ);
    },
  };
  const connect = async () => ({ deployment, monitoring: undefined as never });
  const app = createApp({ name: '', connect, canWrite: true, operator: '', clock, emulator: undefined }, 't');
  const createdAt = clock.now();
  const put = (url: string) => queues.put(url, '{}', { id: ID, topic: 'receipt', createdAt: toIso(createdAt) });
  put(OUTBOX);
  return {
    mail,
    queues,
    stage,
    deployment,
    put,
    createdAt,
    state: (id = ID) => inbox.read(consumerKey(id)).then((each) => each && stateOf(each.row, { now: clock.now() })),
    hold: (id = ID) =>
      inbox.messages.hold({ id, topic: 'receipt', createdAt }, { at: clock.now(), by: 'ada', reason: 'x' }, days(14)),
    /** Lets the queued copies return to the consumer. */
    async round(): Promise<void> {
      clock.advance(seconds(400));
      const Records = queues.receiveBatch(OUTBOX, 180_000, { maxReceives: 1000, dlq: DLQ });
      const kept = (await consume({ Records })).batchItemFailures.map(({ itemIdentifier }) => itemIdentifier);
      for (const { messageId } of Records) if (!kept.includes(messageId)) queues.delete(OUTBOX, messageId);
    },
    async dlq(line: string) {
      const operator = base.operate({ clock, openDeployment: async () => deployment });
      const code = await operator.run('dlq', ...line.split(' '), '--queue', 'outbox');
      return { code, printed: operator.printed, notes: operator.noted.join('\n') };
    },
    async api(path: string, body?: object) {
      const headers = { host: 'localhost', origin: 'http://localhost' };
      const init = { headers, ...(body && { method: 'POST', body: JSON.stringify(body) }) };
      return (await app.request(`/t/api/${path}`, init)).json();
    },
  };
}

/** The receipt has failed once and is held. Mail works again. */
async function aHeldReceipt() {
  const receipt = await aReceipt();
  await receipt.round();
  await receipt.hold();
  receipt.mail.error = undefined;
  return receipt;
}

/** The consumer has parked the receipt, and another copy waits in the queue. Mail works again. */
async function aParkedReceipt() {
  const receipt = await aReceipt();
  receipt.mail.error = new Permanent('the mailbox is full');
  await receipt.round();
  receipt.mail.error = undefined;
  receipt.put(OUTBOX);
  return receipt;
}

describe('a held message', () => {
  it('is listed and shown with its error, under the filters of its event, but a waiting one is not', async () => {
    const { round, hold, dlq } = await aReceipt();
    await round();
    expect((await dlq('list')).printed).toEqual([]);

    await hold();

    expect((await dlq('list --source bazaar --because operator')).printed[1]).toMatch(
      /operator +bazaar#evt_1#1 \(receipt, held\) {2}Error: 503$/,
    );
    expect(JSON.parse((await dlq('show evt_1 --json')).printed.join())).toMatchObject({
      kind: 'outbox',
      id: ID,
      reason: 'operator',
      body: { held: true },
      lastError: { message: '503' },
    });
    expect(await dlq('show evt_1 --body')).toMatchObject({ code: 1, notes: expect.stringContaining('is held') });
    expect((await dlq('list --source stripe')).printed).toEqual([]);
  });

  it.each([
    ['after a failure', aHeldReceipt],
    [
      'before its first attempt',
      async () => {
        const receipt = await aReceipt();
        await receipt.hold();
        receipt.mail.error = undefined;
        return receipt;
      },
    ],
  ])('is released by a redrive, and then sent once (held %s)', async (_when, arrange) => {
    const { dlq, round, mail, queues } = await arrange();

    const { code, printed } = await dlq('redrive --id evt_1');
    expect([code, printed, queues.messages(OUTBOX).length]).toEqual([0, [`${ID}  redriven`], 1]);
    await round();

    expect([mail.sent, queues.messages(DLQ), (await dlq('list')).printed]).toEqual([1, [], []]);
  });

  it('is not reported as redriven while the consumer is parking it', async () => {
    const { dlq, stage, createdAt } = await aHeldReceipt();
    await stage.client.send(
      new UpdateItemCommand({
        TableName: TABLES.inbox,
        Key: { id: { S: consumerKey(ID) } },
        UpdateExpression: 'SET #status = :claimed, leaseUntilMs = :later',
        ExpressionAttributeNames: { '#status': 'status' },
        ExpressionAttributeValues: { ':claimed': { S: 'claimed' }, ':later': { N: `${createdAt + days(1)}` } },
      }),
    );

    expect(await dlq('redrive --because operator')).toMatchObject({
      code: 2,
      notes: expect.stringContaining('1 skipped as just parked'),
    });
  });

  it('is dropped after a discard, without a dead letter', async () => {
    const { dlq, round, mail, queues, state } = await aHeldReceipt();

    expect(await dlq(DISCARD)).toMatchObject({ code: 0, printed: [`${ID}  discarded by robin: erased`] });
    await round();

    expect([mail.sent, queues.messages(OUTBOX), queues.messages(DLQ), await state()]).toEqual([0, [], [], 'discarded']);
  });

  it('is discarded although its row has only the hash of its long ID', async () => {
    const { dlq, hold, state } = await aReceipt();
    const id = `bazaar#${'e'.repeat(256)}#1`;
    await hold(id);

    expect((await dlq(DISCARD)).code).toBe(0);
    expect(await state(id)).toBe('discarded');
  });

  it('is listed once if it also has a dead letter, whose redrive ends the hold', async () => {
    const { dlq, round, mail, put } = await aHeldReceipt();
    put(DLQ);
    expect((await dlq('list --json')).printed).toHaveLength(1);

    await dlq(`redrive --id ${ID}`);
    await round();

    expect(mail.sent).toBe(1);
  });

  it.each([
    ['list', 0, 'Listed 1 message.'],
    ['redrive --because operator', 2, '1 skipped as just parked'],
    [DISCARD, 0, 'has just got a dead letter'],
  ])('is not missed by dlq %s if the consumer parks it after the DLQ was read', async (line, exit, note) => {
    const { dlq, round, stage, state } = await aHeldReceipt();
    let queries = 0;
    // The index has eight shards, so the ninth query starts its second reading.
    stage.intercept(({ name }) => (name.startsWith('Query') && ++queries === 9 ? { wait: round() } : undefined));

    expect(await dlq(line)).toMatchObject({ code: exit, notes: expect.stringContaining(note) });
    expect(await state()).toBe(line === DISCARD ? 'discarded' : 'parked');
  });

  it.each([
    ['AccessDeniedException', 0],
    ['InternalServerError', 2],
  ])('is reported as not checked if the inbox responds with %s, and the DLQ is still listed', async (name, exit) => {
    const { dlq, stage } = await aParkedReceipt();
    const error = Object.assign(new Error('no'), { name });
    stage.intercept((call) => (call.name.startsWith('Query') ? { before: error } : undefined));

    const { code, printed, notes } = await dlq('list --json');

    expect([code, printed.length]).toEqual([exit, 1]);
    expect(notes).toContain('Held messages were not checked.');
  });

  it('is listed in the console with the time of its emission, not of its hold', async () => {
    const { api, round, hold, createdAt } = await aReceipt();
    await hold();
    await api('redrive', { queue: 'outbox', keys: [ID] });
    await round();
    await hold();

    expect(await api('parked-messages?queue=outbox')).toMatchObject({ messages: [{ receivedAt: toIso(createdAt) }] });
  });

  it('is counted, listed, redriven and discarded in the console', async () => {
    const { api, hold, state } = await aHeldReceipt();
    const keys = { queue: 'outbox', keys: [ID] };

    expect(await api('held-messages')).toBe(1);
    expect(await api('parked-messages?queue=outbox')).toMatchObject({
      messages: [{ key: ID, eventId: 'evt_1', parkReason: 'operator', lastError: { message: '503' } }],
      isTruncated: false,
    });
    expect([await api('redrive', keys), await state()]).toMatchObject([[{ ok: true }], 'failed']);
    await hold();
    expect(await api('discard', { ...keys, by: 'ada', reason: 'erased' })).toMatchObject([{ ok: true }]);
    expect([await state(), await api('held-messages')]).toEqual(['discarded', 0]);
  });
});

describe('the discard of a parked message', () => {
  it('stops a waiting copy, and a later redrive skips a spare dead letter', async () => {
    const { dlq, round, mail, put, state } = await aParkedReceipt();

    await dlq(DISCARD);
    put(DLQ);
    const redrive = await dlq(`redrive --id ${ID} --json`);
    await round();

    expect([mail.sent, await state()]).toEqual([0, 'discarded']);
    expect([redrive.code, JSON.parse(redrive.printed.join()).kind]).toEqual([2, 'discarded']);
  });

  it('stops a waiting redrive', async () => {
    const { dlq, round, mail, put } = await aParkedReceipt();
    await dlq('redrive --because operator');
    put(DLQ);

    await dlq(DISCARD);
    await round();

    expect(mail.sent).toBe(0);
  });

  it('is refused while an attempt is running', async () => {
    const { dlq, round, mail, put, queues } = await aReceipt();
    const codes: number[] = [];
    put(DLQ);
    mail.during = async () => void codes.push((await dlq(DISCARD)).code);

    await round();

    expect([codes, queues.messages(DLQ).length]).toEqual([[2], 1]);
  });
});

it.each([
  ['redrive --because operator', 'failed'],
  ['discard --reason test --yes', 'discarded'],
])("%s --tenant acts on one tenant's held message, even if its ID is too long for another key", async (verb, state) => {
  const receipt = await aReceipt();
  const [own = '', other = ''] = ['acme', 'beta'].map((tenant) => `bazaar/${tenant}#${'e'.repeat(256)}#1`);
  for (const id of [own, other]) await receipt.hold(id);

  const { printed } = await receipt.dlq(`${verb} --tenant acme`);

  expect(printed).toEqual([expect.stringContaining(own)]);
  expect([await receipt.state(own), await receipt.state(other)]).toEqual([state, 'held']);
});
