/** Recognizes the responses by which Supabase refuses a call whatever its data. Their 4xx would otherwise pass for an answer. */
import { fieldsOf } from '../../core/unknown-value.ts';

/**
 * A restricted project answers 402, a database that is read-only because its disk is full 405, and Storage 423 while it
 * cannot get a lock. From any other SDK, a 402 may be a declined card.
 *
 * @see https://supabase.com/docs/guides/platform/http-status-codes
 */
const STATUS = /^(402|405|423)$/;

/**
 * PostgreSQL's class 42, such as a missing table or column, and PostgREST's own errors. Some of those depend on the
 * data: a schema, table or role that exists already, an empty page, no single row, and too many changed rows.
 *
 * @see https://docs.postgrest.org/en/stable/references/errors.html
 */
const DATABASE_CODE = /^(42(?!P06|P07|710)[0-9A-Z]{3}|PGRST(?!103|116|124)\d{3})$/;

/**
 * Storage has no such bucket or project, or rejects the key, or a feature of Auth is switched off. Auth's `otp_disabled`
 * depends on the data, because it is also the answer for an unknown user.
 *
 * @see https://supabase.com/docs/guides/storage/debugging/error-codes
 * @see https://supabase.com/docs/guides/auth/debugging/error-codes
 */
const SERVICE_CODE = /^(NoSuchBucket|TenantNotFound|InvalidJWT|(signup|manual_linking|[a-z]+_provider)_disabled)$/;

/** Describes the refusal in one part of Supabase's result, such as its `error`, without quoting any data. */
export function supabaseRefusalIn(report: unknown): readonly string[] {
  const { status, statusCode = status, headers, code } = fieldsOf(report);
  if (STATUS.test(`${statusCode}`)) return [`status ${statusCode}`];
  // The Edge Function is not deployed; see https://supabase.com/docs/guides/functions/error-codes.
  const inHeader = headers instanceof Headers ? headers.get('sb-error-code') : null;
  if (inHeader === 'NOT_FOUND' || inHeader === 'NOT_FOUND_FUNCTION_BLOB') return [`the error code ${inHeader}`];
  return DATABASE_CODE.test(`${code}`) || SERVICE_CODE.test(`${code}`) ? [`the error code ${code}`] : [];
}
