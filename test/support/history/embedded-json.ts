const embed = (json: string): string => `["${json.replaceAll('\\', '\\u005c').replaceAll('"', '\\u0022')}"]`;

/** A text that has the value inside this many strings of JSON. */
export const insideStrings = (value: string, levels: number): string =>
  Array.from({ length: levels - 1 }).reduce<string>(embed, JSON.stringify([value]));
