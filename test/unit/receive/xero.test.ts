import { expect, it } from 'vitest';
import { defineSources } from '../../../lambda/authoring/define-sources.ts';
import { hmac } from '../../../lambda/oncehook.ts';
import { createReceiver } from '../../support/receiver.ts';

const sources = defineSources({
  xero: {
    provider: hmac({
      header: 'x-xero-signature',
      encoding: 'base64',
      batch: '$.events',
      id: 'body-hash',
      type: [['$.eventCategory', '$.eventType']],
      redelivers: true,
      emptyAnswers: true,
    }),
    on: { 'INVOICE.UPDATE': async () => {} },
  },
});

/** @see https://developer.xero.com/documentation/webhooks/configuring-your-server */
it("passes Xero's endpoint check with an empty 401 for a wrong signature and an empty 200 for a valid one", async () => {
  const receiver = await createReceiver(sources, { xero: ['test-secret-1'] });
  const check = '{"events":[],"firstEventSequence":0,"lastEventSequence":0,"entropy":"S0m3r4Nd0mt3xt"}';
  const update = '{"events":[{"eventCategory":"INVOICE","eventType":"UPDATE","resourceId":"r1"}]}';

  const responses = [
    await receiver.sendSigned('xero', { body: check, secret: 'another-secret' }),
    await receiver.sendSigned('xero', { body: check }),
    await receiver.sendSigned('xero', { body: update }),
  ];

  expect(responses.map(({ statusCode, body }) => [statusCode, body])).toEqual([
    [401, ''],
    [200, ''],
    [200, ''],
  ]);
  expect(responses.map(({ headers }) => headers['x-oncehook-outcome'])).toEqual([
    'unauthenticated',
    'ignored',
    'queued',
  ]);
});
