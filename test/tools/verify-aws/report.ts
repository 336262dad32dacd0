import { shorten } from '../../../lambda/core/encoding/cut-text.ts';
import type { EndpointKind } from './account.ts';
import type { CheckResult } from './checklist.ts';
import type { FoundError } from './find-errors.ts';
import { omitPayloads, redact } from './redact.ts';

export interface RunSummary {
  readonly version: string;
  readonly endpoint: EndpointKind;
  readonly region: string;
  readonly startedAt: Date;
  readonly results: readonly CheckResult[];
  readonly errors: readonly FoundError[];
}

export function countVerdicts(results: readonly CheckResult[]): string {
  const count = (verdict: CheckResult['verdict']): number => results.filter((each) => each.verdict === verdict).length;
  return `${count('pass')} passed, ${count('fail')} failed, ${count('not checked')} not checked`;
}

const asCell = (text: string): string => text.replaceAll('|', '\\|').replaceAll('<', '&lt;').replaceAll('\n', '<br>');

/** A payload in one of `doctor`'s findings must not hide the next. */
const FINDING_START = /\n(?=(?:fail|warn|skip) )/;

/** The CDK never sees a payload. Its JSON is CloudFormation's description of a failure. */
const publicPartOf = (detail: string): string =>
  redact(detail.startsWith('cdk ') ? detail : detail.split(FINDING_START).map(omitPayloads).join('\n'));

const MAX_ERROR_CHARACTERS = 500;

const renderErrors = (errors: readonly FoundError[]): readonly string[] => [
  '## Errors',
  '',
  'The checks provoke errors for the event types `kill`, `timeout`, `hang` and `park`, and for wrong signatures.',
  '',
  '| Where | Times | Error |',
  '| --- | --- | --- |',
  ...errors.map(({ place, times, text }) => `| ${place} | ${times} | ${asCell(shorten(text, MAX_ERROR_CHARACTERS))} |`),
  '',
];

/** The report, in Markdown that can be pasted into a public issue. */
export const renderReport = ({ version, endpoint, region, startedAt, results, errors }: RunSummary): string =>
  [
    `# Oncehook ${version} on ${endpoint === 'AWS' ? endpoint : `${endpoint}, not on AWS`}`,
    '',
    `${countVerdicts(results)}. Run on ${startedAt.toISOString().slice(0, 10)} in ${region}, with Node.js ${process.versions.node}.`,
    '',
    '| Check | Result | Seconds | Detail |',
    '| --- | --- | --- | --- |',
    ...results.map(
      ({ name, verdict, seconds = '', detail }) =>
        `| ${name} | ${verdict} | ${seconds} | ${asCell(publicPartOf(detail))} |`,
    ),
    '',
    ...(errors.length > 0 ? renderErrors(errors) : []),
  ].join('\n');
