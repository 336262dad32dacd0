/**
 * Stands in for a library's query method once `apply` has ended. A late statement, such as one from the surviving
 * branch of a rejected `Promise.all`, would otherwise follow the `ROLLBACK` and commit on its own.
 */
export function transactionEnded(): never {
  throw new Error('work.tx was used after its transaction ended. Await every query before the handler returns.');
}
