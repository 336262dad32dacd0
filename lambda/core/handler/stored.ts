/** @inline */
type AnyFunction = (...args: never) => unknown;

type Preserved =
  | string
  | number
  | bigint
  | boolean
  | null
  | undefined
  | Uint8Array
  | Set<string>
  | Set<number | bigint>
  | Set<Uint8Array>
  | readonly Preserved[]
  | { readonly [key: string]: Preserved };

/**
 * The type of a step result after storage: `toJSON` is applied, so a `Date` becomes a string, and methods are removed.
 * Big integers, bytes and sets of strings, numbers or bytes are preserved.
 */
export type Stored<T> = unknown extends T
  ? T
  : T extends Preserved
    ? T
    : T extends { toJSON(...args: never): infer Json }
      ? Json
      : T extends AnyFunction | symbol
        ? undefined
        : T extends ReadonlyMap<unknown, unknown> | Set<unknown>
          ? Record<never, never>
          : T extends readonly unknown[]
            ? number extends T['length']
              ? Stored<T[number]>[]
              : { [Index in keyof T]: Stored<T[Index]> }
            : T extends object
              ? {
                  [Key in keyof T as unknown extends T[Key] ? Key : T[Key] extends AnyFunction ? never : Key]: Stored<
                    T[Key]
                  >;
                }
              : T;

/**
 * Matches only if storage changes `T`, so that plain and generic step results keep their declared type. The mismatch is
 * not `never`, because that would leave the callback's parameter without a type when the result is destructured.
 */
export type IfConverted<T> = unknown extends T
  ? unknown
  : [Stored<T>] extends [T]
    ? { readonly converted: never }
    : unknown;
