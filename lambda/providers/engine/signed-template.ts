import type { SignedPart } from './scheme.ts';

const PLACEHOLDERS: ReadonlyMap<string, 'body' | 'timestamp' | 'id'> = new Map([
  ['{body}', 'body'],
  ['{timestamp}', 'timestamp'],
  ['{id}', 'id'],
]);

/**
 * Parses a template of the signed content, such as `v0:{timestamp}:{body}`. Each placeholder may occur once, and all
 * other text is literal.
 *
 * @returns `undefined` for an unknown or repeated placeholder, or without `{body}`, because the body would be
 * unauthenticated.
 */
export function parseSignedTemplate(template: string): readonly SignedPart[] | undefined {
  const pieces = template.split(/(\{[^{}]*\})/).filter((piece) => piece !== '');
  const isUsable =
    pieces.includes('{body}') &&
    pieces.every((piece, at) => (PLACEHOLDERS.has(piece) ? pieces.indexOf(piece) === at : !/[{}]/.test(piece)));
  return isUsable ? pieces.map((piece) => PLACEHOLDERS.get(piece) ?? { text: piece }) : undefined;
}
