/** Helpers for JSON and YAML values that have not been validated yet. */

export type Mapping = Readonly<Record<string, unknown>>;

export const isMapping = (value: unknown): value is Mapping =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** Parses JSON, or returns undefined. For user files, use parseJson in records/json-text.ts, which reports errors. */
export function jsonIn(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Parses a JSON object. Returns undefined for any other text. */
export function mappingIn(text: string): Mapping | undefined {
  const value = jsonIn(text);
  return isMapping(value) ? value : undefined;
}
