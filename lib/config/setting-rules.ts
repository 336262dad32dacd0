import { Token } from 'aws-cdk-lib';
import { Tracing } from 'aws-cdk-lib/aws-lambda';

/** Which values a setting takes. */
export interface SettingRule<Value> {
  /** Ends the sentence "… must be". */
  readonly allowed: string;
  /**
   * Reads a value from `cdk.json` (JSON) or from the command line, where everything is a string.
   * `undefined` when it is not allowed.
   */
  readonly parse: (given: unknown) => Value | undefined;
  /**
   * What is wrong with a value that is not allowed, in place of {@link SettingRule.allowed} and the value itself: where
   * the value has parts, or must not be shown.
   */
  readonly problemsOf?: (given: unknown) => readonly string[];
}

/** A whole number from `min` to `max`, both included. `008`, `1e3`, ` 8` and `8.0` are not among them. */
export function wholeNumber(min: number, max: number): SettingRule<number> {
  return {
    allowed: `a whole number from ${min} to ${max}`,
    parse: (given) => {
      const value = typeof given === 'string' && /^(0|[1-9]\d{0,14})$/.test(given) ? Number(given) : given;
      return typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max ? value : undefined;
    },
  };
}

/** One of these. On the command line it is text, spelled exactly so: `1`, `yes` and `True` are no `true`. */
export function oneOf<const Choice extends string | number | boolean>(
  ...choices: readonly Choice[]
): SettingRule<Choice> {
  return {
    allowed:
      choices.length > 2 ? `one of ${choices.join(', ')}` : choices.map((choice) => `\`${choice}\``).join(' or '),
    parse: (given) => choices.find((choice) => choice === given || String(choice) === given),
  };
}

export const yesOrNo: SettingRule<boolean> = oneOf(true, false);

/** Parses a structured value that was passed on the command line. */
export function fromJson(given: unknown): unknown {
  try {
    return typeof given === 'string' ? JSON.parse(given) : given;
  } catch {
    return undefined;
  }
}

/** `{ days }` with no other key. */
export function retention(min: number, max: number): SettingRule<{ readonly days: number }> {
  const rule = wholeNumber(min, max);
  return {
    allowed: `\`{ days }\` with ${rule.allowed}`,
    parse: (given) => {
      const { days: value, ...others } = Object(fromJson(given));
      const days = rule.parse(value);
      return days === undefined || Object.keys(others).length > 0 ? undefined : { days };
    },
  };
}

/** Lambda's own word for it in code; a yes or a no in `cdk.json`. */
export const tracingMode: SettingRule<Tracing> = {
  allowed: yesOrNo.allowed,
  parse: (given) => {
    const isOn = yesOrNo.parse(given);
    if (isOn === undefined) return Object.values(Tracing).find((mode) => mode === given);
    return isOn ? Tracing.ACTIVE : Tracing.DISABLED;
  },
};

/** What the first rule takes, or else what the second one takes. */
export function either<A, B>(first: SettingRule<A>, second: SettingRule<B>): SettingRule<A | B> {
  return {
    allowed: `${first.allowed}, or ${second.allowed}`,
    parse: (given) => first.parse(given) ?? second.parse(given),
  };
}

/** A text of some form. What the app itself makes is known at the deploy alone, and taken as it is. */
const textOf = (allowed: string, isAllowed: (text: string) => boolean): SettingRule<string> => ({
  allowed,
  parse: (given) => (typeof given === 'string' && (Token.isUnresolved(given) || isAllowed(given)) ? given : undefined),
});

/**
 * The ARN of a KMS key. An alias is not taken: a policy cannot grant the use of a key by its alias's ARN.
 *
 * @see https://docs.aws.amazon.com/kms/latest/developerguide/alias-authorization.html
 */
export const kmsKeyArn = textOf('the ARN of a KMS key, `arn:aws:kms:<region>:<account>:key/<id>`', (text) =>
  /^arn:aws[a-z-]*:kms:[a-z0-9-]+:\d{12}:key\/[A-Za-z0-9-]+$/.test(text),
);

/**
 * The ARN of an ACM certificate.
 *
 * @see https://docs.aws.amazon.com/acm/latest/userguide/acm-overview.html
 */
export const certificateArn = textOf(
  'the ARN of an ACM certificate, `arn:aws:acm:<region>:<account>:certificate/<id>`',
  (text) => /^arn:aws[a-z-]*:acm:[a-z0-9-]+:\d{12}:certificate\/[A-Za-z0-9-]+$/.test(text),
);

/** DNS: at most so many characters in a name, and 63 in a part of it. @see https://www.rfc-editor.org/rfc/rfc1035#section-2.3.4 */
const MAX_HOST_NAME = 253;
const HOST_LABEL = /^(?!-)[a-z0-9-]{1,63}(?<!-)$/;

/** A host name of at least two parts, as it is in a URL: no scheme, no path, no capital letter, no star. */
export const hostName = textOf('a host name in lower case, such as `hooks.example.com`', (text) => {
  const labels = text.split('.');
  return (
    text.length <= MAX_HOST_NAME &&
    labels.length > 1 &&
    labels.every((label) => HOST_LABEL.test(label)) &&
    // A last part of digits is an address, not a name.
    /[a-z]/.test(labels.at(-1) ?? '')
  );
});

/** The longest address that mail is sent to. @see https://www.rfc-editor.org/rfc/rfc5321#section-4.5.3.1 */
const MAX_EMAIL = 254;

/** One address; whether it is one of somebody, its confirmation shows. */
export const emailAddress = textOf(
  'one e-mail address',
  (text) => text.length <= MAX_EMAIL && /^[^\s@,;<>"]+@[^\s@,;<>"]+\.[a-z0-9-]+$/i.test(text),
);

/** @see https://docs.aws.amazon.com/AmazonCloudWatch/latest/monitoring/cloudwatch_concepts.html#Namespace */
export const namespace = textOf(
  'up to 255 letters, digits, spaces and `.-_/#:`, starting with a letter or digit but not `AWS/`',
  (text) => /^(?!AWS\/)[A-Za-z0-9][\w./#: -]{0,254}$/.test(text),
);
