/**
 * Checks the presets against the providers' official SDKs: both verify every delivery, and their verdicts must agree.
 *
 * The run tries a genuine delivery and each alteration separately, which detects a listed difference that no longer
 * occurs. It then tries random deliveries. `SEED=…` repeats a run, except for signatures made with a private key.
 * Failing deliveries are printed in full and contain no real secrets.
 */
import { randomInt } from 'node:crypto';
import { mock } from 'node:test';
import * as fc from 'fast-check';
import { ALTERATIONS } from './alterations.ts';
import { createComparison } from './compare.ts';
import type { Judge } from './delivery.ts';
import { DIFFERENCES } from './differences.ts';
import { checkForwarding } from './forwarded.ts';
import { JUDGES } from './judges.ts';
import { NOW } from './ours.ts';
import { checkSamples } from './samples.ts';

const RANDOM_DELIVERIES = 300;

/** Contains characters that are easily corrupted: non-ASCII letters and the Unicode replacement character. */
const TEXT = 'h\u00f6here Flut \ufffd \u{1f30a}';

/** Random message texts. Some contain a provider's parameter names, because an end user can type those in a message. */
const texts = fc.oneof(
  fc.string({ unit: 'grapheme' }),
  fc.string({ unit: 'binary' }),
  fc.constantFrom(TEXT, 'which CallSid was it?', 'MessageStatus=read&a:b'),
);
/** Half of the deliveries are unaltered. */
const alterations = fc.oneof(
  fc.constant([]),
  fc.array(fc.constantFrom(...ALTERATIONS), { minLength: 1, maxLength: 3 }),
);

const seed = Number(process.env['SEED'] ?? randomInt(2 ** 31));
const problems: string[] = [];
/** Differences that occurred, each with its SDK. */
const met = new Set<string>();
let judged = 0;

async function checkSdk(judge: Judge): Promise<void> {
  const compare = createComparison(judge);
  const ask = async (...delivery: Parameters<typeof compare>): Promise<boolean> => {
    const comparison = await compare(...delivery);
    if (comparison.kind === 'impossible') return false;
    if (comparison.kind === 'differed') met.add(`${judge.sdk}: ${comparison.difference.why}`);
    judged += 1;
    return true;
  };
  await ask(TEXT, []);
  for (const alteration of ALTERATIONS) await ask(TEXT, [alteration]);
  const property = fc.asyncProperty(texts, alterations, async (text, altered) => fc.pre(await ask(text, altered)));
  await fc.assert(property, { seed, numRuns: RANDOM_DELIVERIES });
}

mock.timers.enable({ apis: ['Date'], now: NOW });
console.log(await checkForwarding());
mock.timers.setTime(NOW);
console.log(await checkSamples());
for (const judge of JUDGES) {
  try {
    await checkSdk(judge);
  } catch (error) {
    // The delivery and both verdicts are in the cause.
    const cause = error instanceof Error && error.cause instanceof Error ? `\n${error.cause.message}` : '';
    problems.push(`${error instanceof Error ? error.message : error}${cause}`);
  }
}
// Check for stale entries only if every SDK finished, because a failed run may not have reached its differences.
if (problems.length === 0) {
  const listed = DIFFERENCES.filter(({ byChance }) => byChance !== true);
  const expected = listed.flatMap(({ sdks, why }) => sdks.map((sdk) => `${sdk}: ${why}`));
  problems.push(
    ...expected.filter((one) => !met.has(one)).map((one) => `this listed difference no longer occurs: ${one}`),
  );
}

if (problems.length > 0) {
  console.error(`${problems.join('\n\n')}\n`);
  console.error(`Official SDKs and presets do not agree; problems: ${problems.length}. SEED=${seed} repeats this run.`);
  process.exitCode = 1;
} else {
  const sdks = new Set(JUDGES.map(({ sdk }) => sdk)).size;
  console.log(
    `Official SDKs: ${sdks} agree with the presets on ${judged} deliveries, except for ${DIFFERENCES.length} ` +
      `intended differences (test/integration/official-sdks/differences.ts). Seed ${seed}.`,
  );
}
