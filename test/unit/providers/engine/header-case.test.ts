import { describe, expect, it } from 'vitest';
import { hmacScheme } from '../../../../lambda/oncehook.ts';
import { withLowerCaseHeaders } from '../../../../lambda/providers/engine/header-case.ts';
import { aCustomPreset, MERCADO_PAGO } from '../../../support/providers/a-custom-preset.ts';

type Changes = Parameters<typeof aCustomPreset>[0];

const converted = (changes: Changes) => withLowerCaseHeaders(aCustomPreset(changes));

// If a preset that has received events starts to read the header, a retry gets another ID and is applied again.
it.each<[string, string, Changes]>([
  ['a signature in the body', 'X-Id', { scheme: hmacScheme({ field: ['signature'], signed: [{ json: ['id'] }] }) }],
  ['a classify function', 'X-Id', { type: [[{ header: 'X-Type' }]], classify: () => ['paid'] }],
  ['one type that can be read', 'X-Id', { type: [[{ header: 'X-Type' }], [{ json: ['type'] }]] }],
  ['a signature header that covers a body field', 'x-id', { scheme: MERCADO_PAGO }],
])('a preset with %s and the ID header X-Id reads %s', (_case, header, changes) => {
  expect(converted({ id: [{ header: 'X-Id' }], ...changes }).id).toEqual([{ header }]);
});

describe('a preset whose header names are converted', () => {
  const scheme = hmacScheme({ header: 'X-S' });

  it('reads its event time and its earlier IDs from lower-case headers', () => {
    const preset = converted({
      scheme,
      eventTime: { from: { header: 'X-Time' }, unit: 's' },
      earlierIdRules: [{ version: 2, id: [{ header: 'X-Id' }] }],
    });

    expect(preset).toMatchObject({
      eventTime: { from: { header: 'x-time' } },
      earlierIdRules: [{ id: [{ header: 'x-id' }] }],
    });
  });

  it("keeps the values of a URL check's own fields that are named header", () => {
    const handshake = [
      { kind: 'echo-query', method: 'GET', parameter: 'c', where: { header: 'Yes' } },
      { kind: 'fixed', mark: { at: { json: ['type'] }, is: 'ping' }, status: 200, json: { header: 'Yes' } },
    ] as const;

    expect(converted({ scheme, handshake }).handshake).toEqual(handshake);
  });
});
