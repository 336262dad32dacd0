import { Client } from 'pg';
import { expect, it } from 'vitest';
import { toUnavailable } from '../../../../lambda/extensions/postgres/transaction/errors.ts';

it.each([
  ['postgres://app:hidden@127.0.0.1/app?sslrootcert=hidden.crt', /^A file .* is missing/],
  ['postgres://app:hidden@127.0.0.1/app?sslkey=hidden.key', /^A file .* is missing/],
  ['postgres://app:hidden#cd@127.0.0.1/app', /Percent-encode .* password/],
  [`postgres://app:hidden@/app?host=${import.meta.dirname}`, /^Cannot reach/],
])('explains why pg cannot use %s, without quoting it', async (connectionString, advice) => {
  const connect = async () => new Client({ connectionString }).connect();

  const message = await connect().catch((error) => toUnavailable(error).message);

  expect(message).toMatch(advice);
  expect(message).not.toContain('hidden');
});
