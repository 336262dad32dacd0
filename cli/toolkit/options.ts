import { type Command, InvalidArgumentError, Option } from 'commander';
import { isTenantName } from '../../lambda/core/inbox/tenant-keys.ts';
import { type DurationMs, days, hours, seconds } from '../../lambda/core/time.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import type { Deployment } from '../aws/deployment.ts';
import {
  chooseDeploymentTarget,
  type DeploymentTarget,
  describeTarget,
  type SessionOptions,
} from '../aws/deployment-target.ts';
import { recordInvocation } from '../base/invocation.ts';
import { TENANT_ID } from '../base/known-source.ts';
import type { Context } from './context.ts';

/** Options of every command that targets a deployment. */
export interface TargetOptions extends SessionOptions {
  readonly stack?: string;
  readonly json?: true;
}

/** Adds the options that select a deployment, and `--json` with the given description. */
export const withTargetOptions = (command: Command, json: string): Command =>
  command
    .option(
      '--stack <name>',
      'deployed stack, or STACK/RECEIVER (default: the local emulator)',
      matching(/^[A-Za-z][\w:/-]*$/, 'a stack name or ARN'),
    )
    .option(
      '--region <region>',
      'AWS Region of the stack (default: from your AWS configuration)',
      matching(/^[a-z]+(-[a-z]+)+-\d+$/, 'a Region code such as eu-west-1'),
    )
    .option('--profile <name>', 'AWS profile (default: as for cdk deploy)')
    .option('--proxy <url>', 'proxy for AWS requests (default: HTTPS_PROXY)')
    .option('--json', json);

const matching =
  (pattern: RegExp, expected: string) =>
  (text: string): string => {
    if (pattern.test(text)) return text;
    throw new InvalidArgumentError(`Expected ${expected}.`);
  };

/** `--yes` for a command that changes something without asking, because operators add it to all of them. */
export const ignoredYesOption = (): Option => new Option('--yes', 'has no effect').hideHelp();

/** The `--tenant` filter. */
export const tenantOption = (description: string): Option =>
  new Option('--tenant <id>', description).argParser((text) => {
    if (isTenantName(text)) return text;
    throw new InvalidArgumentError(`Expected ${TENANT_ID}.`);
  });

type TargetContext = Pick<Context, 'terminal' | 'readLocalState' | 'openSession' | 'openDeployment'>;

/** Resolves the options to the emulator or a stack. @throws UserError when they select neither. */
export async function resolveTarget(options: TargetOptions, context: TargetContext): Promise<DeploymentTarget> {
  const { stack, region } = options;
  for (const flag of ['profile', 'proxy'] as const) {
    if (stack === undefined && options[flag] !== undefined) throw new UserError(`--${flag} requires --stack NAME.`);
  }
  const target = chooseDeploymentTarget(stack, region, stack === undefined ? context.readLocalState() : undefined);
  if (target.kind === 'local') return target;
  const session = await context.openSession?.(options);
  // These may come from variables that were set for this command only, which a pasted command would not have.
  if (session !== undefined) recordInvocation({ region: session.region, profile: session.profile });
  return { ...target, session };
}

/** Opens a deployment and prints its name to standard error, even if opening it fails. */
export async function openAndAnnounce(target: DeploymentTarget, context: TargetContext): Promise<Deployment> {
  let deployment: Deployment | undefined;
  try {
    deployment = await context.openDeployment(target);
    return deployment;
  } finally {
    context.terminal.note(describeTarget(target, deployment?.accountId));
  }
}

/** Opens the deployment that the options select. @throws UserError when there is none. */
export const openTarget = async (options: TargetOptions, context: TargetContext): Promise<Deployment> =>
  openAndAnnounce(await resolveTarget(options, context), context);

/** Reads an option as a whole number within inclusive limits. */
export const wholeNumber =
  (least: number, most: number) =>
  (text: string): number => {
    const value = /^\d{1,9}$/.test(text) ? Number(text) : Number.NaN;
    if (value >= least && value <= most) return value;
    throw new InvalidArgumentError(`Expected an integer from ${least} to ${most}.`);
  };

/** The `--last` option, one day by default. */
export const lastOption = (longest: DurationMs): Option =>
  new Option('--last <period>', 'period to cover, such as 30m, 24h or 7d').default(days(1), '24h').argParser((text) => {
    const [, count = '', unit = ''] = /^(\d{1,6})([mhdw])$/.exec(text) ?? [];
    const period = seconds((Number(count) * (UNITS[unit] ?? 0)) / 1000);
    if (period > 0 && period <= longest) return period;
    throw new InvalidArgumentError(
      `Expected minutes, hours or days up to ${longest / days(1)}d, such as 30m, 24h, 7d.`,
    );
  });

const UNITS: Readonly<Record<string, DurationMs>> = { m: seconds(60), h: hours(1), d: days(1), w: days(7) };
