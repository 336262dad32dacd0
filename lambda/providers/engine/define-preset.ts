/**
 * Helpers for defining presets. They supply the common defaults, so that a preset states only what is specific to its
 * provider.
 */
import { type OptionRules, type OptionValues, readOptions } from '../../core/options.ts';
import { hours, seconds } from '../../core/time.ts';
import { UserError } from '../../core/user-error.ts';
import type { CodeScheme } from './code-scheme.ts';
import { CONVERT_HEADERS, withLowerCaseHeaders } from './header-case.ts';
import type { ProviderPreset } from './preset.ts';
import type { HmacScheme, Scheme, SecretFormat, SignatureFields, SignaturePlace } from './scheme.ts';

interface Times {
  /** How long the provider waits for a response, if known. */
  readonly deadlineSeconds?: number | undefined;
  /** How long the provider may retry an event. */
  readonly retryHorizonHours: number;
}

/** @inline */
type Usual = 'body' | 'headers' | 'successStatus';

/** The options of `definePreset`: the fields of a preset, with its times in seconds and hours. */
type Particulars<AScheme extends Scheme | CodeScheme> = Times &
  Omit<ProviderPreset<AScheme>, Usual | 'deadline' | 'retryHorizon'> &
  Partial<Pick<ProviderPreset, Usual>>;

/**
 * Defines a preset for a provider that `hmac()` cannot describe. `body` defaults to `json` and `successStatus` to 200.
 * Handlers see `content-type`, `user-agent`, `headers` and `retryHeaders`. The result is deeply frozen.
 *
 * Write header names in lower case. `defineSources` converts capitals, except where that could change a deployed
 * source's events. Synthesis fails for those names, and warns about a preset that cannot work.
 */
export function definePreset<AScheme extends Scheme | CodeScheme>(
  particulars: Particulars<AScheme>,
): ProviderPreset<AScheme> {
  const additions = { requiresId: particulars.requiresId ?? true, [CONVERT_HEADERS]: withLowerCaseHeaders };
  return buildPreset({ fingerprint: 'body', ...particulars, ...additions });
}

/** Completes and freezes a preset. Built-in presets call it directly, so their header names must be lower case. */
export function buildPreset<AScheme extends Scheme | CodeScheme>({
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
    // A built-in preset that is spread into `definePreset` must not get that function's default.
    fingerprint: undefined,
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

/** Validates a preset's options. @throws UserError that lists every unknown, missing or invalid option. */
export function optionsOf<Options extends object, const Rules extends OptionRules<Options>>(
  preset: string,
  options: Options,
  rules: Rules,
): OptionValues<Rules> {
  const { problems, values } = readOptions(options, rules);
  if (values === undefined) throw optionsError(preset, problems);
  return values;
}

export const optionsError = (preset: string, problems: readonly string[]): UserError =>
  new UserError(problems.map((problem) => `${preset}() ${problem}`).join('; '));

/**
 * A text secret that the provider generates. Such secrets have at least 16 bytes, so a shorter one was truncated when
 * it was copied.
 */
export const GENERATED_SECRET: SecretFormat = { encoding: 'utf8', minKeyBytes: 16 };

/**
 * A text secret that the user chooses. It needs at least 112 bits, NIST's minimum for HMAC keys, because anyone who
 * captures one delivery can guess the secret offline at full speed.
 *
 * @see https://doi.org/10.6028/NIST.SP.800-131Ar2 section 10
 */
export const USER_CHOSEN_SECRET: SecretFormat = { encoding: 'utf8', minKeyBytes: 14 };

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
  secret: GENERATED_SECRET,
  ...particulars,
});
