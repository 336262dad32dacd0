/** The calls that may have acted, with what an operator needs to look for them at the API. */
import { type InboxRow, isFinished } from '../../lambda/core/inbox/inbox-row.ts';
import { ANY_STEP, deadlineOf } from '../../lambda/core/inbox/open-calls.ts';
import { finishedSteps } from '../../lambda/core/inbox/step-record.ts';
import { type EpochMs, epochMs, toIso } from '../../lambda/core/time.ts';
import { printable } from '../base/printable.ts';
import type { OpenCall } from '../base/views.ts';

const timesOf = (at: EpochMs): Pick<OpenCall, 'firstCallAt' | 'deadline'> => ({
  firstCallAt: toIso(at),
  deadline: toIso(deadlineOf(at)),
});

/** The open calls and the steps that returned a failure, oldest first. `undefined` if there are none. */
export function listOpenCalls(row: InboxRow | undefined): readonly OpenCall[] | undefined {
  if (row === undefined || isFinished(row)) return undefined;
  const calls: readonly OpenCall[] = [
    ...[...(row.openCalls ?? [])]
      .filter(([step]) => step !== ANY_STEP && !Object.hasOwn(row.steps, step))
      .map(([step, at]) => ({ step, key: row.callKeys?.get(step) ?? null, ...timesOf(at) })),
    ...finishedSteps(row.steps).flatMap(([step, { failure, key = null, finishedAt, calledAt = finishedAt }]) =>
      failure === undefined ? [] : { step, key, ...timesOf(epochMs(Date.parse(calledAt))), failure },
    ),
  ];
  return calls.length === 0 ? undefined : calls.toSorted((a, b) => a.firstCallAt.localeCompare(b.firstCallAt));
}

export function describeOpenCall({ step, key, firstCallAt, deadline, failure }: OpenCall): string {
  const what = failure === undefined ? 'may have acted' : `returned ${failure}`;
  // A step that returned a failure is never repeated by a plain redrive.
  const until = failure === undefined ? 'deadline for a plain redrive' : 'the API may have forgotten the key by';
  return printable(
    `  step ${step} ${what}: key ${key ?? 'not recorded'}, unconfirmed since ${firstCallAt}, ${until} ${deadline}`,
  );
}
