import { expect, it } from 'vitest';
import { samplesOf } from '../../../../cli/send/samples-of.ts';
import { type EpochMs, hours, plus, toIso } from '../../../../lambda/core/time.ts';
import * as oncehook from '../../../../lambda/oncehook.ts';
import { T0 } from '../../../support/manual-clock.ts';

it.each([
  ['stripe', 'invoice.paid', 'data.object.id'],
  ['stripe', 'charge.succeeded', 'data.object.id'],
  ['stripe', 'payment_intent.succeeded', 'data.object.id'],
  ['stripe', 'checkout.session.completed', 'data.object.id'],
  ['stripe', 'v1.invoice.paid', 'related_object.id'],
  ['gocardless', 'payments.confirmed', 'events.0.links.payment'],
  ['paddle', 'transaction.completed', 'data.id'],
  ['polar', 'order.paid', 'data.id'],
  ['revenueCat', 'RENEWAL', 'event.transaction_id'],
  ['shopify', 'orders/paid', 'id'],
  ['square', 'payment.created', 'data.object.payment.id'],
  ['standardWebhooks', 'slip.credited', 'data.slip'],
] as const)("the %s sample of %s derives %s from the event's ID alone", async (name, type, path) => {
  const preset = { ...oncehook }[name]();
  const build = (await samplesOf(preset)).types[type];
  const objectId = (id: string, now: EpochMs) =>
    path
      .split('.')
      .reduce((value: unknown, key) => Object(value)[key], build?.({ id, type, now, iso: toIso(now) }, preset));

  const atOnce = Array.from({ length: 10 }, (_, n) => objectId(`evt_${n}`, T0));

  expect(new Set(atOnce).size).toBe(10);
  expect(objectId('evt_0', plus(T0, hours(1)))).toBe(atOnce[0]);
});
