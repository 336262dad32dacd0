/** Prints every balance, or the statement of the account that is given as an argument. */
import { paginateScan } from '@aws-sdk/client-dynamodb';
import { statement } from '../app/statement.ts';
import { ledger } from './ledger.ts';

/** An ID that a client chose could otherwise forge a line, or send commands to the terminal. */
const print = (line: string): void => console.log(line.replace(/[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu, '\uFFFD'));

const [account] = process.argv.slice(2);
if (account === undefined) {
  for await (const { Items = [] } of paginateScan({ client: ledger.client }, { TableName: ledger.accounts })) {
    for (const { accountId, credits } of Items) print(`${accountId?.S}: ${credits?.N ?? 0} credits`);
  }
} else {
  let total: number | undefined;
  for await (const { at, cause, change } of statement(ledger, account)) {
    print(`${at} ${`${change > 0 ? '+' : ''}${change}`.padStart(8)}  ${cause}`);
    total = (total ?? 0) + change;
  }
  print(total === undefined ? `${account} has no entries.` : `${account}: ${total} credits`);
}
