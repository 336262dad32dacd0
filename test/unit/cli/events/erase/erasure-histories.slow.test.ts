/** `events erase --complete` among random traffic, and killed at each of its requests. */
import { expect, it } from 'vitest';
import { hours } from '../../../../../lambda/core/time.ts';
import { hmac, Permanent } from '../../../../../lambda/oncehook.ts';
import { SHOP } from '../../../../support/flows/a-receiver.ts';
import { ANN, anUntaggedMailer, ERASE_ANN, LEAKING } from '../../../../support/history/a-buyer.ts';
import { aShippingChain, STAGES } from '../../../../support/history/a-shipping-chain.ts';
import { seededRandom } from '../../../../support/simulated-time.ts';

const SEEDS = Array.from({ length: 16 }, (_, n) => n + 1);

it.each(SEEDS)('seed %i discards only what is selected, and exits with 0 only if nothing is left', async (seed) => {
  const m = await anUntaggedMailer();
  const random = seededRandom(seed);
  const pick = <T>(...choices: readonly [T, ...T[]]): T => choices[Math.floor(random() * choices.length)] ?? choices[0];
  const definition = {
    findTenant: (id: string) => ({ id, secrets: id }),
    provider: hmac({ ...SHOP, batch: '$' }),
    tags: ({ body }: { readonly body: unknown }) => [Object(body).email],
  };
  m.release('bad', { ...LEAKING, ...definition });
  const selector = pick(`--payload-value ${ANN}`, `--tag ${ANN}`, '--source ledger');
  const isWholeTenant = selector.startsWith('--source');
  const hasBatches = seed % 2 === 0;
  const wholeBatch = hasBatches ? pick(' --whole-batch', ' --whole-batch', '') : '';
  const [selected, siblings] = [new Set<string>(), new Set<string>()];
  let isConfirmed = false;
  let ids = 0;

  async function deliver(): Promise<void> {
    const tenant = pick('acme', 'acme', 'acme2');
    const entries = Array.from({ length: hasBatches ? pick(1, 2) : 1 }, () => ({
      id: `e${++ids}`,
      type: pick('paid', 'paid', 'failing', 'broken'),
      // Only what the command selects has Ann's exact address, so a scan for it shows what is left.
      email: tenant === 'acme' && !isConfirmed ? (isWholeTenant ? ANN : pick(ANN, `jo${ANN}`)) : `jo${ANN}`,
    }));
    if (entries.some(({ email }) => email === ANN))
      for (const { id, email } of entries) (email === ANN ? selected : siblings).add(id);
    await m.sendSigned(`ledger/${tenant}`, { body: JSON.stringify(entries), secret: tenant });
  }
  const traffic = () =>
    pick<() => unknown>(
      deliver,
      deliver,
      () => m.work(),
      () => m.workAll(),
      () => m.consume(),
      () => m.api.fail(),
      () => m.api.fail((to) => new Permanent(to)),
      () => m.api.recover(),
    )();
  const operate = () =>
    m.run(
      pick(
        'dlq redrive --all --yes',
        'dlq redrive --queue outbox --all --yes',
        'events repair wrong --release bad --yes',
        'events park --messages --source ledger --yes',
        'events replay --release bad --limit 1 --reason x --yes',
      ),
    );
  for (let n = 0; n < 30; n += 1) {
    m.clock.advance(20_000);
    await pick<() => unknown>(deliver, traffic, traffic, traffic, operate)();
  }

  // Once the operator has confirmed, traffic also runs before some of the command's requests.
  const operator = m.operate();
  let isBusy = false;
  async function interleave(work: () => unknown): Promise<void> {
    isBusy = true;
    await work();
    isBusy = false;
  }
  m.stage.intercept(({ name }) =>
    isConfirmed && !isBusy && /^(Update|Get)Item/.test(name) && random() < 0.2
      ? { wait: interleave(() => Promise.resolve().then(traffic)) }
      : undefined,
  );
  m.clock.onWait = () => (isBusy ? undefined : interleave(() => m.workAll()));
  Object.assign(operator.context.terminal, {
    isInteractive: true,
    async ask() {
      isConfirmed = true;
      return 'y';
    },
  });
  const code = await operator.run(
    ...`events erase --tenant acme ${selector} --complete${wholeBatch} --reason x`.split(' '),
  );
  m.stage.intercept(() => undefined);
  const mailedBefore = m.api.mailed.length;
  m.api.recover();
  m.clock.advance(hours(2));
  await m.pass(1);

  const output = operator.noted.join('\n');
  const idOf = (key: unknown): string => /#(e\d+)/.exec(String(key))?.[1] ?? '';
  const events = await m.json('events list --limit 1000');
  const rows = (await m.stage.items('inbox')).filter((row) =>
    JSON.stringify(row['operatorPark'] ?? '').includes('discard'),
  );
  const discarded = [
    ...rows.map(({ id }) => id),
    ...events.flatMap(({ key, status }) => (status === 'discarded' ? key : [])),
  ];
  const erased = events.flatMap(({ key, payload }) => (payload === 'erased' ? idOf(key) : []));
  expect(
    discarded.map(idOf).filter((id) => !selected.has(id)),
    output,
  ).toEqual([]);
  expect(
    erased.filter((id) => !selected.has(id) && !(wholeBatch !== '' && siblings.has(id))),
    output,
  ).toEqual([]);
  if (siblings.size === 0) expect(code, output).toBe(0);
  else expect(code, output).toBeOneOf(wholeBatch === '' ? [1] : [0, 2]);
  if (code === 0)
    expect([await m.placesOf(ANN), m.api.mailed.slice(mailedBefore).includes(ANN)], output).toEqual([[], false]);
});

