import { UserError } from '../../lambda/core/user-error.ts';

/**
 * Reads a stream, stopping as soon as it exceeds the limit. A pipe has no size to check beforehand.
 *
 * @throws UserError if the input is too large. The message refers to it as `name`.
 */
export async function readLimited(
  input: AsyncIterable<Uint8Array>,
  name: string,
  maxBytes: number,
): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of input) {
    bytes += chunk.length;
    if (bytes > maxBytes)
      throw new UserError(`${name} is too large: the limit is ${maxBytes.toLocaleString('en-US')} bytes.`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
