/**
 * Lists the public API: every export, property and parameter that user code can refer to. It uses the compiler's
 * resolved types, so mapped and inherited properties are included.
 */
import { join } from 'node:path';
import ts from 'typescript';

/**
 * Maps each API path to the types that it can have, one per union member. For example, the path `stripe(0).mode` is the
 * `mode` property of the first parameter of `stripe`.
 */
export type ApiMembers = Readonly<Record<string, readonly string[]>>;

/** The depth needed to reach the options of a method's parameter, such as `Work.step(2).key`. */
const MAX_DEPTH = 3;

/** @param entryPoints Source files relative to `checkout`, by import specifier. */
export function readApiMembers(checkout: string, entryPoints: Readonly<Record<string, string>>): ApiMembers {
  const program = ts.createProgram(
    Object.values(entryPoints).map((file) => join(checkout, file)),
    {
      strict: true,
      module: ts.ModuleKind.NodeNext,
      types: ['node'],
      typeRoots: [join(checkout, 'node_modules/@types')],
    },
  );
  const checker = program.getTypeChecker();
  const members: Record<string, string[]> = {};

  const visit = (path: string, type: ts.Type, depth: number): void => {
    const variants = type.isUnion() ? type.types : [type];
    members[path] = [...new Set([...(members[path] ?? []), ...variants.map((each) => kindOf(checker, each))])].sort();
    if (depth === MAX_DEPTH) return;
    for (const variant of variants.filter((each) => each.flags & ts.TypeFlags.StructuredType)) {
      for (const property of variant.getProperties().filter(isOwnAndPublic)) {
        visit(`${path}.${property.name}`, checker.getTypeOfSymbol(property), depth + 1);
      }
      for (const signature of [...variant.getCallSignatures(), ...variant.getConstructSignatures()]) {
        for (const [index, parameter] of signature.parameters.entries()) {
          visit(`${path}(${index})`, checker.getTypeOfSymbol(parameter), depth + 1);
        }
      }
    }
  };

  for (const [specifier, file] of Object.entries(entryPoints)) {
    const source = program.getSourceFile(join(checkout, file));
    const module = source && checker.getSymbolAtLocation(source);
    if (module === undefined) throw new Error(`${file} is not a module`);
    for (const exported of checker.getExportsOfModule(module)) {
      const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
      if (symbol.flags & ts.SymbolFlags.Value)
        visit(`${specifier} ${exported.name}`, checker.getTypeOfSymbol(symbol), 0);
      if (symbol.flags & ts.SymbolFlags.Type) {
        visit(`${specifier} type ${exported.name}`, checker.getDeclaredTypeOfSymbol(symbol), 0);
      }
    }
  }
  return members;
}

/**
 * Describes a type for comparison between releases. Literals and primitives are returned as written. Structured types
 * become `object`, because renaming one breaks no caller, and type parameters become `unknown`.
 */
function kindOf(checker: ts.TypeChecker, type: ts.Type): string {
  if (type.flags & ts.TypeFlags.Instantiable) return 'unknown';
  return type.flags & ts.TypeFlags.StructuredType ? 'object' : checker.typeToString(type);
}

const isOwnAndPublic = ({ name, declarations = [] }: ts.Symbol): boolean =>
  !/^(__@|#|prototype$)/.test(name) &&
  declarations.every(
    (declaration) =>
      !declaration.getSourceFile().fileName.includes('/node_modules/') &&
      !(ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.NonPublicAccessibilityModifier),
  );
