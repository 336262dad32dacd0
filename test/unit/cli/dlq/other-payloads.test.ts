/** A dead letter whose payload was not applied, although its ID has finished. The operator follows only the notes. */
import { describe, expect, it } from 'vitest';
import { defineSources, type Handler, hmac, Permanent } from '../../../../lambda/oncehook.ts';
import { sectionLinkedIn } from '../../../support/docs/linked-advice.ts';
import { SHOP } from '../../../support/flows/a-receiver.ts';
import { credit } from '../../../support/history/a-bad-release.ts';
import { aMailer } from '../../../support/history/a-mailer.ts';
import { createTestSystem, noise } from '../../../support/history/test-system.ts';
import { DEAD_LETTERS } from '../../../support/receiver.ts';

type System = Pick<Awaited<ReturnType<typeof createTestSystem>>, 'run' | 'workAll' | 'files'>;

const commandsIn = (note: string): readonly string[] => note.match(/(?<=npx oncehook ).+?(?= --stack)/g) ?? [];

/** Lists the DLQ and runs every command of its first note, until the DLQ is empty. Returns the saved bodies. */
async function emptyDlq(h: System, list: string) {
  for (let round = 0; round < 10; round += 1) {
    const { printed, notes } = await h.run(list);
    if (printed.length === 0) return [...h.files.values()].map((bytes) => JSON.parse(Buffer.from(bytes).toString()));
    const note = notes.split('\n').find((line) => line.includes(' is already ')) ?? expect.fail(notes);
    for (const command of commandsIn(note))
      expect(await h.run(command.startsWith('dlq discard') ? `${command} --yes` : command)).toMatchObject({ code: 0 });
    await h.workAll();
  }
  return expect.fail('the notes did not empty the DLQ');
}

describe.each([
  ['with', false],
  ['without', true],
])('%s history', (_case, isOff) => {
  it('two different events under a processed ID are saved before they are deleted', async () => {
    const h = await createTestSystem({ isOff, uniqueIds: true });
    for (const amount of [5, 5, 7, 9, 5]) await h.deliver('e1', 'broken', { amount });
    h.deploy('broken');

    const { notes } = await h.run('dlq redrive --all');
    await h.workAll();
    const saved = await emptyDlq(h, commandsIn(notes)[0] ?? '');

    expect(notes).toMatch(/Before you redrive again, .*dlq list/);
    expect([saved.map(({ amount }) => amount).sort(), await h.effects()]).toEqual([[7, 9], 1]);
    expect((await h.run('events show e1')).printed.join('\n')).toMatch(/status +processed/);
  });

  it('a whole batch that has been split is redriven, and its entries are applied once', async () => {
    const h = await createTestSystem({ isOff, uniqueIds: true });
    await h.deliverBatch([{ id: 'e1', kind: 'paid' }]);
    await h.workAll();
    for (const { body } of [...h.queues.messages(DEAD_LETTERS)]) h.queues.put(DEAD_LETTERS, body);
    const provider = hmac({ ...SHOP, batch: '$', type: '$.kind' });
    h.deploySources(defineSources({ batch: { provider, on: { paid: credit(5) } } }));
    await h.run('dlq redrive --all').then(() => h.workAll());

    expect(await emptyDlq(h, 'dlq list')).toEqual([]);
    expect(await h.stage.items('accounts')).toEqual([{ accountId: 'e1', balance: 5 }]);
  });

  it.each([
    [true, 5],
    [true, 7],
    [false, 5],
    [false, 7],
  ])('an entry that shares its ID is saved (same type: %s, applied: %i)', async (isSame, amount) => {
    const h = await createTestSystem({ isOff, uniqueIds: true });
    const entries = [
      { id: 'e1', type: 'broken', amount: 5 },
      { id: 'e1', type: isSame ? 'broken' : 'failing', amount: 7 },
    ];
    const provider = hmac({ ...SHOP, uniqueIds: true, batch: '$' });
    const deploy = (handle: Handler) => h.deploySources(defineSources({ batch: { provider, on: { '*': handle } } }));
    deploy(() => Promise.reject(new Permanent('no such plan')));
    await h.deliverBatch(entries).then(() => h.workAll());
    const applied: number[] = [];
    deploy(async ({ body }) => void applied.push(Object(body).amount));
    // History keeps the first entry, so it does not show which one was applied.
    const { id } = h.queues.messages(DEAD_LETTERS)[amount === 5 ? 0 : 1] ?? expect.fail();
    await h.run(`dlq redrive --id ${id}`).then(() => h.workAll());
    const { notes } = await h.run('dlq list');

    const saved = await emptyDlq(h, 'dlq list');

    expect([applied, saved]).toEqual([[amount], [entries]]);
    expect(notes).toContain('check each entry');
  });
});

it.each<[string, (h: Awaited<ReturnType<typeof createTestSystem>>, n: number) => Promise<unknown>]>([
  ['has another body', (h, n) => h.deliver('e1', 'broken', { n })],
  ['could not be compared, because it is an entry of a batch', (h) => h.deliverBatch([{ id: 'e1', type: 'broken' }])],
  ['could not be compared, because its body is in S3', (h) => h.deliver('e1', 'broken', { text: noise(1_500_000) })],
])('the note says that a copy %s', async (reason, deliver) => {
  const h = await createTestSystem({ uniqueIds: true });
  for (const n of [1, 2]) await deliver(h, n).then(() => h.workAll());
  h.deploy('broken');
  await h.run('dlq redrive --all').then(() => h.workAll());

  const { notes } = await h.run('dlq list');

  expect(notes).toContain(`is already processed. One copy ${reason}`);
  expect(commandsIn(notes)).toEqual([
    expect.stringMatching(/^dlq show .* --output \.oncehook\//),
    expect.stringMatching(/--reason saved$/),
  ]);
});

it('the note on a different event comes first, so that a long list does not hide it', async () => {
  const h = await createTestSystem({ uniqueIds: true });
  const ids = Array.from({ length: 25 }, (_, n) => `e${n}`);
  for (const id of ids) await h.deliver(id, 'broken', { amount: id === 'e24' ? 7 : 5 });
  h.deploy('broken');
  for (const id of ids) await h.deliver(id, 'broken', { amount: 5 });

  const { notes } = await h.run('dlq list');

  expect(notes).toMatch(/shop e24 is already processed\. One copy has another body.*… and \d+ more/s);
  expect(sectionLinkedIn(notes)).toContain('saved from the DLQ');
});

it("a replay's parked correction is saved, if the old payload has succeeded since", async () => {
  const h = await aMailer();
  h.api.fail((to) => (to === 'right@example.com' ? new Permanent('no such address') : new Error('503')));
  await h.payAs('cus_7', 'e1').then(h.consume);
  h.release('fixed', { on: { paid: async (_event, work) => work.emit('receipt', { to: 'right@example.com' }) } });
  await h.run('events replay e1 --reason address --yes').then(() => h.workAll());
  await h.consume();
  h.api.recover();
  await h.pass(30);
  const { notes } = await h.run('dlq list --queue outbox');

  const saved = await emptyDlq(h, 'dlq list --queue outbox');

  expect([h.api.mailed, saved]).toEqual([['cus_7@example.com'], [{ to: 'right@example.com' }]]);
  expect(sectionLinkedIn(notes)).toContain('repair');
});
