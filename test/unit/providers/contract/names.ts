import { expect, it } from 'vitest';
import { plus } from '../../../../lambda/core/time.ts';
import type { AnyPreset } from '../../../../lambda/providers/engine/preset.ts';
import { T0 } from '../../../support/manual-clock.ts';
import { type Delivery, eventsIn, sourceOf } from './delivery.ts';

/**
 * One genuine delivery of a provider, the name that is stored for it, and what else its provider sends: the same event again,
 * and other events that look almost like it. `docs/reference/providers.md` says where each of these is from.
 */
export interface Names {
  readonly first: Delivery;
  /** Stored data: copies that come across a deploy with another name count as new. */
  readonly name: string | RegExp;
  /** Of the same event. None where the provider's retry cannot be told from the next event. */
  readonly copies: Readonly<Record<string, Delivery>>;
  /** Each of another event. */
  readonly others: Readonly<Record<string, Delivery>>;
}

export const BODY_HASH = /^body_[0-9a-f]{64}$/;

/** Of a provider with one id, in a field of the signed body: nothing else of the body is looked at. */
export function byField(field: string, rest: object): Names {
  const body = (id: string, more: object = {}) => ({ body: { [field]: id, ...rest, ...more } });
  return {
    first: body('id-1'),
    name: 'id-1',
    copies: { 'with a field that counts its tries': body('id-1', { attempts: 2 }) },
    others: { 'with another id': body('id-2') },
  };
}

/** Of a provider with one id, in a header. */
export function byHeader(header: string, rest: Delivery): Names {
  const named = (id: string) => ({ ...rest, headers: { ...rest.headers, [header]: id } });
  return {
    first: named('id-1'),
    name: 'id-1',
    copies: { again: named('id-1') },
    others: { 'with equal bytes': named('id-2') },
  };
}

/** Two different things that happened never share a name, and one thing keeps its name over every retry. */
export function testNames(preset: AnyPreset, { first, name, copies, others }: Names): void {
  const source = sourceOf(preset);
  /** Every delivery comes a minute after the one before. */
  const nameOf = (delivery: Delivery, minute: number) =>
    eventsIn(source, delivery, plus(T0, minute * 60_000))[0]?.eventId;

  it('has the name that is stored for it', () => {
    expect(nameOf(first, 0)).toEqual(typeof name === 'string' ? name : expect.stringMatching(name));
  });

  it.each(Object.entries(copies))('keeps its name when it is sent again: %s', (_what, copy) => {
    expect(nameOf(copy, 1)).toBe(nameOf(first, 0));
  });

  it('shares its name with no other', () => {
    const names = [first, ...Object.values(others)].map(nameOf);

    expect(Object.keys(others).length).toBeGreaterThan(0);
    expect(names).not.toContain(undefined);
    expect(new Set(names).size, JSON.stringify(names, null, 1)).toBe(names.length);
  });
}
