import { describe, expect, it } from 'vitest';
import { describeEntry } from '../../../lambda/authoring/describe-entry.ts';
import { defineSources, onceConsumer, stripe } from '../../../lambda/oncehook.ts';

const publish = (targets: string | string[]) =>
  Object.assign(async () => {}, { oncehookPublishing: { targets: [targets].flat() } });

describe('the description of an entry', () => {
  it('lists the targets of each source and of the consumer once', () => {
    const sources = defineSources({
      a: { provider: stripe(), on: { '*': publish('orders'), x: { handle: publish(['orders', 'audit']) } } },
      b: { provider: stripe(), on: { '*': async () => {} } },
    });
    const consumer = onceConsumer({ paid: publish('ledger'), sent: async () => {} });

    expect(describeEntry({ sources, consumer })).toMatchObject({
      sources: [{ publishesTo: ['orders', 'audit'] }, { publishesTo: undefined }],
      consumerPublishesTo: ['ledger'],
    });
    expect(describeEntry({ sources, consumer: onceConsumer(publish('all')) })).toMatchObject({
      consumerPublishesTo: ['all'],
    });
  });
});
