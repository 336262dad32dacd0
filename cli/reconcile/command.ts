import type { Command } from 'commander';
import type { Source } from '../../lambda/authoring/define-sources.ts';
import { type DurationMs, seconds } from '../../lambda/core/time.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import type { Endpoint, ProviderApi } from '../../lambda/providers/engine/provider-api.ts';
import { chooseApi, knownApis, longestReach } from '../../lambda/reconcile/choose-api.ts';
import { periodUntil } from '../../lambda/reconcile/period.ts';
import { openProvider } from '../../lambda/reconcile/provider-client.ts';
import { type Reconciled, reconcile } from '../../lambda/reconcile/reconcile.ts';
import { type Context, EXIT, type ExitCode } from '../context.ts';
import { visibleWindow } from '../doctor/checks.ts';
import { knownSource } from '../known-source.ts';
import { lastOption, openPlace, type PlaceOptions, withPlaceOptions } from '../options.ts';
import { printable } from '../printable.ts';
import { openOtherPlaces } from './other-places.ts';
import { readApiKey } from './read-api-key.ts';
import { reconciledAsJson, reconciledAsText } from './report.ts';
import { isOwed, resend } from './resend.ts';

interface ReconcileOptions extends PlaceOptions {
  readonly last: DurationMs;
  readonly endpoint?: string;
  readonly apiUrl?: string;
  readonly resend?: true;
  readonly yes?: true;
}

export function addReconcileCommand(program: Command, context: Context, end: (code: ExitCode) => void): void {
  withPlaceOptions(program.command('reconcile'), 'one JSON object a line: what is not applied, then the sum')
    .summary('whether all that a provider sent was applied')
    .description(
      'Asks the provider of a source what it sent, and looks for each event in the inbox, the events queue and its DLQ.',
    )
    .argument('<source>', 'a source whose provider can be asked')
    .addOption(lastOption(longestReach))
    .option(
      '--endpoint <id>',
      'the endpoint as its provider calls it (default: reconcileEndpoint of the source, or, except at GitHub, the one with its URL)',
    )
    .option(
      '--api-url <url>',
      "where the API of the provider is, such as that of a GitHub Enterprise Server (default: reconcileApiUrl of the source, or the provider's own)",
    )
    .option('--resend', 'have the provider send again what never arrived')
    .option('--yes', 'do not ask before that')
    .addHelpText('after', HELP)
    .action(async (source: string, options: ReconcileOptions) => end(await runReconcile(source, options, context)));
}

const HELP = `
The API key is never an argument: it is taken from ONCEHOOK_API_KEY or standard input, or asked for. It needs
${knownApis.map(({ title, rights }) => `  ${title.padEnd(8)}${rights}`).join('\n')}

Without --resend nothing is changed, here or there. With it, each event is asked for once. A run that was broken off
goes on when it is started again.

Exit codes:
  0  every event was applied, or rightly not: superseded, or without a handler
  1  refused, or the provider did not answer: nothing can be told
  2  some event is not applied

Examples:
  npx oncehook reconcile stripe --stack Webhooks
  npx oncehook reconcile stripe --last 7d --resend --stack Webhooks
  npx oncehook reconcile github --endpoint repos/octo/shop/hooks/42 --stack Webhooks --json`;

/** What it needs of where the command line runs. */
export type ReconcileContext = Pick<
  Context,
  | 'terminal'
  | 'clock'
  | 'get'
  | 'post'
  | 'loadSources'
  | 'readLocalState'
  | 'openDeployment'
  | 'apiKey'
  | 'openResendLog'
  | 'untilInterrupted'
>;

export async function runReconcile(
  sourceName: string,
  options: ReconcileOptions,
  context: ReconcileContext,
): Promise<ExitCode> {
  const { terminal, clock } = context;
  const source = knownSource(await context.loadSources(), sourceName);
  const { api, url, findEndpoint } = chooseApi(source, options.last, options);
  const deployment = await openPlace(options, context);
  const client = await openProvider(context, { api, url, key: await readApiKey(api, context) });
  const ownUrl = `${deployment.webhooksUrl}/${source.name}`;
  const endpoint = await findEndpoint(client, ownUrl, ({ id, url: itsUrl }) => `${id} for ${itsUrl}`);

  const inbox = await deployment.inbox();
  const window = await visibleWindow(deployment, terminal, 'an event too old to have a row counts as missing');
  const places = await openOtherPlaces(deployment, source, window, context);
  const span = periodUntil(clock.now(), options.last, ON_ITS_WAY);
  const onProgress = (sent: number): void => {
    if (sent % PROGRESS_EVERY === 0) terminal.note(`${sent} looked at`);
  };
  const reconciled = await context.untilInterrupted((interruption) =>
    reconcile({ source, api, endpoint, client, inbox, places, clock, interruption, onProgress }, span),
  );
  if (reconciled === undefined) throw new UserError('interrupted, so nothing can be told');

  const subject = { source: source.name, period: span, sender: `${api.title} for ${endpoint.id}` };
  const report = options.json === true ? reconciledAsJson : reconciledAsText;
  for (const line of report(subject, reconciled)) terminal.print(line);
  for (const note of notesOf(source, api, endpoint)) terminal.note(printable(`note: ${note}`));

  const owed = reconciled.unapplied.filter(isOwed);
  if (owed.length > 0 && options.resend === true) {
    await resend({ source, api, endpoint, client, deployment }, owed, options.yes === true, context);
  } else if (owed.length > 0) {
    terminal.note(`to have ${api.title} send ${owed.length === 1 ? 'it' : `these ${owed.length}`} again, add --resend`);
  }
  return isSettled(reconciled) ? EXIT.done : EXIT.unexpected;
}

const PROGRESS_EVERY = 1000;

/** What was sent a moment ago may still be on its way. */
const ON_ITS_WAY = seconds(60);

/** Whether nobody has to do anything about any event. */
const isSettled = ({ sent, counts }: Reconciled): boolean =>
  sent === (['applied', 'superseded', 'ignored'] as const).reduce((sum, fate) => sum + (counts.get(fate) ?? 0), 0);

/** What is not in the numbers. */
function notesOf({ rules }: Source, { title, blindSpot }: ProviderApi, { isOff, types = ['*'] }: Endpoint) {
  const never = types.includes('*') ? [] : [...rules.keys()].filter((type) => !types.includes(type));
  return [
    blindSpot,
    ...(isOff === true ? [`${title} has switched the endpoint off, and sends nothing to it until you enable it`] : []),
    ...(never.length === 0
      ? []
      : [`these have a handler, and the endpoint is not subscribed to them: ${never.join(', ')}`]),
  ];
}
