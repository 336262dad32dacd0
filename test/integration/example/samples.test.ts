import { describe, expect, it } from 'vitest';
import { samplesOf } from '../../../cli/send/samples-of.ts';
import type { WebhookEvent } from '../../../lambda/core/handler/handler.ts';
import { toIso } from '../../../lambda/core/time.ts';
import { countCommits, type Push } from '../../../lambda/handlers/count-commits.ts';
import { creditInvoice, type InvoicePaid } from '../../../lambda/handlers/credit-invoice.ts';
import { creditSlip, type SlipCredited } from '../../../lambda/handlers/credit-slip.ts';
import { type AccountUpdated, setPlan } from '../../../lambda/handlers/set-plan.ts';
import { attempt } from '../../../lambda/testing.ts';
import { sources } from '../../../lambda/webhooks.ts';
import { T0 } from '../../support/manual-clock.ts';

/** Builds a sample event's body as a handler would receive it. */
async function sample<Body>(source: string, type: string): Promise<{ readonly body: Body }> {
  const provider = sources.get(source)?.provider;
  if (provider === undefined) throw new Error(`no source ${source}`);
  const build = (await samplesOf(provider)).types[type];
  return { body: JSON.parse(JSON.stringify(build?.({ id: 'id-1', type, now: T0, iso: toIso(T0) }, provider))) };
}

describe('the sample events for the example application', () => {
  it('make the invoice handler credit 4900 minor units', async () => {
    const { messages } = await attempt(creditInvoice, await sample<InvoicePaid>('stripe', 'invoice.paid'));

    expect(messages[0]?.payload).toEqual({ account: 'cus_sample_lighthouse', amount: 4900, currency: 'eur' });
  });

  it('make the push handler count two commits', async () => {
    const { messages } = await attempt(countCommits, await sample<Push>('github', 'push'));

    expect(messages[0]?.payload).toEqual({ account: 'repo:harbour-tools/tide-table', amount: 2 });
  });

  it('make the slip.credited handler credit an account', async () => {
    const { messages } = await attempt(creditSlip, await sample<SlipCredited>('bazaar', 'slip.credited'));

    expect(messages[0]?.payload).toEqual({ account: 'stall-17', amount: 1250 });
  });

  it('make the plan handler change a plan, with the current time as the sequence', async () => {
    const { outcome } = await attempt(setPlan, await sample<AccountUpdated>('bazaar', 'account.updated'));

    const { body } = await sample<WebhookEvent<AccountUpdated>['body']>('bazaar', 'account.updated');
    expect(outcome).toBe('committed');
    expect(body.data.sequence).toBe(T0);
  });

  it.each([...sources.values()])('cover every handled event type of $name', async (source) => {
    const { types } = await samplesOf(source.provider);

    expect(Object.keys(types)).toEqual(expect.arrayContaining([...source.rules.keys()]));
  });
});
