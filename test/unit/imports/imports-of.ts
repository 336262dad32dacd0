import { posix } from 'node:path';
import { type ESTree, parseSync, Visitor } from 'vite';
import { COMPUTED } from './allowed.ts';

function specifierOf(source: ESTree.Expression): string {
  if (source.type === 'Literal') return String(source.value);
  return source.type === 'TemplateLiteral' ? source.quasis.map(({ value }) => value.raw).join('*') : COMPUTED;
}

/** Returns the packages and files that `code` imports. */
export function importsOf(file: string, code: string) {
  const found: { target: string; isTypeOnly: boolean }[] = [];
  const check = (source: ESTree.Expression | null, kind?: string): void => {
    if (source === null) return;
    const specifier = specifierOf(source);
    const target = specifier.startsWith('.') ? posix.join(file, '..', specifier) : specifier;
    found.push({ target, isTypeOnly: kind === 'type' });
  };
  const { program, errors } = parseSync(file, code);
  if (errors[0] !== undefined) throw new SyntaxError(`${file}: ${errors[0].message}`);
  new Visitor({
    ImportDeclaration: ({ source, importKind }) => check(source, importKind),
    ExportNamedDeclaration: ({ source, exportKind }) => check(source, exportKind),
    ExportAllDeclaration: ({ source, exportKind }) => check(source, exportKind),
    ImportExpression: ({ source }) => check(source),
    TSImportType: ({ source }) => check(source, 'type'),
    CallExpression({ callee, arguments: [source] }) {
      if (callee.type === 'Identifier' && callee.name === 'require' && source?.type === 'Literal') check(source);
    },
  }).visit(program);
  return found;
}