it('ends as an uninterrupted run does when it is killed at any request and repeated', {
  timeout: 120_000,
}, async () => {
  const command = `${ERASE_ANN} --whole-batch`;
  async function aBatchOfAnn() {
    const m = await anUntaggedMailer();
    m.release('bad', { ...LEAKING, provider: hmac({ ...SHOP, batch: '$' }) });
    const send = (...entries: readonly object[]) => m.sendSigned('ledger', { body: JSON.stringify(entries) });
    await send({ id: 'bob', type: 'paid' }, { id: 'failing', type: 'failing', email: ANN });
    await send({ id: 'parked', type: 'broken', email: ANN });
    await m.pass(1);
    await send({ id: 'paid', type: 'paid', email: ANN });
    await m.workAll();
    return m;
  }
  async function endOf(m: Awaited<ReturnType<typeof aBatchOfAnn>>) {
    const events = (await m.json('events list')).map(({ key, status, payload }) => [key, status, payload]);
    await m.recover({ provider: hmac({ ...SHOP, batch: '$' }) });
    return { events, places: await m.placesOf(ANN), mailed: m.api.mailed };
  }
  const uninterrupted = await aBatchOfAnn();
  expect((await uninterrupted.run(command)).code).toBe(0);
  const expected = await endOf(uninterrupted);
  expect(expected).toMatchObject({ places: [], mailed: ['undefined@example.com'] });

  for (let step = 1; ; step += 1) {
    const m = await aBatchOfAnn();
    const isFinished = (await m.runKilledAt(step, command)) === 'finished';
    const { code, notes } = await m.run(command);
    expect([code, await endOf(m)], `killed at request ${step}\n${notes}`).toEqual([0, expected]);
    if (isFinished) break;
  }
});

