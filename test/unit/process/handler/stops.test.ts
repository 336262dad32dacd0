/** What a program without any option cannot commit, and how its events then finish. */
import { describe, expect, it } from 'vitest';
import {
  defineSources,
  type Handler,
  type HandlerOptions,
  onceConsumer,
  stripe,
  type Work,
} from '../../../../lambda/oncehook.ts';
import { attempt, attemptMessage } from '../../../../lambda/testing.ts';
import { aBank, add, failingOnce } from '../../../support/flows/a-bank.ts';
import { captureWarnings, EVENT, read, receiverOf } from '../../../support/flows/a-handler-receiver.ts';

type Code = (work: Omit<Work, 'emit'>) => Promise<unknown>;

const CREDIT = add('a', 100);
const CREDITED = [{ id: 'a', balance: 100 }];
const GATEWAY_TIMEOUT = { data: null, error: { statusCode: 504 } };
const LONGEST_NAME = 'n'.repeat(100);
const none = async (): Promise<void> => {};

/** A handler or consumer that credits the account, and then runs `code`. */
const crediting = (code: Code) => async (_input: unknown, work: Omit<Work, 'emit'>) => {
  work.write(CREDIT);
  return (await code(work)) as undefined;
};

async function deliver(handler: Parameters<typeof receiverOf>[0], options: HandlerOptions = {}, more = {}) {
  captureWarnings();
  const receiver = await receiverOf(handler, options, more);
  await receiver.send('shop', EVENT);
  await receiver.drain();
  return receiver;
}

describe.each<[string, Code, RegExp]>([
  ['returns a 500', async () => ({ statusCode: 500 }), /statusCode 500.*error-result/],
  [
    'reads in forEach(async …)',
    async (work) => ['b'].forEach(async (id) => void (await work.get(read(id)).catch(none))),
    /still running.*for loop/,
  ],
  [
    'swallows a failed step',
    (work) => work.step(LONGEST_NAME, () => Promise.reject(new Error('503'))).catch(none),
    /Rethrow the error/,
  ],
  ['builds the key user#null', async (work) => work.write(add(`user#${null}`, 1)), /contains "null"/],
  ['builds the name paid:undefined', async (work) => work.alsoOnce(`paid:${undefined}`), /"undefined"/],
  [
    'has an alreadyDone that returns a 504',
    async (work) => void (await work.step<unknown>(LONGEST_NAME, none, { alreadyDone: async () => GATEWAY_TIMEOUT })),
    /returned a failure.*Throw if the lookup fails/,
  ],
  [
    'writes inside a step, and then fails once',
    async (work) => {
      await work.step(LONGEST_NAME, async () => work.write(add('b', 1)));
      if (work.attempt === 1) throw new Error('503');
    },
    /ran earlier.*#work-in-step/,
  ],
  [
    'has an alreadyDone that returns false',
    async (work) => void (await work.step<unknown>(LONGEST_NAME, none, { alreadyDone: async () => false })),
    /returned false.*Return undefined/,
  ],
  [
    'writes inside a step that has alreadyDone',
    (work) => work.step(LONGEST_NAME, async () => work.write(add('b', 1)), { alreadyDone: none }),
    /alreadyDone would skip.*#work-in-step/,
  ],
  ['returns a status of 500 with an error', async () => ({ status: 500, error: 'down' }), /status 500.*error-result/],
  ['returns its write', async () => add('b', 1), /returned a write.*work\.write/],
  ['returns a list of writes', async () => [add('b', 1)], /returned a write/],
])('code that %s', (_what, code, cause) => {
  it('commits nothing in a handler, and the stored error says what a redrive repeats', async () => {
    const receiver = await deliver(crediting(code));

    expect([receiver.items('accounts'), receiver.parked.length]).toEqual([[], 1]);
    expect(receiver.outcomes.at(-1)?.error?.message).toMatch(cause);
    expect(receiver.outcomes.at(-1)?.error?.message).toMatch(
      /redrive repeats writes made outside work(, and this call)?$/,
    );
    expect(receiver.outcomes.at(-1)?.error?.message.length).toBeLessThanOrEqual(300);
  });

  it('commits nothing in a consumer', async () => {
    const consumer = onceConsumer(crediting(code));

    const receiver = await deliver(async (_event, work) => work.emit('paid', {}), {}, { consumer });

    expect([receiver.items('accounts'), receiver.parked.length]).toEqual([[], 1]);
  });

  it('commits nothing in a repair', async () => {
    const shop = { provider: stripe(), on: { paid: none }, repairs: { fix: { paid: crediting(code) } } };
    const receiver = await deliver(none, {}, { sources: defineSources({ shop }) });

    receiver.repair('fix', 'shop');
    await receiver.drain();

    expect([receiver.items('accounts'), receiver.parked.length]).toEqual([[], 1]);
  });
});

