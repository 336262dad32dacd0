/** Up to 0.24.0, a redrive had one flag, `force`, for every override. Its park reason showed which one was given. */
import type { Fields } from '../core/encoding/fields.ts';
import { ANY_CALL, type Risk } from '../core/risks.ts';

/**
 * The risks that an envelope with `force` accepts. A replay has no reason. A retry has lost it, and has `onlyAge` instead.
 *
 * @param isSecondEvent A doubtful second event was forced only with `--process-ambiguous`, whatever its reason.
 */
export function upgradeForcedEvent(fields: Fields, isSecondEvent: boolean): readonly Risk[] | undefined {
  const { force, onlyAge, reason } = fields;
  if (force !== true) return undefined;
  const isOnlyAge = onlyAge === true || (reason !== undefined && reason !== 'ambiguous-id' && reason !== 'unconfirmed');
  return ['age', ...(isOnlyAge && !isSecondEvent ? [] : (['ambiguous-id'] as const)), ...callsOf(reason)];
}

/** The same for the attributes of an outbox message. */
export const upgradeForcedMessage = ({ force, reason }: Fields): readonly Risk[] | undefined =>
  force === 'true' ? ['age', ...callsOf(reason)] : undefined;

const callsOf = (reason: unknown): readonly Risk[] => (reason === 'unconfirmed' ? [ANY_CALL] : []);
