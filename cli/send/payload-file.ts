/** Reads a payload that the user saved to a file. */
import { isUtf8 } from 'node:buffer';
import { decodeTextFile } from '../../lambda/core/encoding/text-file.ts';
import { oneLine, UserError } from '../../lambda/core/user-error.ts';
import { readBody } from '../../lambda/identity/parse-body.ts';
import { eventsAt } from '../../lambda/providers/engine/batch.ts';
import { looksLikeJson } from '../../lambda/providers/engine/form.ts';
import type { AnyPreset } from '../../lambda/providers/engine/preset.ts';
import { typesAt } from '../../lambda/providers/engine/read-location.ts';
import { describeInvalidJson } from './json-body.ts';
import { setFields } from './set-fields.ts';

/** Converts UTF-16 with a byte order mark to UTF-8. Returns `undefined` for any other file, and for a binary format. */
export function fromUtf16(provider: AnyPreset, file: Uint8Array): Uint8Array | undefined {
  if (provider.body === 'raw' || isUtf8(file)) return undefined;
  const text = decodeTextFile(file);
  // A body that is malformed on purpose, such as a mark alone, is sent unchanged.
  return text === undefined || text === '' ? undefined : Buffer.from(text);
}

/**
 * Removes the line break that an editor adds to a form, which would become part of its last value. A form encodes its
 * own line breaks. Returns `undefined` for any other file.
 */
export function withoutFinalLineBreak(provider: AnyPreset, file: Uint8Array): Uint8Array | undefined {
  if (provider.body !== 'json-or-form' || !isUtf8(file)) return undefined;
  const text = Buffer.from(file).toString();
  const trimmed = text.replace(/(?<![\r\n])[\r\n]+$/, '');
  return trimmed === text || looksLikeJson(text) ? undefined : Buffer.from(trimmed);
}

/**
 * The type of the file's first event, after `--set`. A preset's default type does not count, because a header may be
 * missing.
 *
 * @throws UserError if the file is not in the provider's format, or a function of the preset throws.
 */
export function typeInFile(
  provider: AnyPreset,
  file: Uint8Array,
  { set = [], header = {} }: { readonly set?: readonly string[]; readonly header?: Readonly<Record<string, string>> },
): string | undefined {
  if (readBody(provider, file) === undefined) throw new UserError(`The file ${describeInvalidJson(file)}.`);
  const { body } = setFields(file, set, provider.body === 'json-or-form');
  try {
    const [event] = eventsAt(provider, readBody(provider, body)?.value) ?? [];
    return typesAt({ ...provider, defaultType: undefined }, header, event)[0];
  } catch (error) {
    throw new UserError(`The preset ${provider.name} failed to read the body: ${oneLine(error)}`);
  }
}
