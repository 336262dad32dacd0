/**
 * Adds the types that the public API names without exporting them, such as a preset's options. TypeDoc alone prints
 * only their names. To keep an internal type out of the reference, mark the member that names it `@hidden`.
 */
import {
  Comment,
  type Context,
  type DeclarationReflection,
  makeRecursiveVisitor,
  type ReferenceType,
  type Reflection,
  ReflectionKind,
  type SomeType,
  UnknownType,
} from 'typedoc';
import ts from 'typescript';
import { addToGroup, UNEXPORTED } from './groups.ts';

/** Converts each such type into the first module that names it. Call it before TypeDoc resolves references. */
export function addUnexportedTypes(context: Context): void {
  const [program] = context.programs;
  if (program === undefined) return;
  context.setActiveProgram(program);
  const added = new Set<ts.Symbol>();
  for (const module of context.project.children ?? []) {
    // An added type can name further types, so this repeats until a pass adds nothing.
    for (let before = -1; before < added.size;) {
      before = added.size;
      for (const reference of undescribedTypes(module)) {
        const symbol = symbolOf(program, reference);
        if (symbol === undefined || added.has(symbol)) continue;
        added.add(symbol);
        context.converter.convertSymbol(context.withScope(module), symbol);
        const reflection = context.getReflectionFromSymbol(symbol);
        if (reflection?.isDeclaration()) describeUnexported(reflection);
      }
    }
  }
  context.setActiveProgram(undefined);
}

/** Every reference in `reflection` to a type of this repository that no page describes. */
export function undescribedTypes(reflection: Reflection): readonly ReferenceType[] {
  const found: ReferenceType[] = [];
  const visitor = makeRecursiveVisitor({
    reference: (type) => void (isUndescribed(type) && found.push(type)),
    reflection: ({ declaration }) => visit(declaration),
  });
  const visit = (each: Reflection): void => {
    if (each.comment?.hasModifier('@hidden')) return;
    for (const type of typesOf(each)) type?.visit(visitor);
    each.traverse((child) => void (child.kindOf(ReflectionKind.TypeLiteral) || visit(child)));
  };
  visit(reflection);
  return found;
}

/** Removes "Extends" entries that name an unexported type. The inherited properties are listed anyway. */
function hideUnexportedBases(reflection: DeclarationReflection): void {
  const bases = reflection.extendedTypes?.filter((base) => {
    const named: ReferenceType[] = [];
    base.visit(makeRecursiveVisitor({ reference: (type) => void named.push(type) }));
    return !named.some(isUndescribed);
  });
  if (bases === undefined || bases.length === 0) delete reflection.extendedTypes;
  else reflection.extendedTypes = bases;
}

function typesOf(reflection: Reflection): readonly (SomeType | undefined)[] {
  if (reflection.isTypeParameter()) return [reflection.type, reflection.default];
  if (reflection.isParameter() || reflection.isSignature()) return [reflection.type];
  if (!reflection.isDeclaration()) return [];
  hideUnexportedBases(reflection);
  return [reflection.type, ...(reflection.extendedTypes ?? []), ...(reflection.implementedTypes ?? [])];
}

const isUndescribed = ({ reflection, refersToTypeParameter, symbolId }: ReferenceType): boolean =>
  reflection === undefined && !refersToTypeParameter && symbolId?.fileName?.includes('/node_modules/') === false;

function symbolOf(program: ts.Program, { symbolId }: ReferenceType): ts.Symbol | undefined {
  const declaration = program
    .getSourceFile(symbolId?.fileName ?? '')
    ?.statements.filter((each) => ts.isInterfaceDeclaration(each) || ts.isTypeAliasDeclaration(each))
    .find(({ name }) => name.text === symbolId?.qualifiedName);
  return declaration && program.getTypeChecker().getSymbolAtLocation(declaration.name);
}

function describeUnexported(reflection: DeclarationReflection): void {
  // A computed type serves type inference. Its definition would not help a reader, and names further internal types.
  if (isComputed(reflection.type)) {
    reflection.type = new UnknownType('/* computed */');
    delete reflection.typeParameters;
  }
  reflection.comment ??= new Comment();
  const { summary } = reflection.comment;
  summary.push({ kind: 'text', text: `${summary.length === 0 ? '' : '\n\n'}This type is not exported.` });
  addToGroup(reflection, UNEXPORTED);
}

const isComputed = (type: SomeType | undefined): boolean =>
  type?.type === 'intersection'
    ? type.types.some(isComputed)
    : type?.type === 'conditional' || type?.type === 'mapped' || type?.type === 'indexedAccess';
