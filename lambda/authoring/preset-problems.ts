/**
 * Finds the parts of a preset that cannot work. Synthesis reports them, and `send` and `doctor` refuse a scheme that
 * has one. Nothing throws at import, because that would stop the receiver's other sources.
 */
import { headerCaseProblems, headerNamesIn, identifyingPartsOf } from '../providers/engine/header-case.ts';
import { parseHeaderName } from '../providers/engine/location.ts';
import type { AnyPreset } from '../providers/engine/preset.ts';
import type { SignatureScheme } from '../providers/engine/scheme.ts';
import type { Source } from './source.ts';

type Check = readonly [isWrong: boolean, problem: string];

const failed = (checks: readonly Check[]): readonly string[] =>
  checks.flatMap(([isWrong, problem]) => (isWrong ? problem : []));

const invalidNames = (names: readonly string[]): readonly string[] =>
  names.flatMap((name) => (parseHeaderName(name) ? [] : `${JSON.stringify(name)} is not a valid header name.`));

/** Explains why the scheme can verify no delivery, or returns `undefined`. */
export function whyUnverifiable({ scheme }: AnyPreset): string | undefined {
  const names = headerNamesIn(scheme);
  const problems = [
    ...invalidNames(names),
    ...(scheme.kind === 'token' ? failed([[names.length === 0, 'The scheme has no header.']]) : []),
    ...(scheme.kind === 'code' || scheme.kind === 'token' ? [] : signatureProblems(scheme)),
  ];
  return problems.length === 0 ? undefined : `Every delivery is rejected. ${problems.join(' ')}`;
}

function signatureProblems({ header, field, format, signed, idHeader, timestamp }: SignatureScheme): readonly string[] {
  const signsField = signed.some((part) => typeof part === 'object' && 'json' in part && `${part.json}` === `${field}`);
  return failed([
    [header === undefined && field === undefined, 'The scheme has neither header nor field.'],
    [signed.includes('id') && idHeader === undefined, "The scheme signs 'id', but has no idHeader."],
    [signed.includes('timestamp') && timestamp === undefined, "The scheme signs 'timestamp', but has no timestamp."],
    [
      timestamp?.from === 'signature' && format.kind !== 'pairs',
      "A timestamp from 'signature' needs the format 'pairs'.",
    ],
    [
      field !== undefined && (signed.includes('body') || signsField),
      'A signature in the body cannot sign itself. Set signed to the other fields that it covers.',
    ],
    [
      format.kind === 'prefixed' && format.prefix.includes(','),
      "A prefix cannot contain a comma. Use the format 'versioned-list' or 'pairs'.",
    ],
  ]);
}

/** The problems for which synthesis fails: a header name that matches nothing, and a URL check that is never answered. */
export function fatalPresetProblems({ name, provider }: Source): readonly string[] {
  const unanswerable = (provider.handshake ?? []).flatMap((check) =>
    check.kind === 'echo-header' && !check.header.includes('challenge')
      ? `the URL check cannot echo ${check.header}. The header's name must contain "challenge", so that no credential is revealed`
      : [],
  );
  return [...headerCaseProblems(provider), ...unanswerable].map(
    (problem) => `source ${JSON.stringify(name)}: ${problem}`,
  );
}

/** Describes each problem of the source's preset, in whole sentences. */
export function presetProblems({ provider }: Source): readonly string[] {
  const { scheme, body, id, type, defaultType, classify, batch, headers } = provider;
  const identifying = headerNamesIn(identifyingPartsOf(provider));
  const unlisted = identifying.filter((name) => !headers.includes(name));
  const needsType = defaultType === undefined && classify === undefined;
  const readsFields = batch !== undefined || [...id, ...(needsType ? type : [])].flat().some((at) => 'json' in at);
  return [
    whyUnverifiable(provider) ?? [],
    invalidNames([...new Set([...identifying, ...headers, ...headerNamesIn(provider.handshake)])]),
    failed([
      [
        needsType && type.length === 0,
        'Every event is rejected, because no event has a type. Set type or defaultType.',
      ],
      [
        // A verifier may return a decoded payload, which has fields.
        (body === 'text' || body === 'raw') && scheme.kind !== 'code' && readsFields,
        `The preset reads fields, but a '${body}' body has no fields. Read headers instead, or change body.`,
      ],
      [
        batch !== undefined && unlisted.length > 0,
        `A large batch is split after it is queued, when only the listed headers are left. Add ${unlisted.join(', ')} to headers.`,
      ],
      [
        provider.unnamed === 'delivery' && headerNamesIn(provider.eventTime).length > 0,
        "With unnamed 'delivery' and a time from a header, equal bodies are duplicates whatever their time. Remove eventTime.",
      ],
    ]),
  ].flat();
}
