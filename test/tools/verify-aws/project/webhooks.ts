/** The handlers of the disposable receiver. None calls `alsoOnce`, so only the inbox keeps a balance exact. */
import {
  defineSources,
  type FindTenant,
  type Handler,
  hours,
  type MessageHandler,
  onceConsumer,
  Permanent,
  publish,
  schedule,
  stripe,
  type TenantHandler,
  type Tick,
  tables,
  type Work,
} from 'oncehook';

export interface Credit {
  readonly account: string;
  readonly amount: number;
}

function add(work: Pick<Work, 'write' | 'attempt'>, { account, amount }: Credit): void {
  work.write({
    Update: {
      TableName: tables.accounts,
      Key: { id: account },
      UpdateExpression: 'SET committedBy = :attempt ADD balance :amount',
      ExpressionAttributeValues: { ':amount': amount, ':attempt': work.attempt },
    },
  });
}

const credit: Handler<Credit> = async ({ body }, work) => add(work, body);

const getKilled: Handler<Credit> = async ({ body }, work) => {
  add(work, body);
  if (work.attempt === 1) process.kill(process.pid, 'SIGKILL');
};

const timeOut: Handler<Credit> = async ({ body }, work) => {
  add(work, body);
  // Blocks the thread, so the attempt leaves no note.
  if (work.attempt === 1) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 60_000);
};

const hang: Handler<Credit> = async ({ body }, work) => {
  add(work, body);
  if (work.attempt === 1) await work.step('hang', () => new Promise<void>((resolve) => setTimeout(resolve, 600_000)));
};

const parkUntilFixed: Handler<Credit> = async ({ body }, work) => {
  const fix = await work.get({ TableName: tables.accounts, Key: { id: 'fix' }, attributes: ['id'] });
  if (fix === undefined) throw new Permanent('This event fails until it is redriven.');
  add(work, body);
};

const emit: Handler<Credit> = async ({ body: { account, amount } }, work) => {
  work.emit('credit', { account, amount });
};

const startChain: Handler<Credit> = async ({ body: { account, amount } }, work) => {
  work.emit('relay', { account, amount });
};

const findTenant: FindTenant = async (name, { get }) => {
  const tenant = await get({ TableName: tables.accounts, Key: { id: `tenant:${name}` } });
  return tenant && { id: name, secrets: [tenant['secret']] };
};

const creditTenant: TenantHandler<Credit> = async ({ tenant, body }, work) =>
  add(work, { account: `${tenant}:${body.account}`, amount: body.amount });

const tick: Handler<Tick> = async ({ body }, work) => add(work, { account: `tick:${body.time}`, amount: 1 });

const provider = stripe({ mode: 'test' });

export const sources = defineSources({
  inline: {
    provider,
    on: {
      credit,
      kill: getKilled,
      timeout: timeOut,
      hang: { handle: hang, retryFor: hours(1) },
      park: parkUntilFixed,
      publish: publish(['bus', 'queue']),
    },
  },
  queued: { provider, process: 'queued', on: { credit, emit, chain: startChain } },
  // Gets only a wrong signature, which is the situation that the alarm `WrongSignature` looks for.
  forged: { provider, on: { credit } },
  shops: { provider, findTenant, on: { credit: creditTenant } },
  clock: { provider: schedule({ everyMinutes: 1 }), on: { tick } },
});

const consume: MessageHandler<Credit> = async ({ payload }, work) => add(work, payload);

const relay: MessageHandler<Credit> = async ({ payload }, work) => {
  add(work, payload);
  work.emit('credit', { ...payload });
};

export const consumer = onceConsumer({ credit: consume, relay });
