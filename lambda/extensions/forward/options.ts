import { anyThat, type OptionRules, oneOf, readOptions, textOf, wholeNumber, withDefault } from '../../core/options.ts';
import { UserError } from '../../core/user-error.ts';

/** Options for {@link forward}. */
export interface ForwardOptions {
  /** The key, in the construct's `secrets` prop, of the signing secret that the application verifies with. */
  readonly secret: string;
  /**
   * Finishes an event only when `db.route` confirms it. Events wait until a probe shows that the URL has `db.route`.
   * An event that gets a 2xx from anything else, such as a sign-in page, is parked as `unconfirmed`.
   *
   * Enable it after every instance of the application has `db.route`, and disable it before you roll that back.
   *
   * @default false
   */
  readonly exactlyOnce?: boolean;
  /**
   * The signature format. Choose `standard-webhooks` for a preset that cannot be re-signed. It needs a base64 secret,
   * with or without `whsec_`, and posts each entry of a batch as its own JSON request.
   *
   * @default 'provider'
   */
  readonly signature?: 'provider' | 'standard-webhooks';
  /**
   * Additional request headers. `{ secret: 'key' }` takes the value from the construct's `secrets` prop.
   *
   * @example { authorization: { secret: 'gateway' } }
   */
  readonly headers?: Readonly<Record<string, string | { readonly secret: string }>>;
  /**
   * Allows private addresses, and `http:` to them. Link-local and metadata addresses are never allowed.
   *
   * @default false
   */
  readonly allowPrivateNetwork?: boolean;
  /**
   * How long to wait for the response. The construct's `workTimeoutSeconds` also limits the wait.
   *
   * @default 30
   */
  readonly timeoutSeconds?: number;
}

/** Validated options, with defaults applied. */
export type ForwardSettings = Required<ForwardOptions>;

/** @throws UserError that lists every invalid option. It quotes no value that could be a secret. */
export function readForwardOptions(options: unknown): ForwardSettings {
  const { problems, values } = readOptions(options ?? {}, {
    secret: {
      ...textOf("a key of the construct's `secrets` prop, not the secret's value", (text) =>
        isSecretKey(text) ? text : undefined,
      ),
      isPrivate: true,
    },
    exactlyOnce: oneOf<boolean>(false, true),
    signature: oneOf('provider', 'standard-webhooks'),
    headers: {
      ...withDefault(
        anyThat("an object of header names, each with one line of text or { secret: 'key' }", isHeaders),
        {},
      ),
      isPrivate: true,
    },
    allowPrivateNetwork: oneOf<boolean>(false, true),
    timeoutSeconds: withDefault(wholeNumber(1, 900), 30),
  } satisfies OptionRules<ForwardOptions>);
  if (values === undefined) throw new UserError(problems.map((problem) => `forward() ${problem}`).join('; '));
  const headers = Object.entries(values.headers).map(([name, value]) => [name.toLowerCase(), value]);
  return { ...values, headers: Object.fromEntries(headers) };
}

const isSecretKey = (given: unknown): boolean => typeof given === 'string' && /^[A-Za-z][A-Za-z0-9]{0,39}$/.test(given);

/**
 * Accepts only a plain object. A `Headers` or `Map` instance has no own properties, so its headers would silently be
 * dropped.
 */
const isHeaders = (given: unknown): given is ForwardSettings['headers'] =>
  typeof given === 'object' &&
  given !== null &&
  !(Symbol.iterator in given) &&
  Object.entries(given).every(
    ([name, value]) =>
      /^[\w.-]+$/.test(name) && (typeof value === 'string' ? !/\p{Cc}/u.test(value) : isSecretKey(value?.secret)),
  );
