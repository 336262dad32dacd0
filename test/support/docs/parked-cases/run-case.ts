/**
 * Runs a case: it parks work, runs the commands of the section that `dlq show` links to, and sends more of the same
 * traffic. The balance must then be right, and nothing may be parked.
 */

import { expect } from 'vitest';
import { aParkingShop } from '../../history/a-parking-shop.ts';
import { sectionLinkedIn } from '../linked-advice.ts';
import type { Follow, ParkedCase, Shop } from './case.ts';

/** Opens a section for the parked work with this ID. @returns a function that carries out one of its commands. */
type Operator = (shop: Shop, id: string, section: string) => Promise<(words: readonly string[]) => Promise<void>>;

export const atTerminal: Operator = async (shop) => async (words) => {
  const { code, output } = await shop.oncehook(...words);
  expect(code, output).toBe(0);
};

export async function runCase({ printed, run }: ParkedCase, operator: Operator): Promise<void> {
  const shop = await aParkingShop();

  const balance = await run(shop, (names = printed) => readAdvice(shop, names.split(' '), operator));
  await shop.wait(26);

  expect([await shop.balance(), (await shop.oncehook('dlq', 'list')).printed]).toEqual([balance, []]);
}

async function readAdvice(shop: Shop, names: readonly string[], operator: Operator): Promise<Follow> {
  const { printed: [, line = ''] = [] } = await shop.oncehook('dlq', 'list');
  const [{ eventId, id = eventId, messageId } = {}] = await shop.json('dlq list');
  const parked: string = id ?? messageId;
  for (const name of names) expect(line).toContain(name);
  const section = sectionLinkedIn((await shop.oncehook('dlq', 'show', parked)).output);
  expect(section.split('\n')[0]).toBe(`\`${names[0]}\``);
  const carryOut = await operator(shop, parked, section);
  return (text) => {
    const command = section.match(/(?<=^npx oncehook ).+/gm)?.find((each) => each.includes(text));
    const words = (command ?? expect.fail(`no command with ${text}`)).match(/(?<=')\w[^']*(?=')|[^\s']+/g) ?? [];
    const isOnly = !section.includes('--id evt_1');
    return carryOut(words.map((word) => (word === 'ID' || (isOnly && word === 'evt_2') ? parked : word)));
  };
}
