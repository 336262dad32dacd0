/** Marks the text that was cut when it was stored. JSON keeps the stored text. The browser imports this file. */
import { ERASED_MESSAGE, MAX_ERROR_CHARACTERS } from '../../lambda/core/failure.ts';
import type { EventRow, Failure } from '../base/views.ts';

/** A cut is not stored, so it is inferred from the length. One that avoids a surrogate pair is a character shorter. */
export const mayBeCut = (stored: string, max: number): boolean => stored.length === max || stored.length === max - 1;

export const markCut = (stored: string, max: number): string => (mayBeCut(stored, max) ? `${stored}…` : stored);

export const shownMessage = (error: Pick<Failure, 'message'> | null): string =>
  markCut(error?.message ?? '', MAX_ERROR_CHARACTERS);

export const shownError = (error: Failure): string =>
  error.message === ERASED_MESSAGE ? `${error.name} (message erased)` : `${error.name}: ${shownMessage(error)}`;

export const shownType = ({ type, isTypeCut }: Pick<EventRow, 'type' | 'isTypeCut'>): string =>
  isTypeCut === true ? `${type}…` : type;
