import type { Source } from '../../lambda/authoring/define-sources.ts';
import { whyUnverifiable } from '../../lambda/authoring/preset-problems.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import { whyUnsignable } from '../../lambda/providers/engine/sign.ts';
import { codeSignerOf } from './code-signers.ts';
import { createSchemeSigner, type Signer } from './signer.ts';

/** A source whose deliveries the CLI can sign. */
export type SignableSource = Source & { readonly signer: Signer };

/** @throws UserError if the source's provider signs with a private key, or its scheme has no signer or cannot work. */
export function requireSignable(source: Source): SignableSource {
  const { name, provider } = source;
  const { scheme } = provider;
  const problem = whyUnverifiable(provider);
  if (problem !== undefined) throw new UserError(`The preset of ${name} cannot work. ${problem}`);
  if (scheme.kind !== 'code') {
    const why = whyUnsignable(scheme);
    if (why !== undefined) throw new UserError(`Cannot sign events for ${name}: ${why}`);
    return { ...source, signer: createSchemeSigner(scheme) };
  }
  if (scheme.privateKey === true) {
    throw new UserError(
      `Cannot sign events for ${name}: ${provider.name} signs with its private key. Send a test event from the provider.`,
    );
  }
  const signer = codeSignerOf({ ...provider, scheme });
  if (signer !== undefined) return { ...source, signer };
  throw new UserError(
    `Cannot sign events for ${name}: ${provider.name} uses a custom verifier. Send a test event from the provider, or use testReceiver.`,
  );
}
