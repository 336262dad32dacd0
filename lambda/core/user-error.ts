/**
 * What was asked for cannot be done, and a person can put it right. The message says what is wrong and what to do, a
 * line for each problem; it is printed without a stack trace and never holds a secret.
 */
export class UserError extends Error {
  static {
    // Released programs and log queries match on this name.
    UserError.prototype.name = 'Refusal';
  }

  constructor(message: string) {
    super(message);
    // Where nobody catches it, as in a CDK app, this is printed: the problems first, and then where they were found.
    const [, places = ''] = /^((?: {4}at .*(?:\n|$))+)/m.exec(this.stack ?? '') ?? [];
    this.stack = `${message.replaceAll(/^/gm, 'oncehook: ')}\n${places}`;
  }
}

/** The message of anything thrown, on one line. */
export function oneLine(error: unknown): string {
  const text = error instanceof Error ? error.message : String(error);
  return text.replaceAll(/\s*\n\s*/g, ' ').trim();
}
