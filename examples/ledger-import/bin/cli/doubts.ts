/** Finds the accounts of an import that are probably mistakes, although a correct file can have them. */

export const AS_TEXT = 'Export the data again, and open that column as text';

/** @param placeOf Says where the account with this index is listed. @throws Error that names the first such account. */
export function refuseDoubts(balances: ReadonlyMap<string, number>, placeOf: (index: number) => string): void {
  const ids = [...balances.keys()];
  function refuse(index: number, doubt: string): void {
    if (index >= 0) throw new Error(`${placeOf(index)}: ${doubt}. If the file is correct, add --as-is.`);
  }

  refuse(findTotal(balances), 'This looks like a total. Delete it');

  // A spreadsheet keeps 15 digits. One real ID can end in zeros, so this judges them all together.
  const long = ids.filter((id) => /^\d{16,}$/.test(id));
  if (/^0{5,}$/.test(long.map((id) => id.slice(15)).join(''))) {
    const doubt = `"${long[0]}" and every other long ID end in zeros, as if a spreadsheet rounded them. ${AS_TEXT}`;
    refuse(ids.indexOf(long[0]), doubt);
  }

  const spellings = new Map<string, string>();
  for (const [index, id] of ids.entries()) {
    const plain = id.normalize().toLowerCase();
    if (spellings.has(plain)) refuse(index, `"${id}" may be "${spellings.get(plain)}" again. List each account once`);
    spellings.set(plain, id);
  }
}

/** Returns the index of a row that adds up the others, or -1. Sorting a sheet can move that row to the top. */
function findTotal(balances: ReadonlyMap<string, number>): number {
  const amounts = [...balances.values()].filter((balance) => balance !== 0);
  const sum = amounts.reduce((a, b) => a + b, 0);
  let sumAbove = 0;
  for (const [index, [label, balance]] of [...balances].entries()) {
    if (balance === 0) continue;
    const isAtEdge = index === 0 || index === balances.size - 1;
    const isSum = balance === sum - balance;
    const isLabeled = /(^| )((sub)?totals?|sum):?( |$)/i.test(label);
    if (isLabeled && (isAtEdge || isSum || balance === sumAbove)) return index;
    // The label can be in any language. Of two equal balances, the last would be the total.
    if (isAtEdge && isSum && (amounts.length > 2 || index > 0)) return index;
    sumAbove += balance;
  }
  return -1;
}
