/** The cases of the manual's page on parked work, which the tests follow with the CLI and in the console. */

import { DOUBTFUL_EVENTS } from './doubtful-events.ts';
import { FAILED_ATTEMPTS } from './failed-attempts.ts';
import { FORWARDING } from './forwarding.ts';
import { MESSAGES } from './messages.ts';
import { NAMES } from './names.ts';
import { ORDER } from './order.ts';
import { REPAIRS } from './repairs.ts';
import { SOURCES } from './sources.ts';
import { SQL_HANDLERS } from './sql-handlers.ts';
import { STEPS } from './steps.ts';

export const CASES = [
  ...FAILED_ATTEMPTS,
  ...ORDER,
  ...NAMES,
  ...SOURCES,
  ...DOUBTFUL_EVENTS,
  ...MESSAGES,
  ...STEPS,
  ...FORWARDING,
  ...SQL_HANDLERS,
  ...REPAIRS,
];
