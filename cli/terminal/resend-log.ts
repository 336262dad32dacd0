import { appendFileSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Clock } from '../../lambda/core/ports.ts';
import { hours } from '../../lambda/core/time.ts';
import { oneLine, UserError } from '../../lambda/core/user-error.ts';
import type { ResendLog } from '../context.ts';
import { makeFolderOf } from './make-folder-of.ts';

/** A resent event that has not arrived after this long may be requested again. */
const REMEMBERED = hours(1);

/**
 * A line for each event that was asked for, written before the request is sent: a run that dies between the two asks once too
 * few, and never twice. The last line of an event counts; one of the time 0 takes it out.
 *
 * Each hour has a file of its own in the folder. Lines are only ever appended, and a file is removed when nobody writes to it any
 * more, so that runs at the same time lose nothing of each other's.
 *
 * @throws UserError when it cannot be read or written.
 */
export function openResendLog(folder: string, clock: Pick<Clock, 'now'>): ResendLog {
  const asked = new Map<string, number>();
  const trying = <T>(action: () => T): T => {
    try {
      return action();
    } catch (error) {
      throw new UserError(`Cannot use the resend log in ${folder}: ${oneLine(error)}`);
    }
  };
  const append = (now: number, line: string) =>
    trying(() => appendFileSync(join(folder, String(Math.floor(now / REMEMBERED))), line, { mode: 0o600 }));

  const now = clock.now();
  trying(() => {
    makeFolderOf(folder);
    mkdirSync(folder, { recursive: true });
  });
  append(now, '');
  trying(() => {
    for (const hour of readdirSync(folder).toSorted((a, b) => Number(a) - Number(b))) {
      const file = join(folder, hour);
      if (Number(hour) < Math.floor(now / REMEMBERED) - 1) {
        rmSync(file, { force: true });
        continue;
      }
      for (const line of readFileSync(file, 'utf8').split('\n')) {
        const [at = '', name = ''] = line.split(/ (.*)/);
        asked.set(name, Number(at));
      }
    }
  });
  for (const [name, at] of asked) if (!(now - at < REMEMBERED)) asked.delete(name);
  return {
    has: (name) => asked.has(name),
    add(name) {
      const at = clock.now();
      append(at, `${at} ${name}\n`);
      asked.set(name, at);
    },
    delete(name) {
      append(clock.now(), `0 ${name}\n`);
      asked.delete(name);
    },
  };
}
