/** Shows that the checks of keys take time in proportion to the body, and not to the number of keys. */
import type { Handler } from '../../../lambda/oncehook.ts';
import { attempt } from '../../../lambda/testing.ts';
import { printHeading, printRow } from './budget.ts';
import { repeat } from './repeat.ts';
import { IS_SMALLEST } from './smallest.ts';

const MIB = 1024 * 1024;

const namesOf = (bytes: number): readonly string[] =>
  Array.from({ length: bytes / 64 }, (_, n) => `Ann Null ${n} `.padEnd(61, 'x'));

const BODIES: Readonly<Record<string, (bytes: number) => unknown>> = {
  'many names': (bytes) => [...namesOf(bytes), 'null'],
  'one text': (bytes) => [namesOf(bytes).join(' - '), 'null'],
  'embedded JSON': (bytes) => ({ name: 'null', metadata: JSON.stringify(Array(Math.floor(bytes / 5)).fill(null)) }),
};

/** The time of one run, each of whose keys has a word that only the body explains. */
async function measureMs(body: unknown, keys: number): Promise<number> {
  let ms = 0;
  const handle: Handler = async (_event, work) => {
    const start = performance.now();
    for (let n = 0; n < keys; n += 1) work.write({ Delete: { TableName: 'accounts', Key: { id: `null#${n}` } } });
    ms = performance.now() - start;
  };
  const { outcome, error } = await attempt(handle, { body });
  if (outcome !== 'committed') throw error;
  return ms;
}

printHeading('Checks of keys');
for (const [shape, bodyOf] of Object.entries(BODIES)) {
  const [small, large] = [bodyOf(MIB / 4), bodyOf(4 * MIB)];
  const round = async () => ({
    scaled: 16 * (await measureMs(small, 1)),
    large: await measureMs(large, 1),
    keys: await measureMs(large, 90),
  });
  const { ratios, values } = await repeat(IS_SMALLEST ? 0 : 10_000, round, {
    size: ['large', 'scaled'],
    keys: ['keys', 'large'],
  });
  const perByte = `${ratios.size.middle.toFixed(2)} (${values.large.toFixed(0)} ms)`;
  printRow([`${shape}: time per byte, 4 MiB ÷ 256 KiB`, '≤ 2', perByte, 'varies']);
  printRow([`${shape}: 90 keys ÷ one key, at 4 MiB`, '≤ 2', ratios.keys.middle.toFixed(2), 'varies']);
}
