import { networkOfHost } from '../../lambda/authoring/public-address.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import type { Template } from '../base/templates.ts';

/** The URLs in the template's entry module. */
const PLACEHOLDERS = /'(http:\/\/localhost:3000|https:\/\/app\.example\.com)\/api\/stripe'/g;

/**
 * The project that forwards events to a route. Its emulator always forwards to loopback, never to a deployed application. The
 * URL is for the test stage only, so that live events cannot reach a staging application by default.
 *
 * @throws UserError if `forward` would reject the URL. It does not quote the URL, which may contain a secret.
 */
export function forwardTemplate(text: string): Template {
  const url = parsePastedUrl(text);
  const network = networkOfHost(url);
  const isLocal = network === 'loopback';
  if (url.username !== '' || url.password !== '') throw new UserError('--forward needs a URL without credentials.');
  if (!isLocal && (network !== 'public' || url.protocol !== 'https:')) {
    throw new UserError(
      '--forward needs a public https:// URL or a localhost URL. For a private network, start with localhost, and then set allowPrivateNetwork and vpc.',
    );
  }
  const local = isLocal ? url.href : `http://localhost:3000${url.pathname}${url.search}`;
  return {
    folder: 'cli/init/forward',
    customize: (file) => file.replace(PLACEHOLDERS, (found) => literal(found.includes('localhost') ? local : url.href)),
    localSecrets: ['app'],
    suppliesPostgres: true,
    notes: url.search === '' ? [] : [QUERY_NOTE],
    deploySteps: [
      isLocal
        ? 'Set the test URL in lambda/webhooks.ts. AWS cannot reach localhost.'
        : 'Check that the test URL in lambda/webhooks.ts is an application that uses your Stripe sandbox.',
      "In AWS Secrets Manager, store your sandbox endpoint's signing secret as the plaintext secret webhooks/test/app.",
      'With AWS credentials and a Region configured, run: npx cdk bootstrap && npx cdk deploy',
      'Give Oncehook the same secret: npx oncehook secret set stripe --stack Webhooks',
      "Run npx oncehook doctor --deep --stack Webhooks. In a new account, raise Lambda's concurrency quota of 5 or 10.",
      "In Stripe, change that endpoint's URL to the OncehookWebhookUrlStripe output. Do not add a second endpoint.",
    ],
  };
}

const QUERY_NOTE =
  "The URL's query string is written to lambda/webhooks.ts. If it holds a token, remove it before you commit, and send the token with forward's `headers` option: { 'header-name': { secret: 'key' } }.";

/** Removes what chat and word processors put around a URL. `URL` would percent-encode it into the path. */
function parsePastedUrl(pasted: string): URL {
  const text = pasted.replaceAll(/^["'`“”‘’„«<\s\p{Cf}]+|["'`“”‘’»>\s\p{Cf}]+$/gu, '');
  if (!/^https?:\/\//i.test(text) || !URL.canParse(text)) {
    throw new UserError("--forward needs your route's full URL, such as https://app.example.com/api/stripe.");
  }
  const [character] = /[\p{Cf}\p{Cc}“”‘’„«»…]|[^\S ]/u.exec(text) ?? [];
  if (character === undefined) return new URL(text);
  const code = character.codePointAt(0)?.toString(16).toUpperCase().padStart(4, '0');
  throw new UserError(
    `The URL of --forward contains U+${code}, which was probably pasted by accident. Retype the URL, or percent-encode the character.`,
  );
}

/** A TypeScript string literal. A serialized URL contains no line breaks. */
const literal = (url: string): string => `'${url.replaceAll(/['\\]/g, '\\$&')}'`;
