/** What a template literal makes of a missing or wrong value. An underscore separates words, as in `order_null`. */
const MISSING_VALUE = /(?<![\p{L}\p{N}])(?:undefined|null|NaN)(?![\p{L}\p{N}])|\[object Object\]/u;

/**
 * Returns a mistake if a name seems to lack the ID that makes it unique. Unrelated events would then share the name,
 * and all but one would be skipped. The error omits the name, which can hold payload data.
 */
export function findSuspectName(
  of: 'work.alsoOnce' | 'order.resource',
  name = '',
): { readonly warning: 'suspect-name'; readonly error: Error } | undefined {
  const [word] = MISSING_VALUE.exec(name) ?? [];
  return word === undefined
    ? undefined
    : { warning: 'suspect-name', error: new Error(`${of}: the name contains "${word}"`) };
}
