import { describe, expect, it } from 'vitest';
import { ALSO_SOURCE } from '../../../lambda/core/inbox/change-name.ts';
import {
  defineSources,
  github,
  gitlab,
  type Handler,
  hmac,
  hubspot,
  square,
  stripe,
} from '../../../lambda/oncehook.ts';

const handler: Handler<never> = async () => {};
const define = (name: string, definition: object) => defineSources({ [name]: definition } as never);
const resource = () => 'r';
const sequence = () => 1;
const source = { provider: stripe(), on: { 'invoice.paid': handler } };

describe('defineSources', () => {
  it('turns a plain handler into a rule', () => {
    expect(defineSources({ stripe: source }).get('stripe')?.rules.get('invoice.paid')).toEqual({
      handle: handler,
      hasUniqueIds: true,
    });
  });

  it('keeps the methods, getters and private fields of a rule that is a class instance', async () => {
    class Credit {
      readonly #account = 'acct-1';
      get order() {
        return { resource, sequence };
      }
      serialize() {
        return this.#account;
      }
      async handle() {
        return { account: this.#account };
      }
    }

    const sources = defineSources({ stripe: { provider: stripe(), on: { paid: new Credit() } } });

    const { handle, serialize, order } = sources.get('stripe')?.rules.get('paid') ?? {};
    const unused = undefined as never;
    expect([await handle?.(unused, unused), serialize?.(unused), order]).toEqual([
      { account: 'acct-1' },
      'acct-1',
      { resource, sequence },
    ]);
  });

  it.each([
    ['redelivers', {}, 'inline'],
    ['never redelivers', { redelivers: false }, 'queued'],
    ['sends batches', { batch: '$' as const }, 'queued'],
    ['waits five seconds for a response', { deadlineSeconds: 5 }, 'queued'],
    ['waits six seconds for a response', { deadlineSeconds: 6 }, 'inline'],
  ])('chooses the default processing mode for a provider that %s', (_case, options, process) => {
    const provider = hmac({ header: 'x-sig', id: '$.id', type: '$.type', redelivers: true, ...options });

    expect(define('s', { provider, on: source.on }).get('s')).toMatchObject({
      process,
      onFailure: 'own-retry',
      olderThanWindow: 'park',
    });
  });

  it.each(['a'.repeat(40), 'github-test', '1'])('accepts the source name %s', (name) => {
    expect(define(name, source).has(name)).toBe(true);
  });

  it.each<[string, string, object, RegExp]>([
    ['a name of 41 characters', 'a'.repeat(41), source, /1 to 40 lowercase letters, digits or hyphens/],
    ['a name with a capital', 'Stripe', source, /1 to 40 lowercase letters, digits or hyphens/],
    ['a name with the key separator', 'a#b', source, /1 to 40 lowercase letters, digits or hyphens/],
    ['the source name reserved for work.alsoOnce', ALSO_SOURCE, source, /1 to 40 lowercase letters, digits or hyphens/],
    ['an empty name', '', source, /1 to 40 lowercase letters, digits or hyphens/],
    ['no provider', 's', { on: source.on }, /needs provider: the result of calling a preset/],
    ['no event type', 's', { ...source, on: {} }, /needs on to be an object that maps event types to handlers/],
    [
      'an unknown option',
      's',
      { ...source, tolerance: 3 },
      /does not support the option "tolerance"; it takes provider, on, /,
    ],
    [
      'a tolerance of zero',
      's',
      { ...source, toleranceSeconds: 0 },
      /needs toleranceSeconds to be a whole number of at least 1, got 0/,
    ],
    ['a type without a handler', 's', { ...source, on: { a: {} } }, /"a": needs handle: a function/],
    [
      'an unknown rule option',
      's',
      { ...source, on: { a: { handle: handler, ordre: {} } } },
      /"a": does not support the option "ordre"/,
    ],
    [
      'a preset that was not called',
      's',
      { ...source, provider: stripe },
      /needs provider to be the result of calling a preset: stripe\(\), not stripe/,
    ],
    [
      'an unknown process mode',
      's',
      { ...source, process: 'later' },
      /needs process to be 'inline' or 'queued', got "later"/,
    ],
    [
      'an unknown onFailure value',
      's',
      { ...source, onFailure: 'drop' },
      /needs onFailure to be 'own-retry' or 'ask-provider', got "drop"/,
    ],
    [
      'an unknown olderThanWindow value',
      's',
      { ...source, olderThanWindow: 'keep' },
      /needs olderThanWindow to be 'park' or 'process' or 'drop', got "keep"/,
    ],
    [
      'inline processing for a provider that never redelivers',
      's',
      { provider: github(), on: { push: handler }, process: 'inline' },
      /process 'inline' would lose events: github does not retry/,
    ],
    [
      'ask-provider on a queued source',
      's',
      { ...source, process: 'queued', onFailure: 'ask-provider' },
      /onFailure 'ask-provider' needs process 'inline'/,
    ],
    [
      'ask-provider on a source that is queued by default',
      's',
      { provider: github(), on: { push: handler }, onFailure: 'ask-provider' },
      /onFailure 'ask-provider' needs process 'inline'/,
    ],
    ['an id that is not a function', 's', { ...source, id: '$.id' }, /needs id to be a function of the event/],
    ['a list of handlers', 's', { ...source, on: { a: [handler] } }, /needs a handler/],
    ...[
      ['an order that is not an object', { order: 'sequence' }, /"a": order: takes an object of options, got string/],
      ['an order without a resource', { order: { sequence } }, /order: needs resource: a function/],
      ['an order without a sequence', { order: { resource } }, /order: needs sequence: a function/],
      ['a path for a resource', { order: { resource: '$.a', sequence } }, /order: needs resource to be a function/],
      ['a number for a sequence', { order: { resource, sequence: 1 } }, /order: needs sequence to be a function/],
      ['an empty scope', { order: { resource, sequence, scope: '' } }, /order: needs scope to be 1 to 64/],
      [
        'a scope with the key separator',
        { order: { resource, sequence, scope: 'a#b' } },
        /order: needs scope to be 1 to 64/,
      ],
      [
        'a scope of 65 characters',
        { order: { resource, sequence, scope: 'a'.repeat(65) } },
        /order: needs scope to be 1 to 64/,
      ],
      [
        'an unknown tie value',
        { order: { resource, sequence, tie: 'keep' } },
        /order: needs tie to be 'drop' or 'apply'/,
      ],
      [
        'an unknown order option',
        { order: { resource, sequence, ties: 'drop' } },
        /order: does not support the option "ties"/,
      ],
      [
        'a schema that is not a Standard Schema',
        { schema: { parse: () => ({}) } },
        /needs schema to be a Standard Schema/,
      ],
      ['a schema that cannot validate', { schema: { '~standard': {} } }, /needs schema to be a Standard Schema/],
      ['a null schema', { schema: null }, /needs schema to be a Standard Schema/],
    ].map(([what, rule, message]): [string, string, object, RegExp] => [
      what as string,
      's',
      { ...source, on: { a: { handle: handler, ...(rule as object) } } },
      message as RegExp,
    ]),
  ])('throws for %s', (_case, name, definition, message) => {
    expect(() => define(name, definition)).toThrow(message);
  });

  it.each<[string, object]>([
    ['an order', { order: { resource, sequence } }],
    ['a scope of 64 characters', { order: { resource, sequence, scope: 'a'.repeat(64) } }],
    ['an order with a tie option', { order: { resource, sequence, tie: 'apply' } }],
    ['a schema', { schema: { '~standard': { version: 1, vendor: 'x', validate: () => ({ value: {} }) } } }],
    [
      'a schema without a prototype',
      { schema: Object.assign(Object.create(null), { '~standard': { validate: () => ({}) } }) },
    ],
    ['a schema that is a function', { schema: Object.assign(() => {}, { '~standard': { validate: () => ({}) } }) }],
  ])('accepts a rule with %s', (_case, rule) => {
    const defined = define('s', { ...source, on: { a: { handle: handler, ...rule } } });

    expect(defined.get('s')?.rules.get('a')).toMatchObject({ name: 'a', handle: handler, hasUniqueIds: true, ...rule });
  });

  it('preserves the types of inline and separately declared handlers', () => {
    const typed: Handler<{ readonly id: number }> = async () => {};
    const provider = hmac({ header: 'x-sig', id: '$.id', type: '$.type', redelivers: true });
    const order = { tie: 'apply' } as const;

    const sources = defineSources({
      shop: {
        provider,
        on: {
          paid: typed,
          moved: { handle: typed, order: { ...order, resource: () => 'r', sequence: (event) => event.body.id } },
        },
      },
      warehouse: {
        provider,
        on: {
          counted: async (event, work) => {
            // @ts-expect-error the body is unknown, because no type was declared for it
            const id: number = event.body;
            work.emit('counted', { id });
          },
        },
      },
    });

    expect([...sources.keys()]).toEqual(['shop', 'warehouse']);
  });

  it('does not quote an invalid provider value, which may be a secret', () => {
    const wrong = () => define('s', { provider: 'whsec_in_code', on: source.on });

    expect(wrong).toThrow(/needs provider to be the result of calling a preset/);
    expect(wrong).not.toThrow(/whsec_in_code/);
  });

  it('reports an invalid option even if its value is circular', () => {
    const circular: Record<string, unknown> = {};
    circular['self'] = circular;

    expect(() => define('s', { ...source, publicUrl: circular })).toThrow(/needs publicUrl to be .+, got object/);
  });

  it('throws if no source is defined', () => {
    expect(() => defineSources({})).toThrow(/no source is defined/);
  });

  it('reports every problem in one error', () => {
    expect(() => define('S', { on: {} })).toThrow(/1 to 40.*needs provider.*needs on/s);
  });
});

describe('the public URL of a source', () => {
  const on = { x: handler };
  const url = 'https://hooks.example/in?shop=7';

  it.each([
    ['Square', square()],
    ['HubSpot v3', hubspot()],
    ['HubSpot v2', hubspot({ signature: 'v2' })],
  ])('is required for %s, which signs it', (_who, provider) => {
    expect(define('s', { provider, on, publicUrl: url }).get('s')?.publicUrl).toBe(url);
    expect(() => define('s', { provider, on })).toThrow(/publicUrl is missing: (square|hubspot) signs the URL/);
  });

  it.each([
    ['Stripe', stripe()],
    ['HubSpot v1', hubspot({ signature: 'v1' })],
    ['a secret token', gitlab({ proof: 'secret-token' })],
  ])('is rejected for %s, which does not sign it', (_who, provider) => {
    expect(() => define('s', { provider, on, publicUrl: url })).toThrow(
      /publicUrl is not needed: [a-z]+ does not sign the URL/,
    );
  });

  it.each([
    '',
    'hooks.example/in',
    '/in',
    'ftp://hooks.example/in',
    'https://hooks.example/in#a',
    'https://',
    ' https://hooks.example',
    7,
  ])('cannot be %j', (publicUrl) => {
    expect(() => define('s', { provider: square(), on, publicUrl })).toThrow(
      /needs publicUrl to be an absolute https:\/\//,
    );
  });
});

describe('the event types that a preset suggests', () => {
  it('do not rule out other types, and keep the handlers typed', () => {
    const typed: Handler<{ readonly amount: number }> = async () => {};

    const sources = defineSources({
      stripe: {
        provider: stripe(),
        on: {
          'invoice.paid': {
            handle: typed,
            order: { resource: () => 'r', sequence: ({ body }) => body.amount },
          },
          'a.type.of.next.year': typed,
        },
      },
    });

    expect([...(sources.get('stripe')?.rules.keys() ?? [])]).toEqual(['invoice.paid', 'a.type.of.next.year']);
  });

  it('still require a handler as their value', () => {
    // @ts-expect-error a number is not a handler, even for an event type that the preset suggests
    expect(() => defineSources({ stripe: { provider: stripe(), on: { 'invoice.paid': 5 } } })).toThrow(
      /needs a handler/,
    );
  });
});

describe('sources with order', () => {
  const ordered = (...scopes: (string | undefined)[]) =>
    defineSources(
      Object.fromEntries(
        scopes.map((scope, n) => {
          const order = { resource, sequence, ...(scope && { scope }) };
          return [
            `shop-${n}`,
            { provider: stripe(), on: { a: { order, handle: handler }, b: { order, handle: handler } } },
          ];
        }),
      ),
    );

  it('are refused if two have no scope, and the error names those two', () => {
    expect(() => ordered(undefined, 'billing', undefined)).toThrow(
      /^sources "shop-0", "shop-2" have order without scope.*Keep the names/,
    );
  });

  it.each([[[undefined]], [[undefined, 'billing']], [['billing', 'billing']], [['eu', 'us']]])(
    'are accepted with the scopes %j',
    (scopes) => {
      expect(ordered(...scopes).size).toBe(scopes.length);
    },
  );
});
