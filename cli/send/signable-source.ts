import type { Source } from '../../lambda/authoring/define-sources.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import { whyUnsignable } from '../../lambda/providers/engine/sign.ts';
import { codeSignerOf } from './code-signers.ts';
import { createSchemeSigner, type Signer } from './signer.ts';

/** A source whose deliveries can be signed here. */
export type SignableSource = Source & { readonly signer: Signer };

/** @throws UserError for a source whose provider signs with a private key, or in a way for which there is no signer. */
export function requireSignable(source: Source): SignableSource {
  const { name, provider } = source;
  const { scheme } = provider;
  if (scheme.kind !== 'code') {
    const why = whyUnsignable(scheme);
    if (why !== undefined) throw new UserError(`deliveries of ${name} cannot be signed here: ${why}`);
    return { ...source, signer: createSchemeSigner(scheme) };
  }
  if (scheme.privateKey === true) {
    throw new UserError(
      `nobody else can sign for ${provider.name}: it has a private key, and the secret here is not that`,
    );
  }
  const signer = codeSignerOf({ ...provider, scheme });
  if (signer !== undefined) return { ...source, signer };
  throw new UserError(
    `${provider.name} proves itself in a way of its own, which is only verified here and not imitated`,
  );
}
