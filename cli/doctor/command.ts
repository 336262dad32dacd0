import { type Command, Option } from 'commander';
import { UserError } from '../../lambda/core/user-error.ts';
import { knownSource } from '../base/known-source.ts';
import { printable } from '../base/printable.ts';
import { joinLines } from '../records/shown-text.ts';
import { type Context, EXIT, type ExitCode } from '../toolkit/context.ts';
import { applicationSources, deployedSources } from '../toolkit/deployed-sources.ts';
import { openAndAnnounce, resolveTarget, type TargetOptions, withTargetOptions } from '../toolkit/options.ts';
import type { Finding } from './check.ts';
import { examine } from './doctor.ts';

interface DoctorOptions extends TargetOptions {
  readonly deep?: true;
  readonly probes: boolean;
  readonly probe?: string;
  readonly probeType?: string;
}

export function addDoctorCommand(program: Command, context: Context, end: (code: ExitCode) => void): void {
  withTargetOptions(program.command('doctor'), 'print one JSON object per line')
    .summary('check a deployment for problems')
    .description('Check the secrets, tables, queues, quotas and webhook URLs of a deployment.')
    .addOption(new Option('--deep', 'start every function and follow synthetic events').conflicts(['probes', 'probe']))
    .option('--no-probes', 'do not send test requests')
    .option('--probe <source>', 'also send a signed event to a handler of this source, twice')
    .option('--probe-type <type>', 'event type for --probe')
    .addHelpText('after', HELP)
    .action(async (options: DoctorOptions) => end(await runDoctor(options, context)));
}

const HELP = `
Probes send a request for an unknown source (expecting 404), a wrong signature (401) and a signed
event of an unhandled type (ignored). They run no handler, but appear in metrics and event history.
--probe does run a handler, so use a source dedicated to testing.
The secrets and probes of a source with findTenant are not checked.

--deep replaces the probes with a self-test. It runs none of your handlers or hooks, and deletes its
events afterward. Each forwarding URL gets one request without an event. It also needs the policy in
the stack output SelfTestPolicyArn. A function that cannot load fires its error alarm.

A source fails if three or more of its signatures or events failed, and none succeeded, or if one
event could not reach PostgreSQL. Failures stop counting after 15 minutes, or when you deploy the
stack or change its signing secrets, but not when you redeploy an application that it forwards to.

Exit codes:
  0  no check failed; there may be warnings
  1  a check failed, or invalid input

Examples:
  npx oncehook doctor
  npx oncehook doctor --stack Webhooks --deep
  npx oncehook doctor --stack Webhooks --no-probes --json
  npx oncehook doctor --stack Webhooks --probe probe --probe-type probe.sent`;

async function runDoctor(options: DoctorOptions, context: Context): Promise<ExitCode> {
  const { terminal } = context;
  const { probe, probeType: type, probes, deep = false } = options;
  if ((probe === undefined) !== (type === undefined))
    throw new UserError('--probe and --probe-type must be used together.');
  if (probe !== undefined && !probes) throw new UserError('--probe cannot be used with --no-probes.');
  const target = await resolveTarget(options, context);
  const deployment = await openAndAnnounce(target, context);
  const sources = (await deployedSources(deployment)) ?? (await applicationSources(context));
  const handled =
    probe === undefined || type === undefined
      ? undefined
      : { source: knownSource(sources ?? (await context.loadSources()), probe), type };

  const counts = { ok: 0, warn: 0, fail: 0, skip: 0 };
  const report = async (checks: AsyncIterable<readonly Finding[]>): Promise<void> => {
    for await (const findings of checks) {
      for (const finding of findings) {
        counts[finding.verdict] += 1;
        terminal.print(options.json === true ? JSON.stringify(finding) : asText(finding));
      }
    }
  };
  // `--deep` skips the probes, because it promises not to call the `onOutcome` hook or leave records in history, and
  // probes do both.
  await report(examine({ ...context, deployment, sources }, { probes: probes && !deep, handled }));
  if (deep) {
    const { selfTest } = await import('./deep/self-test.ts');
    await context.untilInterrupted((interruption) =>
      report(selfTest({ ...context, deployment, interruption }, target)),
    );
  }
  terminal.note(`${counts.ok} ok, ${counts.warn} warn, ${counts.fail} fail`);
  return counts.fail === 0 ? EXIT.done : EXIT.refused;
}

const asText = ({ check, verdict, detail }: Finding): string =>
  printable(`${verdict.padEnd(4)}  ${check}: ${joinLines(detail)}`);
