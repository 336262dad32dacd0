/**
 * What presets are made with. Each says what is particular about its provider, and what is usual is said here.
 */
import { type OptionRules, type OptionValues, readOptions } from '../../core/options.ts';
import { hours, seconds } from '../../core/time.ts';
import { UserError } from '../../core/user-error.ts';
import type { CodeScheme } from './code-scheme.ts';
import type { ProviderPreset } from './preset.ts';
import type { HmacScheme, Scheme, SecretFormat, SignatureFields, SignaturePlace } from './scheme.ts';

interface Times {
  /** How long the provider waits for a response, if known. */
  readonly deadlineSeconds?: number | undefined;
  /** How long the provider may retry an event. */
  readonly retryHorizonHours: number;
}

type Usual = 'body' | 'headers' | 'successStatus';

type Particulars<AScheme extends Scheme | CodeScheme> = Times &
  Omit<ProviderPreset<AScheme>, Usual | 'deadline' | 'retryHorizon'> &
  Partial<Pick<ProviderPreset, Usual>>;

/**
 * Defines a preset for a provider that `hmac()` cannot describe. `body` defaults to `json` and `successStatus` to 200.
 * Handlers see `content-type`, `user-agent`, `headers` and `retryHeaders`. Write all header names in lower case. The result is deeply
 * frozen.
 */
export function definePreset<AScheme extends Scheme | CodeScheme>({
  headers = [],
  deadlineSeconds,
  retryHorizonHours,
  ...particulars
}: Particulars<AScheme>): ProviderPreset<AScheme> {
  // An invalid pattern must fail at import, not while an event is recorded.
  if (particulars.tagPattern !== undefined) RegExp(particulars.tagPattern);
  const preset: ProviderPreset<AScheme> = {
    body: 'json',
    successStatus: 200,
    ...particulars,
    headers: [...new Set(['content-type', 'user-agent', ...headers, ...Object.keys(particulars.retryHeaders ?? {})])],
    deadline: deadlineSeconds === undefined ? undefined : seconds(deadlineSeconds),
    retryHorizon: hours(retryHorizonHours),
  };
  freezeDeeply(preset);
  return preset;
}

function freezeDeeply(value: unknown): void {
  if (typeof value !== 'object' || value === null) return;
  Object.freeze(value);
  for (const inner of Object.values(value)) freezeDeeply(inner);
}

/** The options of the preset of this name. @throws UserError that names all options that are unknown, missing or wrong. */
export function optionsOf<Options extends object, const Rules extends OptionRules<Options>>(
  preset: string,
  options: Options,
  rules: Rules,
): OptionValues<Rules> {
  const { problems, values } = readOptions(options, rules);
  if (values === undefined) throw refusalOf(preset, problems);
  return values;
}

export const refusalOf = (preset: string, problems: readonly string[]): UserError =>
  new UserError(problems.map((problem) => `${preset}() ${problem}`).join('; '));

/**
 * Text that the provider makes. There is no key of less than 16 bytes among them, so a shorter one was cut off when it was
 * copied.
 */
export const MADE_TEXT: SecretFormat = { encoding: 'utf8', minKeyBytes: 16 };

/**
 * Text that people choose themselves, of 112 bits and more: below that NIST disallows keys for making an HMAC. Whoever sees
 * one delivery can guess at the secret offline, as fast as they like.
 *
 * @see https://doi.org/10.6028/NIST.SP.800-131Ar2 section 10
 */
export const CHOSEN_TEXT: SecretFormat = { encoding: 'utf8', minKeyBytes: 14 };

/**
 * An HMAC scheme for {@link definePreset}. By default: SHA-256 of the body, as bare hex, with a UTF-8 secret of at
 * least 16 bytes.
 */
export const hmacScheme = (
  particulars: SignaturePlace & Partial<SignatureFields & Pick<HmacScheme, 'hash'>>,
): HmacScheme => ({
  kind: 'hmac',
  hash: 'sha256',
  encoding: 'hex',
  format: { kind: 'bare' },
  signed: ['body'],
  secret: MADE_TEXT,
  ...particulars,
});