it.each(Array.from({ length: 40 }, (_, n) => n + 1))(
  'seed %i of resent batches and repeated erasures leaves nothing after exit code 0, and loses no other work',
  async (seed) => {
    const m = await anUntaggedMailer();
    const random = seededRandom(seed * 7919);
    const pick = <T>(...choices: readonly [T, ...T[]]): T =>
      choices[Math.floor(random() * choices.length)] ?? choices[0];
    const definition = {
      provider: hmac({ ...SHOP, batch: '$' }),
      tags: ({ body }: { readonly body: unknown }) => [Object(body).email],
      process: pick('queued', 'inline'),
      ...(seed % 2 === 0 && { findTenant: (id: string) => ({ id, secrets: id }) }),
    } as const;
    const [source, tenant] = seed % 2 === 0 ? ['ledger/acme', ' --tenant acme'] : ['ledger', ''];
    m.release('bad', { ...LEAKING, ...definition });
    const [CY, BOB] = ['cy@example.com', 'bob@example.com'];
    const sent: { readonly id: string; readonly email: string }[] = [];
    function newEntry(): object {
      const [type, padding] = [pick('paid', 'paid', 'paid', 'failing', 'broken'), 'x'.repeat(pick(0, 0, 11_000))];
      const entry = { id: `e${sent.length}`, type, email: pick(ANN, CY, BOB), padding };
      sent.push(entry);
      return entry;
    }
    async function deliver(): Promise<void> {
      const entry = () => (random() < 0.35 && sent[Math.floor(random() * sent.length)]) || newEntry();
      const body = JSON.stringify([...new Set(Array.from({ length: pick(1, 2, 3) }, entry))]);
      await m.sendSigned(source, { body, ...(tenant !== '' && { secret: 'acme' }) });
    }
    /** @returns the exit code, after checking every store but the queues and the outbox table, which no command can change. */
    async function erase(email: string, flags = pick(' --whole-batch', ' --whole-batch', '')): Promise<number> {
      const line = `events erase ${pick('--tag', '--payload-value')} ${email}${tenant} --complete${flags} --reason x --yes`;
      const { code, notes } = await m.run(line);
      const places = (await m.placesOf(email)).filter((place) => !/ queue$|^outbox$/.test(place));
      const parked = [...m.kept].filter(([, bytes]) => Buffer.from(bytes).includes(email)).map(([key]) => key);
      if (code === 0) expect([places, parked], `${line}\n${notes}`).toEqual([[], []]);
      return code;
    }
    m.clock.onWait = () => m.workAll();
    for (let n = 0; n < 24; n += 1) {
      m.clock.advance(20_000);
      const redrive = () => m.run('dlq redrive --all --yes');
      await pick<() => unknown>(
        deliver,
        deliver,
        deliver,
        () => m.work(),
        () => m.pass(1),
        redrive,
        () => erase(pick(ANN, CY)),
      )();
    }

    await m.recover(definition);
    await m.run('dlq redrive --all --yes');
    await m.recover(definition);
    const rows = await m.stage.items('inbox');
    const statusOf = (id: string) => rows.find((row) => row['id'] === `${source}#${id}`)?.['status'];
    expect(sent.filter(({ id, email }) => email === BOB && statusOf(id) !== 'processed').map(({ id }) => id)).toEqual(
      [],
    );
    expect([await erase(CY, ' --whole-batch'), await erase(ANN, ' --whole-batch')]).toEqual([0, 0]);
  },
);

it.each(Array.from({ length: 30 }, (_, n) => n + 1))(
  'seed %i of chains over several weeks leaves nothing after exit code 0, and stops no other chain',
  async (seed) => {
    const random = seededRandom(seed * 104_729);
    const pick = <T>(...choices: readonly [T, ...T[]]): T =>
      choices[Math.floor(random() * choices.length)] ?? choices[0];
    const m = await aShippingChain();
    const BOB = 'bob@example.com';
    const padding = pick('', 'x'.repeat(245));
    const ofBob: string[] = [];
    let ids = 0;
    async function buy(): Promise<void> {
      const [id, email] = [`e${++ids}${padding}`, pick(ANN, BOB)];
      if (email === BOB) ofBob.push(id);
      await m.buy(id, 'paid', email);
    }
    const redrive = () => m.run('dlq redrive --queue outbox --all --process-expired --process-unconfirmed --yes');
    const traffic = () =>
      pick<() => unknown>(
        () => m.pass(1),
        () => m.pass(1),
        () => m.api.down.set(pick(...STAGES), pick('down', 'broken')),
        () => m.api.down.clear(),
      )();
    /** Without a running consumer, a message would wait in a backlog, for which history keeps no tags. */
    const wait = () => m.pass(3).then(() => m.wait(pick(8, 12)));
    m.api.down.set(pick(...STAGES), 'broken');
    for (let n = 0; n < 24; n += 1) await pick<() => unknown>(buy, buy, traffic, traffic, traffic, redrive, wait)();

    // The consumer also runs before some of the command's requests.
    let isBusy = false;
    async function interleave(): Promise<void> {
      isBusy = true;
      await Promise.resolve().then(m.consume);
      isBusy = false;
    }
    m.stage.intercept(({ name }) =>
      !isBusy && /^(Update|Get)Item/.test(name) && random() < 0.1 ? { wait: interleave() } : undefined,
    );
    const { code, notes } = await m.run(`events erase --tag ${ANN} --complete --reason x --yes`);
    m.stage.intercept(() => undefined);
    const before = m.api.calls.length;
    m.api.down.clear();
    for (const _stage of STAGES)
      for (const topic of STAGES) {
        m.clock.advance(hours(2));
        await m.pass(1);
        await m.run(`dlq redrive --queue outbox --type ${topic} --process-expired --process-unconfirmed --yes`);
      }
    await m.pass(3);

    const later = m.api.calls.slice(before).filter((call) => call.includes(ANN));
    expect([code, await m.placesOf(ANN), later], notes).toEqual([0, [], []]);
    expect(m.api.calls.filter((call) => call === `survey ${BOB}`)).toHaveLength(ofBob.length);
  },
);
