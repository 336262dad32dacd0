import type { Command } from 'commander';
import type { Sources } from '../../lambda/authoring/define-sources.ts';
import { sourceOfApiKeyName } from '../../lambda/core/api-key-name.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import type { SigningSecretStore } from '../aws/secrets-manager.ts';
import { type Context, EXIT, type ExitCode } from '../context.ts';
import { findSecretOwner, knownSecretOwner, type SecretOwner } from '../known-source.ts';
import { openPlace, type PlaceOptions, withPlaceOptions } from '../options.ts';
import { addSecret, dropSecret, readSecrets, type SecretChange, setSecret, withoutSecret } from './change-secrets.ts';
import { formatMasked, maskSecrets } from './masked-secret.ts';
import { readSecret } from './new-secret.ts';

export function addSecretCommand(program: Command, context: Context, end: (code: ExitCode) => void): void {
  const secret = program
    .command('secret')
    .summary('the signing secrets of the sources')
    .description(
      'Keeps the signing secrets of the sources: the current one and, while a provider rotates, the one before.\n' +
        'A secret is read from standard input, or asked for without showing it; never from an argument.',
    )
    .addHelpText('after', HELP);

  const verb = <Options>(name: string, summary: string, act: Act<Options>) =>
    withPlaceOptions(secret.command(name), 'one JSON object')
      .summary(summary)
      .description(`${summary.charAt(0).toUpperCase()}${summary.slice(1)}.`)
      .argument(
        '<source>',
        'a source; deliver:<target> for messages to a target; reconcile:<source> for the API key of its provider',
      )
      // Looked at below: commander would repeat them, and one of them may be a secret.
      .allowExcessArguments()
      .addHelpText('after', EXIT_CODES)
      .action(async (source: string, options: PlaceOptions & Options, { args }: Command) => {
        if (args.length > 1) throw new UserError(NEVER_AN_ARGUMENT);
        const sources = await context.loadSources();
        const deployment = await openPlace(options, context);
        const isApiKey = sourceOfApiKeyName(source) !== undefined;
        const store = await (isApiKey ? deployment.apiKeys() : deployment.secrets());
        const secrets = await act({ store, sources, source }, options);
        report(source, secrets, findSecretOwner(sources, source), options, context);
        end(EXIT.done);
      });
  const { terminal } = context;
  const readNew = (owner: SecretOwner) => readSecret(terminal, `secret of ${owner.name}`);
  const changed = ({ secrets, warning }: SecretChange): readonly string[] => {
    if (warning !== undefined) terminal.note(`note: ${warning}`);
    return secrets;
  };

  verb<{ readonly replaceBroken?: true }>(
    'set',
    'make a secret from standard input the only one',
    async ({ store, sources, source }, { replaceBroken }) => {
      const owner = knownSecretOwner(sources, source);
      return changed(await setSecret(store, owner, await readNew(owner), replaceBroken === true));
    },
  ).option('--replace-broken', 'start anew when what is stored for all sources cannot be read');

  verb(
    'add',
    'put a new current secret from standard input before the existing one',
    async ({ store, sources, source }) => {
      const owner = knownSecretOwner(sources, source);
      return changed(await addSecret(store, owner, await readNew(owner)));
    },
  );

  verb<{ readonly index?: string }>(
    'drop',
    'remove the previous secret, or the one with an index',
    async ({ store, source }, { index }) => {
      if (index !== undefined && !/^[1-9]\d{0,2}$/.test(index)) throw new UserError('--index counts from 1');
      const left = changed(await dropSecret(store, source, index === undefined ? undefined : Number(index)));
      if (left.length === 0) terminal.note(`note: ${withoutSecret(source)} until it has a secret`);
      return left;
    },
  ).option('--index <n>', 'which one, as show counts them: 1 is the current');

  verb('show', 'list the secrets, masked', async ({ store, sources, source }) => {
    const secrets = await readSecrets(store, source);
    if (secrets.length === 0) knownSecretOwner(sources, source);
    return secrets;
  });
}

/** What a verb does. @returns the secrets that there are then. */
type Act<Options> = (
  on: { readonly store: SigningSecretStore; readonly sources: Sources; readonly source: string },
  options: Options,
) => Promise<readonly string[]>;

const NEVER_AN_ARGUMENT =
  'a secret is never an argument: it would be visible in the list of processes and in the shell history. ' +
  'Pipe it in, or type it when asked; one that was typed here should be replaced';

const EXIT_CODES = `
Exit codes:
  0  done
  1  refused, and nothing was changed unless the message says so`;

const HELP = `
${EXIT_CODES.trim()}

Examples:
  npx oncehook secret set stripe                                 asks for it
  npx oncehook secret set stripe --stack NAME < secret.txt       in AWS
  openssl rand -hex 32 | npx oncehook secret add github
  npx oncehook secret drop github
  npx oncehook secret show github
  npx oncehook secret set reconcile:stripe                       the API key that reconcileEvery needs

A receiver takes a new secret up within 5 minutes, or at the first delivery that fits none it knows.`;

function report(
  source: string,
  secrets: readonly string[],
  owner: SecretOwner | undefined,
  { json }: PlaceOptions,
  { terminal }: Context,
): void {
  const masked = maskSecrets(secrets, owner?.format);
  if (json === true) {
    terminal.print(JSON.stringify({ source, secrets: masked }));
    return;
  }
  terminal.print(`${source}: ${secrets.length === 0 ? 'no secret' : countOf(secrets.length)}`);
  for (const secret of masked) terminal.print(formatMasked(secret));
}

const countOf = (count: number): string => (count === 1 ? '1 secret' : `${count} secrets`);
