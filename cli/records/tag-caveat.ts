/** What the CLI and the console say about every search by tag. The browser imports this file. */
export const TAG_CAVEAT =
  'A search by tag misses events whose payload lacks that value, such as a refund that does not name its customer.';
