import { beforeAll, describe, expect, it } from 'vitest';
import { runConsole } from '../../support/console/console-process.ts';
import type { DeployTarget } from './deploy-target.ts';
import type { deployedApp } from './deployed-app.ts';
import { openShop } from './operated-shop.ts';

interface Deployed {
  readonly place: DeployTarget;
  readonly app: ReturnType<typeof deployedApp>;
  readonly signingSecret: string;
  /** The folder of the installed package. */
  readonly installed: string;
}

const DECIDED = '--reason test --yes';

/** Runs the commands that change events and messages, each with only the policies that the manual names for it. */
export function describeOperatorCommands(deployed: () => Deployed): void {
  describe('with the least policies for each command', () => {
    let shop: Awaited<ReturnType<typeof openShop>>;
    beforeAll(async () => {
      const { place, app, signingSecret } = deployed();
      shop = await openShop(place, app, signingSecret);
    });

    it("applies one event ID once for each tenant, and rejects another tenant's signature and an unknown name", async () => {
      const { app } = deployed();
      const [acme, zenith] = [`whsec_${'a'.repeat(32)}`, `whsec_${'z'.repeat(32)}`];
      await shop.addStore('acme', 1, acme);
      await shop.addStore('zenith', 2, zenith);
      const send = `npx oncehook send stores invoice.paid --id t1 --times 2 --url ${app.output('WebhookUrlStores')}`;

      expect(await app.succeed(`${send} --tenant acme --secret-stdin`, acme)).toContain('1 processed, 1 duplicate');
      expect(await shop.postToStore('/zenith', zenith, 't1')).toMatch(/^200 .*"processed"/);
      expect(await shop.postToStore('/zenith', acme, 't2')).toMatch(/^401 .*"unauthenticated"/);
      expect(await shop.postToStore('/nobody', acme, 't2')).toMatch(/^401 .*"unauthenticated"/);
      expect(await shop.postToStore('', acme, 't2')).toMatch(/^404 /);

      await shop.expectStatus('processed', 'stores/1#t1', 'stores/2#t1');
      await shop.expectCommits('paid', { '1:t1': 1, '2:t1': 1, '1:t2': 0, '2:t2': 0 });
    });

    it("applies a tenant's event at /github/acme", async () => {
      const { app } = deployed();
      const secret = `whsec_${'a'.repeat(32)}`;
      await shop.addStore('acme', 1, secret);
      const url = `${app.output('OncehookApiUrl')}/github/acme`;

      await app.succeed(`npx oncehook send github/acme push --id g1 --url ${url} --secret-stdin`, secret);

      await shop.expectStatus('processed', 'github/1#g1');
      await shop.expectCommits('paid', { '1:g1': 1 });
    });

    it('repairs each event once when the command is killed before and after a send, and repeated', async () => {
      await shop.deliver('order.paid', 'a1', 'a2', 'a3', 'a4');
      const { release } = JSON.parse(/^\{.*/m.exec(await shop.cli('events show shop a4 --json'))?.[0] ?? '');
      // Repairs are queued concurrently. At this pace, the first is sent before the second starts.
      const selection = `--source shop --release ${release} --accept-warnings`;
      const repair = `events repair fix ${selection} --rate 1 --limit 2 --yes`;

      await shop.kill(repair, 'before');
      await shop.expectCommits('fixed', { a1: 1, a2: 0, a3: 0, a4: 0 });
      await shop.kill(repair, 'after');
      await shop.expectCommits('fixed', { a1: 1, a2: 1, a3: 1, a4: 0 });

      expect(await shop.cliWithPayloads(repair)).toMatch(/3 done, 1 unfinished.*History begins at/s);
      await shop.expectCommits('fixed', { a1: 1, a2: 1, a3: 1, a4: 1 });
    });

    it('plans a repair for an operator who may read its table, and names the permissions for one who may not', async () => {
      await shop.deliver('order.paid', 'p1', 'p2');
      const dryRun = 'events repair fix p1 p2 --dry-run';

      const denied = await deployed().app.run(`npx oncehook ${dryRun} --stack Webhooks`);
      const planned = await shop.cliWithTable(dryRun);

      expect(denied.status).toBe(1);
      expect(denied.errors).toMatch(/Access denied: dynamodb:DescribeTable on .*DescribeTable, GetItem and Query/);
      expect(planned).toContain('Update accounts (accountId = "p1"), by 1 event\n  fixed: none → 1\n');
      expect(planned).toContain('Total change of accounts.fixed: +2');
      await shop.expectCommits('fixed', { p1: 0, p2: 0 });
    });

    it('stops, undoes and resumes a repair, and runs a discarded one after it is cleared', async () => {
      const [b1, b2] = ['repair:fix:shop#b1', 'repair:fix:shop#b2'] as const;
      await shop.deliver('order.paid', 'b1', 'b2', 'b3');
      await shop.cliWithPayloads('events repair fix b3 --accept-warnings --yes');
      await shop.expectCommits('fixed', { b3: 1 });
      await shop.beginOutage('fixed');
      await shop.cliWithPayloads('events repair fix b1 b2 --accept-warnings --yes');
      await shop.expectStatus('failed', b1, b2);

      await shop.cli('events repair fix --stop');
      await shop.endOutage('fixed');
      await shop.cli('events retry --source shop --yes');
      await shop.expectStatus('parked', b1, b2);
      expect(await shop.cli('doctor --no-probes')).toContain('2 repairs parked as stopped');

      await shop.cliWithPayloads('events repair undo --source repair:fix:shop --accept-warnings --yes');
      await shop.expectCommits('undone', { b1: 0, b2: 0, b3: 1 });

      await shop.cli(`dlq discard --tag cus_b1 ${DECIDED}`);
      await shop.cli('events repair fix --resume --yes');
      await shop.cli('dlq redrive --source repair:fix:shop --because stopped --yes');
      await shop.expectCommits('fixed', { b1: 0, b2: 1 });

      await shop.cli(`inbox clear repair:fix:shop b1 ${DECIDED}`);
      await shop.cliWithPayloads('events repair fix b1 --accept-warnings --yes');
      await shop.expectCommits('fixed', { b1: 1, b2: 1, b3: 1 });

      await deployed().app.putMetric('Processed', 'repair:fix:shop', 7);
      expect(await shop.cli('stats')).toMatch(/^repair:fix:shop +0 +7 /m);
    });

    it('replays each event once when the command is killed and repeated', async () => {
      const from = new Date().toISOString();
      await shop.deliver('order.paid', 'c1', 'c2');
      const replay = `events replay --applied-after ${from} --applied-before ${new Date().toISOString()} ${DECIDED}`;

      await shop.kill(replay, 'before');
      await shop.cliWithPayloads(replay);

      await shop.expectCommits('paid', { c1: 2, c2: 2 });
    });

    it("runs a topic's messages under its serialize key, and frees the key", async () => {
      await shop.deliver('order.changed', 's1');

      await shop.expectCommits('copied', { s1: 3 });
      expect(Object.keys((await shop.readLock('lock:outbox:#crm:s1')) ?? {}).sort()).toEqual([
        'epoch',
        'resource',
        'v',
      ]);
    });

    it('applies a message that the consumer has emitted', async () => {
      await shop.deliver('order.packed', 'packed1');

      await shop.expectCommits('mailed', { packed1: 1 });
      await shop.expectStatus('processed', 'outbox:#shop#packed1#1', 'outbox:#shop#packed1#1.769d28-1');
    });

    it('has the consumer park a held message, and apply it after a redrive', async () => {
      await shop.beginOutage('mailed', 3);
      await shop.deliver('order.shipped', 'd1');
      await shop.expectStatus('failed', 'outbox:#shop#d1#1');

      await shop.repeat(`events park --messages --tag cus_d1 ${DECIDED}`);
      await shop.expectStatus('parked', 'outbox:#shop#d1#1');
      await shop.endOutage('mailed');
      await shop.cli('dlq redrive --queue outbox --tag cus_d1 --because operator --yes');

      await shop.expectCommits('mailed', { d1: 1 });
    });

    it('retries, parks and discards a waiting message, and erases its event', async () => {
      await shop.beginOutage('mailed');
      await shop.deliver('order.shipped', 'e1');
      await shop.expectStatus('failed', 'outbox:#shop#e1#1');

      expect(await shop.cli('events retry --messages --all --yes')).toContain('1 message queued');
      await shop.repeat(`events park --messages e1 ${DECIDED}`);
      await shop.repeat(`dlq discard --queue outbox --tag cus_e1 ${DECIDED}`);
      expect(await shop.cli('events list --message-status discarded')).toContain('shop e1');

      expect(await shop.cliWithPayloads('events list --source shop --payload-value E1')).toContain('shop e1');
      expect(JSON.stringify(await shop.readRow('shop#e1'))).toContain('Harbour Road');
      await shop.cliWithPayloads(`events erase --tag cus_e1 ${DECIDED}`);
      expect(JSON.stringify(await shop.readRow('shop#e1'))).not.toContain('Harbour Road');
    });

    it('discards a waiting message and erases its event with one command', async () => {
      await shop.beginOutage('mailed');
      await shop.deliver('order.shipped', 'buyer');
      await shop.expectStatus('failed', 'outbox:#shop#buyer#1');

      const said = await shop.cliWithPayloads(`events erase --payload-value cus_buyer --complete ${DECIDED}`);

      expect(said).toContain('1 event erased. 1 outbox message discarded.');
      expect(JSON.stringify(await shop.readRow('shop#buyer'))).not.toContain('Harbour Road');
    });

    it('parks events, and redrives and discards them through the console', async () => {
      await shop.beginOutage('paid');
      await shop.deliver('order.paid', 'f1', 'f2');
      await shop.expectStatus('failed', 'shop#f1', 'shop#f2');
      await shop.cliWithPayloads(`events park --source shop ${DECIDED}`);
      await shop.endOutage('paid');
      const { url } = await runConsole(['--stack', 'Webhooks', '--allow-writes'], shop.operator, deployed().installed);
      async function post(path: string, body: object): Promise<unknown> {
        const headers = { origin: new URL(url).origin };
        return (await fetch(new URL(path, url), { method: 'POST', headers, body: JSON.stringify(body) })).json();
      }

      expect(await post('api/discard', { keys: ['shop#f1'], by: 'ada', reason: 'test' })).toMatchObject([{ ok: true }]);
      expect(await post('api/redrive', { keys: ['shop#f2'] })).toMatchObject([{ ok: true }]);

      await shop.expectCommits('paid', { f1: 0, f2: 1 });
      expect(JSON.stringify((await shop.readRow('shop#f1'))?.['operatorPark'])).toContain('discard');
    });

    it('commits nothing more after those commands', () => shop.expectNoLaterCommits());
  });
}
