/** `$(cat ids.txt)` leaves the carriage returns and the byte order mark of a file from Windows in the arguments. */
import { describe, expect, it } from 'vitest';
import { anUntaggedMailer } from '../../../../support/history/a-buyer.ts';

describe.each([
  ['events erase --reason request --yes --json ledger', 'paid', ''],
  ['events repair wrong --yes --json ledger', 'paid', ''],
  ['events park --yes --json ledger', 'failing', ''],
  ['events retry --yes --json ledger', 'failing', ''],
  ['dlq discard --reason request --yes --json --ids', 'broken', 'ledger#'],
])('%s', (command, type, prefix) => {
  async function select(stored: readonly string[], ...words: readonly string[]) {
    const m = await anUntaggedMailer();
    for (const id of stored) await m.buy(id, type);
    await m.consume();
    const { code, printed } = await m.run(command, ...words);
    return [code, ...printed.map((line) => JSON.parse(line).eventId).sort()];
  }

  it('accepts Windows line ends, blank lines and a repeated ID', async () => {
    const words = [`\ufeff${prefix}e1\r`, '\r', `${prefix}e2\r`, '', `${prefix}e2`];

    expect(await select(['e1', 'e2', 'e3'], ...words)).toEqual([0, 'e1', 'e2']);
  });

  it('prefers an ID that really has such a character', async () => {
    expect(await select(['e1', 'e1\r'], `${prefix}e1\r`)).toEqual([0, 'e1\r']);
  });

  it('fails for a list of only blank lines', async () => {
    expect(await select(['e1'], '\r', '\r')).toEqual([prefix === '' ? 1 : 2]);
  });
});
