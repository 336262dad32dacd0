import { anchorOf, anchorsOf, sectionOf, textOf } from '../docs/pages.ts';

/** The main guide comes last, because it keeps the headings of some sections that it only links to. */
const LEDGER_GUIDES = [
  'docs/guides/ledger-import.md',
  'docs/guides/ledger-rollback-setup.md',
  'docs/reference/ledger-recovery.md',
  'docs/guides/ledger.md',
];

const guideWith = (heading: string): string =>
  LEDGER_GUIDES.find((page) => anchorsOf(page).includes(anchorOf(heading))) ?? 'docs/guides/ledger.md';

/** The code blocks of a section, without the indentation of a list. By default, the section is in a ledger guide. */
export const samplesOf = (heading: string, page = guideWith(heading)): string[] =>
  [...sectionOf(page, heading).matchAll(/^( *)```\w+\n(.+?)\n *```/gms)].map(([, indent = '', code = '']) =>
    code.replaceAll(new RegExp(`^${indent}`, 'gm'), ''),
  );

/** Edits the text of `lambda/webhooks.ts` as "Correct wrong credits" says. */
export function addRepair(template: string, webhooks: string): string {
  const [sample = ''] = samplesOf('Correct wrong credits');
  const repair = template === 'stripe-postgres' ? sample.replace(/^const repairs.*\n\/\/.*?: /m, '') : sample;
  return webhooks
    .replace('export const sources', (found) => `${repair}\n${found}`)
    .replace(' on: {', ' repairs, on: {');
}

/** The files that the ledger guide has the reader of this template save, by their paths. */
export function guideFiles(template: string): Record<string, string> {
  const isSql = template === 'stripe-postgres';
  const shared = ["Add Stripe's facts", 'Run the import', 'Correct the accounts of an import'];
  const files = [
    ...shared.map((heading) => samplesOf(heading)[0]),
    ...['Connect a script', 'Export the ledger'].map((heading) => samplesOf(heading)[isSql ? 1 : 0]),
    // Only `stripe-postgres` installs the types of `pg`, which the other system's code imports.
    samplesOf(isSql ? 'Load the export' : 'Import again after a rollback')[1],
  ];
  return {
    ...Object.fromEntries(files.map((code = '') => [code.slice('// '.length, code.indexOf('\n')), code])),
    ...(isSql && { 'lambda/apply-copied.ts': textOf('docs/guides/recipes/apply-copied.ts') }),
    'bin/sell.ts': `import type Stripe from 'stripe';\ndeclare const stripe: Stripe;\n${samplesOf('Sell a pack')[0]}`,
  };
}

/** The files in which the payments guide grants credits for invoices, after its edits. */
export function invoiceFiles(template: string, read: (file: string) => string): Record<string, string> {
  const isSql = template === 'stripe-postgres';
  const [copyFacts = '', handlers = ''] = samplesOf('Subscriptions', 'docs/guides/payments.md');
  const wrap = isSql ? 'db.handler' : '';
  const rules = `'invoice.paid': ${wrap}(onInvoice), 'invoice_payment.paid': ${wrap}(onInvoicePayment),`;
  return {
    'lambda/invoices.ts': handlers,
    'lambda/payment.ts': read('lambda/payment.ts').replace('interface Payment {', '$& invoiceId?: string;'),
    'lambda/ledger.ts': read('lambda/ledger.ts')
      .replace('addFact(payment);', `$& ${isSql ? copyFacts.replace('(work', '({ tx }') : copyFacts}`)
      .replace('{ tx }: LedgerWork', "{ tx }: Pick<LedgerWork, 'tx'>"),
    'lambda/webhooks.ts': read('lambda/webhooks.ts')
      .replace("'./handlers.ts';", "$& import { onInvoice, onInvoicePayment } from './invoices.ts';")
      .replace(' on: {', `$& ${rules}`),
  };
}
