/** The shape of a case, and the function that collects the cases of one subject. */

import type { aParkingShop } from '../../history/a-parking-shop.ts';

export type Shop = Awaited<ReturnType<typeof aParkingShop>>;

/** Runs the section's first command with this text. `evt_2` and `ID` stand for the parked work. */
export type Follow = (text: string) => Promise<void>;

/** @param read Shows what is parked, and opens its section, which is the case's unless it is given. @returns the right balance. */
export type Case = (shop: Shop, read: (printed?: string) => Promise<Follow>) => Promise<number>;

/** `printed` is the section's heading, and then any other names on the line of `dlq list`. */
export interface ParkedCase {
  readonly subject: string;
  readonly printed: string;
  readonly title: string;
  readonly run: Case;
}

export function group(
  subject: string,
  addCases: (walk: (printed: string, title: string, run: Case) => void) => void,
): ParkedCase[] {
  const cases: ParkedCase[] = [];
  addCases((printed, title, run) => void cases.push({ subject, printed, title, run }));
  return cases;
}
