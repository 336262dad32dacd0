/**
 * `npm start`: local AWS for people. Arguments, what is printed, and the ways it ends.
 */
import { resolve } from 'node:path';
import { Command, InvalidArgumentError, Option } from 'commander';
import { UserError } from '../../lambda/core/user-error.ts';
import type { Notice } from './follow-changes.ts';
import { formatLogEntry, paintPlain, paintTerminal } from './functions/print-log.ts';
import type { LocalAws } from './local-aws.ts';
import { readSecretValues } from './secrets/read-secret-values.ts';
import { startLocalAws } from './start-local-aws.ts';
import { removeStateFile, STATE_FILE } from './state-file.ts';
import { attributeType, type TableKeys } from './template/table-specs.ts';

const paint = process.stdout.isTTY ? paintTerminal : paintPlain;

/** As who reads the help has called it. */
const COMMAND = process.env['npm_lifecycle_event'] === 'start' ? 'npm start --' : 'npx oncehook start';

const EXAMPLES = [
  ['--port 0', 'a free port, and everything in memory'],
  ['--data .oncehook/data', 'what was applied is remembered'],
  ['--receiver Shop/Webhooks', 'one of several in the app'],
];

const program = new Command(COMMAND)
  .description('Runs the stack on this machine, from its own template.')
  .option('--port <n>', 'port of the webhook URLs; 0 picks a free one', parsePort, 3000)
  .option('--data <dir>', 'keep tables and secrets here between runs (default: in memory)')
  .addOption(
    new Option('--dynamodb <url>', 'another DynamoDB, such as a DynamoDB Local that runs already').env(
      'ONCEHOOK_DYNAMODB',
    ),
  )
  .option('--receiver <path>', 'which one, in an app with several: the path of its construct, such as Shop/Webhooks')
  .option('--table <key=keys>', 'keys of a table that is made elsewhere: orders=customerId,placedAt:N', parseTable)
  .option('--secrets <file>', 'JSON with the values of secrets that are made elsewhere, by their keys')
  .option('-c, --context <key=value>', 'context for the app, as for cdk; may be repeated', parseContext)
  .option('--no-console', 'no console page')
  .addHelpText(
    'after',
    `
Examples:
${EXAMPLES.map(([options, meaning]) => `  ${`${COMMAND} ${options}`.padEnd(52)}  ${meaning}`).join('\n')}

While it runs, another terminal can use:
  npx oncehook send stripe invoice.paid --times 2`,
  );

interface Options {
  readonly port: number;
  readonly data?: string;
  readonly dynamodb?: string;
  readonly receiver?: string;
  readonly table?: Readonly<Record<string, TableKeys>>;
  readonly secrets?: string;
  readonly context?: Readonly<Record<string, string>>;
  readonly console: boolean;
}

async function main(options: Options): Promise<void> {
  let aws: LocalAws | undefined;
  let stopping = false;

  const stop = (status: number): void => {
    // A second signal does not wait; the guardian ends whatever is left.
    if (stopping) process.exit(1);
    stopping = true;
    if (aws === undefined) {
      // Still starting: the guardian ends what there is so far.
      removeStateFile(STATE_FILE);
      process.exit(status);
    }
    say('stopping');
    aws.stop().then(
      () => process.exit(status),
      (error: unknown) => fail(error),
    );
  };
  process.on('SIGINT', () => stop(0));
  process.on('SIGTERM', () => stop(0));
  process.on('SIGHUP', () => stop(0));

  try {
    aws = await startLocalAws({
      port: options.port,
      watch: true,
      console: options.console,
      onNotice: printNotice,
      ...(options.receiver !== undefined && { receiver: options.receiver }),
      ...(options.table !== undefined && { tables: options.table }),
      ...(options.secrets !== undefined && { secrets: readSecretValues(options.secrets) }),
      ...(options.context !== undefined && { context: options.context }),
      ...(options.data !== undefined && { dataDirectory: resolve(options.data) }),
      ...(options.dynamodb !== undefined && { dynamodbEndpoint: options.dynamodb }),
    });
  } catch (error) {
    fail(error);
  }
  printReady(aws);
  aws.logs.subscribe((entry) => {
    const line = formatLogEntry(entry, paint);
    if (line !== undefined) say(line);
  });
}

function printReady(aws: LocalAws): void {
  console.log('\nOncehook is ready.\n');
  for (const { name } of aws.sources) console.log(`  ${name.padEnd(12)}  ${aws.webhookUrl(name)}`);
  if (aws.consoleUrl !== undefined) console.log(`\n  console       ${aws.consoleUrl}`);
  const [source] = aws.sources;
  if (source !== undefined) {
    console.log('\nIn another terminal, send one event twice and see it applied once:\n');
    console.log(`  npx oncehook send ${source.name} ${source.types[0]} --times 2\n`);
  }
  console.log('Ctrl-C ends it.\n');
}

function printNotice({ kind, text }: Notice): void {
  switch (kind) {
    case 'progress':
      say(`${text} …`);
      break;
    case 'warning':
      say(paint('yellow', text));
      break;
    case 'reloaded':
      say(text);
      break;
    case 'failure':
      say(paint('red', text));
      break;
  }
}

const say = (text: string): void => console.log(`${paint('gray', new Date().toTimeString().slice(0, 8))}  ${text}`);

/** A problem says what to do; anything else is a mistake of ours, and its stack helps to find it. */
function fail(error: unknown): never {
  console.error(
    paint(
      'red',
      error instanceof UserError
        ? `oncehook: ${error.message}`
        : String((error instanceof Error && error.stack) || error),
    ),
  );
  process.exit(1);
}

function parsePort(text: string): number {
  const port = Number(text);
  if (text === '' || !Number.isInteger(port) || port < 0 || port > 65_535)
    throw new InvalidArgumentError('a port is 0 to 65535');
  return port;
}

const KEY = '([^,:=]+)(?::([SNB]))?';
const TABLE = new RegExp(`^([^=]+)=${KEY}(?:,${KEY})?$`);

function parseTable(
  text: string,
  before: Readonly<Record<string, TableKeys>> = {},
): Readonly<Record<string, TableKeys>> {
  const [, table, partition, partitionType, sort, sortType] = TABLE.exec(text) ?? [];
  if (table === undefined || partition === undefined) {
    throw new InvalidArgumentError('write it as orders=customerId,placedAt:N, with :N for a number and :B for bytes');
  }
  const keyOf = (name: string, type = 'S') => ({ name, type: attributeType(type) });
  return {
    ...before,
    [table]: {
      partition: keyOf(partition, partitionType),
      sort: sort === undefined ? undefined : keyOf(sort, sortType),
    },
  };
}

function parseContext(text: string, before: Readonly<Record<string, string>> = {}): Readonly<Record<string, string>> {
  const [key = '', ...value] = text.split('=');
  if (key === '' || value.length === 0) throw new InvalidArgumentError('write it as key=value');
  return { ...before, [key]: value.join('=') };
}

await main(program.parse().opts());
