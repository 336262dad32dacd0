import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { blocksOf } from '../unit/docs/pages.ts';
import type { deployedApp } from './deployed-app.ts';

type App = ReturnType<typeof deployedApp>;

const TARGETS = `
import { CfnOutput } from 'aws-cdk-lib';
import { EventBus, Rule } from 'aws-cdk-lib/aws-events';
import { SqsQueue } from 'aws-cdk-lib/aws-events-targets';
import { Queue } from 'aws-cdk-lib/aws-sqs';

const orders = new EventBus(stack, 'Orders');
const routed = new Queue(stack, 'Routed');
const ledger = new Queue(stack, 'Ledger', { fifo: true });
const eventPattern = { source: ['stripe'], detailType: ['invoice.finalized'] };
new Rule(stack, 'Rule', { eventBus: orders, eventPattern, targets: [new SqsQueue(routed)] });
new CfnOutput(stack, 'Readers', { value: routed.queueUrl + ' ' + ledger.queueUrl });
`;

/** Makes a new project publish `invoice.finalized` to a bus with a rule, and to a FIFO queue. */
export function addPublishing(project: string): void {
  const edit = (file: string, change: (text: string) => string): void =>
    writeFileSync(join(project, file), change(readFileSync(join(project, file), 'utf8')));
  edit('bin/app.ts', (text) => text.replace(/new Oncehook\(.*\{/, `${TARGETS}$& targets: { orders, ledger },`));
  edit('lambda/webhooks.ts', (text) =>
    text.replace('import {', '$& publish,').replace('on: {', "$& 'invoice.finalized': publish(['orders', 'ledger']),"),
  );
}

interface Published {
  /** The event ID of each acknowledged delivery. */
  readonly sent: readonly string[];
  /** The bus events that the rule delivered. */
  readonly routed: readonly { readonly resources: readonly string[]; readonly detail: { readonly id: string } }[];
  /** The FIFO queue's messages, as Lambda passes them. */
  readonly direct: readonly {
    readonly body: string;
    readonly messageAttributes: { readonly id: { readonly stringValue: string } };
  }[];
}

/** Delivers 100 invoices of one cent three times each, and empties both queues. */
export const publishEvents = async (app: App, signingSecret: string): Promise<Published> =>
  JSON.parse(
    await app.python('publish-events.py', `${app.output('WebhookUrlStripe')} ${app.output('Readers')}`, signingSecret),
  );

/** Passes what was published to the manual's reader. Returns its error and the sum of the balances after each stage. */
export async function runReader(app: App, published: Published): Promise<unknown> {
  const { code } = blocksOf('docs/guides/publish.md').find(({ language }) => language === 'python') ?? {};
  // The project has its own handler for `invoice.paid`, so it published the invoices under another type.
  const input = JSON.stringify({ ...published, code }).replaceAll('invoice.finalized', 'invoice.paid');
  return JSON.parse(await app.python('run-reader.py', '', input));
}