it.each<[string, Code, string]>([
  ['returns a 500', async () => ({ statusCode: 500 }), 'failed'],
  ['builds the name paid:undefined', async (work) => work.alsoOnce(`paid:${undefined}`), 'permanent'],
  ['has a step that returns a 504', (work) => work.step('pay', async () => GATEWAY_TIMEOUT), 'permanent'],
])('attempt and attemptMessage also stop code that %s', async (_what, code, outcome) => {
  expect(await attempt(crediting(code), { body: {} })).toMatchObject({ outcome });
  expect(await attemptMessage(onceConsumer(crediting(code)), { payload: {} })).toMatchObject({ outcome });
});

describe('alreadyDone', () => {
  async function lookingUp(found: unknown) {
    let calls = 0;
    const step: Code = async (work) =>
      void (await work.step<unknown>('pay', async () => ++calls, { alreadyDone: async () => found }));
    return [(await attempt(crediting(step), { body: {} })).outcome, calls];
  }

  it.each<[string, unknown]>([
    ['an empty list', []],
    ['0', 0],
    ['an empty string', ''],
    ['an Error', new Error('down')],
    ['a Response with 404', new Response(null, { status: 404 })],
    ['a Response with 503', new Response(null, { status: 503 })],
  ])('parks before the call if it returns %s', async (_what, found) => {
    expect(await lookingUp(found)).toEqual(['permanent', 0]);
  });

  it.each<[unknown]>([[true], [[0]], [{ count: 0 }], [new Response()]])('skips the call for %o', async (found) => {
    expect(await lookingUp(found)).toEqual(['committed', 0]);
  });

  it('permits a write inside its step if work-in-step is ignored', async () => {
    const code: Code = (work) => work.step('pay', async () => work.write(add('b', 1)), { alreadyDone: none });

    expect((await deliver(crediting(code), { ignoreWarnings: ['work-in-step'] })).items('accounts')).toHaveLength(2);
  });
});

it.each([{ status: 500 }, { status: 500, error: null }, { status: 200, error: 'x' }, { Update: 'sent' }])(
  'the result %j commits',
  async (result) => {
    expect((await deliver(crediting(async () => result))).items('accounts')).toEqual(CREDITED);
  },
);

it('a returned write is only a result if error-result is ignored', async () => {
  const receiver = await deliver(
    crediting(async () => CREDIT),
    { ignoreWarnings: ['error-result'] },
  );

  expect(receiver.items('accounts')).toEqual(CREDITED);
});

describe('with suspect-name ignored', () => {
  const IGNORED = { ignoreWarnings: ['suspect-name'] } as const;

  it.each([
    ['order:42:null', 'processed'],
    ['paid:undefined', 'parked'],
    ['order:null:NaN', 'parked'],
    ['paid:[object Object]', 'parked'],
  ])('an event with the alsoOnce name %s is %s', async (name, outcome) => {
    const receiver = await deliver(
      crediting(async (work) => work.alsoOnce(name)),
      IGNORED,
    );

    expect(receiver.outcomes.at(-1)?.outcome).toBe(outcome);
  });

  it("an item's key with null is still refused", async () => {
    const receiver = await deliver(async (_event, work) => work.write(add('user#null', 1)), IGNORED);

    expect(receiver.outcomes.at(-1)?.outcome).toBe('parked');
  });

  it.each([
    ['order.resource', { order: { resource: () => 'shop:undefined', sequence: () => 1 } }],
    ['serialize key', { serialize: () => 'shop:undefined' }],
  ])('any %s is permitted, as the error of the refusal says', async (_what, rule) => {
    const refused = await deliver({ ...rule, handle: crediting(none) });
    const permitted = await deliver({ ...rule, handle: crediting(none) }, IGNORED);

    expect(refused.outcomes.at(-1)?.error?.message).toMatch(/add suspect-name to ignoreWarnings$/);
    expect([refused.items('accounts'), permitted.items('accounts')]).toEqual([[], CREDITED]);
  });
});

it.each([
  [[], CREDITED],
  [['unused-name'], []],
] as const)('with %j ignored, a payment after an unpaid event of its name leaves %j', async (ignoreWarnings, items) => {
  const handler: Handler = async ({ id }, work) => {
    work.alsoOnce('paid:1');
    if (id !== EVENT.id) work.write(CREDIT);
  };
  const receiver = await deliver(handler, { ignoreWarnings });

  for (const id of ['paid', 'twin']) await receiver.send('shop', { ...EVENT, id });

  expect(receiver.items('accounts')).toEqual(items);
});

