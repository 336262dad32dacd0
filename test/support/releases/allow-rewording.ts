import { expect } from 'vitest';

interface ShownEvent {
  readonly warnings?: readonly object[];
  readonly messages?: readonly { readonly note?: string | null }[] | null;
}

const ANY_TEXT = expect.stringMatching(/\S/);

/**
 * Turns a release's JSON output for an event into a pattern that accepts any wording of the CLI's advice. Error
 * messages must still be equal: the release stored them, so a difference means that they were misread.
 */
export const allowRewording = (event: ShownEvent): object => ({
  ...event,
  ...(event.warnings && { warnings: event.warnings.map((warning) => ({ ...warning, advice: ANY_TEXT })) }),
  ...(event.messages && {
    messages: event.messages.map((message) => (message.note ? { ...message, note: ANY_TEXT } : message)),
  }),
});
