/** One statement of a policy in a template. */
export interface Statement {
  readonly Effect: string;
  readonly Action: string | readonly string[];
  readonly Resource: Arn | readonly Arn[];
  readonly Condition?: unknown;
}

/** An identity policy, inline or managed. */
export interface Policy {
  readonly PolicyDocument: { readonly Statement: readonly Statement[] };
}

/** An ARN in a template: a string, a reference, or a join of both. */
type Arn =
  | string
  | { readonly Ref: string }
  | { readonly 'Fn::GetAtt': readonly string[] }
  | { readonly 'Fn::Join': readonly [string, readonly Arn[]] };

export const asList = <T>(value: T | readonly T[]): readonly T[] => (isList(value) ? value : [value]);
const isList = <T>(value: T | readonly T[]): value is readonly T[] => Array.isArray(value);

/** Formats an ARN as text, replacing each reference with its logical ID. */
export function nameOf(arn: Arn): string {
  if (typeof arn === 'string') return arn;
  if ('Ref' in arn) return arn.Ref;
  if ('Fn::GetAtt' in arn) return arn['Fn::GetAtt'].join('.');
  const [separator, parts] = arn['Fn::Join'];
  return parts.map(nameOf).join(separator);
}

/** Each action on each resource, as `<action> <resource>`. */
export const grantsOf = (statements: readonly Statement[]): readonly string[] =>
  statements.flatMap(({ Action, Resource }) =>
    asList(Action).flatMap((action) => asList(Resource).map((resource) => `${action} ${nameOf(resource)}`)),
  );