describe('a step that writes, and then a retry', () => {
  it.each([
    ['parks the event before its next step', [], 'parked', [], ['ann']],
    [
      'commits once the write is moved and the warning ignored',
      ['work-in-step'],
      'processed',
      CREDITED,
      ['ann', 'bob'],
    ],
  ] as const)('%s', async (_what, ignoreWarnings, outcome, items, paid) => {
    const [bank, mail] = [aBank(), failingOnce()];
    const handler: Handler = async (_event, work) => {
      const isMoved = ignoreWarnings.length > 0 && work.attempt > 1;
      await work.step(LONGEST_NAME, (key) => bank.pay('ann', key).then(() => void (isMoved || work.write(CREDIT))));
      if (isMoved) work.write(CREDIT);
      await work.step('mail', mail);
      await work.step('tip', (key) => bank.pay('bob', key));
    };

    const receiver = await deliver(handler, { ignoreWarnings });

    expect([receiver.outcomes.at(-1)?.outcome, receiver.items('accounts'), bank.paid]).toEqual([outcome, items, paid]);
  });
});

describe('a step whose result reports a failure', () => {
  it.each([GATEWAY_TIMEOUT, { $metadata: {}, FailedRecordCount: 1 }])(
    'keeps the whole advice for %j',
    async (result) => {
      const receiver = await deliver(crediting((work) => work.step(LONGEST_NAME, async () => result)));

      expect([receiver.items('accounts'), receiver.parked]).toMatchObject([[], [{ reason: 'unconfirmed' }]]);
      expect(receiver.outcomes.at(-1)?.error?.message).toMatch(/--process-unconfirmed.*#failedcall$/);
    },
  );

  it('is not repeated by a redrive, and no later step starts', async () => {
    const calls: string[] = [];
    const receiver = await deliver(async (_event, work) => {
      await work.step('pay', async () => calls.push('pay') && GATEWAY_TIMEOUT);
      await work.step('mail', async () => calls.push('mail'));
    });

    receiver.redrive();
    await receiver.drain();

    expect([receiver.outcomes.at(-1)?.outcome, calls]).toEqual(['parked', ['pay']]);
  });

  it('also parks a redrive that skips the step around it', async () => {
    const receiver = await deliver(
      crediting((work) => work.step('outer', async () => void (await work.step('pay', async () => GATEWAY_TIMEOUT)))),
    );

    receiver.redrive();
    await receiver.drain();

    expect([receiver.outcomes.at(-1)?.outcome, receiver.items('accounts')]).toEqual(['parked', []]);
  });

  it('does not stop a retry that calls again under another name, if failed-call is ignored', async () => {
    const receiver = await deliver(
      crediting(async (work) => {
        const result = await work.step(`pay-${work.attempt}`, async () => (work.attempt > 1 ? {} : GATEWAY_TIMEOUT));
        if ('error' in result) throw new Error('504');
      }),
      { ignoreWarnings: ['failed-call'] },
    );

    expect(receiver.items('accounts')).toEqual(CREDITED);
  });

  it.each([
    [[], /status 504/],
    [['work-in-step'], /status 504/],
    [['failed-call'], /work-in-step/],
  ] as const)('and that also writes is parked with %j ignored', async (ignoreWarnings, cause) => {
    const handler: Handler = async (_event, work) => {
      await work.step('pay', async () => {
        work.write(CREDIT);
        return GATEWAY_TIMEOUT;
      });
      if (work.attempt === 1) throw new Error('first attempt');
    };

    const receiver = await deliver(handler, { ignoreWarnings });

    expect(receiver.outcomes.at(-1)).toMatchObject({
      outcome: 'parked',
      error: { message: expect.stringMatching(cause) },
    });
  });
});

it.each([null, false])(
  'an alreadyDone that returns %j parks until it is fixed, and then pays once',
  async (nothing) => {
    const bank = aBank();
    let found: unknown = nothing;
    const receiver = await deliver(
      crediting(async (work) => {
        await work.step<unknown>('pay', (key) => bank.pay('ann', key), { alreadyDone: async () => found });
      }),
      { ignoreWarnings: ['failed-call'] },
    );
    receiver.redrive();
    await receiver.drain();
    expect([receiver.outcomes.at(-1)?.outcome, bank.paid]).toEqual(['parked', []]);

    found = undefined;
    receiver.redrive();
    await receiver.drain();

    expect([receiver.items('accounts'), bank.paid]).toEqual([CREDITED, ['ann']]);
  },
);
