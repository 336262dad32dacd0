/** Deployed alarms and installed packages name pages of the manual, and cannot be changed afterward. Only add to these lists. */

import { globSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { anchorOf, root, textOf } from '../../support/docs/pages.ts';
import { isOwnerFile } from '../../support/owner-files.ts';

/** The alarms of f4b8760 and 7e2a0ef, whose descriptions name `docs/runbook.md`. */
const FIRST_ALARMS = [
  'NotAcknowledged',
  'ManyRefused',
  'Parked',
  'EventsDlq',
  'EventsDlqAge',
  'EventsQueueAge',
  'Failed',
  'ReceiveErrors',
  'ReceiveThrottles',
  'WorkErrors',
  'WorkThrottles',
  'OutboxStuck',
  'OutboxOldest',
  'DispatchIteratorAge',
  'OutboxDlq',
  'StreamFailures',
  'DeliveriesDlq',
  'Quiet',
  'Missing',
  'ReconcileErrors',
];

const ALARMS = [
  ...FIRST_ALARMS,
  'ReconcileProblems',
  'DatabaseUnavailable',
  'HistoryBacklog',
  'ConsumerFailed',
  'ConsumerErrors',
  'EventsInFlight',
  'ConsumerInFlight',
  'DeliveriesInFlight',
  'HistoryOverdue',
  'WrongSignature',
  'EventsQueueRetention',
  'SignedButRejected',
  'EventWarnings',
  'OutboxQueueRetention',
];

/** Each link in a released alarm, message, template or docstring, and the heading of its subject. */
const RELEASED: Readonly<Record<string, string>> = {
  // f4b8760 and 7e2a0ef
  ...Object.fromEntries(FIRST_ALARMS.map((name) => [`docs/runbook.md#${name.toLowerCase()}`, name])),
  'docs/deliver.md': 'Send outbound webhooks',
  'docs/providers.md': 'Providers',
  'docs/retained-tables.md': 'Delete or recreate a stack',
  'docs/runbook.md': 'Alarm runbook',
  'docs/settings.md': 'Settings',
  'docs/upgrade.md': 'Upgrade',
  // Later releases
  ...Object.fromEntries(ALARMS.map((name) => [`docs/operations/runbook.md#${name.toLowerCase()}`, name])),
  'docs/guides/bundling.md#environment-variables-from-a-secret': 'Environment variables from a secret',
  'docs/guides/debugging.md': 'Debugging',
  'docs/guides/existing-app.md': 'Use Oncehook with an existing application',
  'docs/guides/getting-started.md': 'Install and configure',
  'docs/guides/go-live.md': 'Go live',
  'docs/guides/handlers.md': 'Handlers',
  'docs/guides/handlers.md#refusals': 'Refusals',
  'docs/guides/handlers.md#remote-calls': 'Remote calls',
  'docs/guides/hosts.md': 'Forward through hosts and firewalls',
  'docs/guides/local-emulator.md': 'Local emulator',
  'docs/guides/payments.md': 'Payments',
  'docs/guides/postgres.md': 'PostgreSQL',
  'docs/guides/publish.md': 'Publish to a bus or a queue',
  'docs/guides/testing.md': 'Testing',
  'docs/operations/repair.md': 'A release applied events wrongly',
  'docs/operations/runbook.md': 'Alarm runbook',
  'docs/reference/advice.md#late-name': '`late-name`',
  'docs/reference/advice.md#twinmismatch': '`TwinMismatch`',
  'docs/reference/advice.md#unused-name': '`unused-name`',
  'docs/reference/database-clients.md': 'Database clients and transactions',
  'docs/reference/database-clients.md#knex': 'Knex',
  'docs/reference/database-clients.md#sequelize': 'Sequelize',
  'docs/reference/metrics.md': 'Metrics and log fields',
  'docs/reference/providers.md': 'Providers',
  // 0.12.0 and 0.13.0
  'docs/guides/api-calls.md': 'Call other APIs',
  'docs/guides/api-calls.md#recover-from-a-recorded-error': 'Recover from a recorded error',
  'docs/guides/api-calls.md#refusals': 'Refusals',
  'docs/guides/billing-import.md': 'Import your subscribers',
  'docs/guides/ledger-import.md': 'Import into a credits ledger',
  'docs/guides/ledger-rollback.md': 'Roll back a credits ledger',
  'docs/guides/ledger.md': 'Run a credits ledger',
  'docs/guides/ledger.md#correct-the-accounts-of-an-import': 'Correct the accounts of an import',
  'docs/guides/ledger.md#import-again-after-a-rollback': 'Import again after a rollback',
  'docs/operations/data.md': 'Erase personal data',
  'docs/operations/failed-events.md#an-event-never-arrived': 'An event never arrived',
  'docs/operations/restore-postgres.md': 'Restore PostgreSQL',
  'docs/operations/stop-and-discard.md#send-a-message-again': 'Send a message again',
  'docs/operations/upgrade.md#update-a-ledgers-import': "Update a ledger's import",
  'docs/reference/advice.md#applied-elsewhere': '`applied-elsewhere`',
  'docs/reference/advice.md#suspect-name': '`suspect-name`',
  'docs/reference/advice.md#work-in-step': '`work-in-step`',
  'docs/reference/calls.md#recover-from-a-recorded-error': 'Recover from a recorded error',
  'docs/reference/limits.md': 'Limits, capacity and cost',
  'docs/reference/recovery.md': 'Restore data',
  // 0.15.0
  'docs/guides/ledger-import.md#import-again-after-a-rollback': 'Import again after a rollback',
  'docs/operations/upgrade-notes.md#update-a-ledgers-import': "Update a ledger's import",
  // 0.20.0
  'docs/operations/troubleshooting.md#doctor-reports-body-mismatches': 'Doctor reports body mismatches',
  'docs/reference/providers.md#two-events-with-one-id': 'Two events with one ID',
};

/** The heading at which a reader of `link` arrives, after following a page that has moved. */
function headingAt(link: string): string | undefined {
  const [page = '', anchor] = link.split('#');
  const text = textOf(page);
  if (text.startsWith('Moved to ')) {
    const line = text.split('\n').find((each) => anchor === undefined || each.includes(`<a id="${anchor}">`));
    const target = /\]\((.+)\)/.exec(line ?? '')?.[1];
    return target === undefined ? undefined : headingAt(join(dirname(page), target));
  }
  return text.match(/(?<=^#+ ).+/gm)?.find((heading) => anchor === undefined || anchorOf(heading) === anchor);
}

it.each(Object.entries(RELEASED))('%s leads to "%s"', (link, heading) => {
  expect(headingAt(link)).toBe(heading);
});

it("the changelog's anchor that a recipe of 0.14.0 prints links to its steps", () => {
  const [, link = ''] = /<a id="update-a-ledgers-import">.+\]\((.+)\)/.exec(textOf('CHANGELOG.md')) ?? [];

  expect(headingAt(link)).toBe("Update a ledger's import");
});

it('every page and anchor that the code and the templates name exists', () => {
  const files = globSync('{bin,cli,examples,lambda,lib,packages,scripts}/**/*.{ts,cjs,md}', {
    cwd: root,
    exclude: ['**/node_modules'],
  }).filter((file) => !isOwnerFile(file));
  const links = new Set(
    files.flatMap((file) => textOf(file).match(/(?<!https:\S+)\bdocs\/[\w/-]+\.md(#[\w-]+)?/g) ?? []),
  );

  expect(links).toContain('docs/guides/hosts.md');
  expect([...links].filter((link) => headingAt(link) === undefined)).toEqual([]);
});

it('lists every alarm of the runbook', () => {
  const alarms = textOf('docs/operations/runbook.md').match(/(?<=^## )\w+$/gm);

  expect(alarms?.toSorted()).toEqual(ALARMS.toSorted());
});
