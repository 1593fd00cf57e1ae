/** JSON values as Maelstrom treats them: integers have any size, and the order of keys does not matter. */
import { isMapping } from "../../../shared/json.js";

const { rawJSON } = JSON as unknown as { rawJSON: (text: string) => object };
const LONG_INTEGER = /\d{16}/;

/** Parses JSON, keeping integers beyond 2^53 (such as Snowflake ids) as raw JSON, because doubles would round them. */
export function parseExact(text: string): unknown {
  if (!LONG_INTEGER.test(text)) return JSON.parse(text);
  return JSON.parse(text, (_, value: unknown, { source = "" }: { source?: string } = {}) =>
    /^-?\d+$/.test(source) && !Number.isSafeInteger(value) ? rawJSON(source) : value,
  );
}

/** Serialises a value with sorted keys, so that values can be compared as strings. Undefined becomes null. */
export function canonical(value: unknown): string {
  return JSON.stringify(value ?? null, (_, part: unknown) =>
    isMapping(part) && Object.keys(part).length > 1
      ? Object.fromEntries(Object.entries(part).sort(([a], [b]) => (a < b ? -1 : 1)))
      : part,
  );
}
