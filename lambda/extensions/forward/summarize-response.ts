import { cutText } from '../../core/encoding/cut-text.ts';
import type { PostResult, RouteResponse } from '../../core/ports.ts';
import { withoutSecrets } from '../../core/secret-cache.ts';
import { milliseconds } from '../../core/time.ts';

/**
 * Response headers that hold a request ID, in order of preference: the application's own, its hosting platform's, then
 * a proxy's.
 */
const REQUEST_ID_HEADERS = [
  'x-request-id',
  'request-id',
  'x-correlation-id',
  'x-vercel-id',
  'x-nf-request-id',
  'fly-request-id',
  'rndr-id',
  'x-railway-request-id',
  'x-amzn-requestid',
  'apigw-requestid',
  'x-cloud-trace-context',
  'cf-ray',
];

/** The longest header value that is stored. It fits the request IDs above, and a content type with its parameters. */
const MAX_HEADER_CHARACTERS = 100;

/** The part of a route's response that history keeps. Other headers are left out, because they may hold secrets. */
export function summarizeResponse(response: PostResult): RouteResponse {
  const { duration = milliseconds(0) } = response;
  if (response.kind === 'no-answer') return { duration, bodyBase64: '' };
  const { status, headers = {}, bodyStart = [] } = response;
  const firstOf = (names: readonly string[]): string | undefined => {
    const [value] = names.flatMap((name) => headers[name] ?? []);
    return value === undefined ? undefined : cutText(value, MAX_HEADER_CHARACTERS);
  };
  return {
    status,
    duration,
    contentType: firstOf(['content-type']),
    requestId: firstOf(REQUEST_ID_HEADERS),
    bodyBase64: redacted(Buffer.from(bodyStart)).toString('base64'),
  };
}

/** An error page can quote the request's headers. Other bodies keep their bytes, which may not be text. */
function redacted(body: Buffer): Buffer {
  const text = body.toString();
  const clean = withoutSecrets(text);
  return clean === text ? body : Buffer.from(clean);
}
