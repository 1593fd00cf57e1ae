/** Names a function together with its place in the source. */
import type { Place } from "../records/profile.js";

/** For example "parse (src/parse.ts:12)". */
export function placeText({ name, file, line }: Place): string {
  const where = line === null ? file : `${file}:${line}`;
  // Some locations begin with parentheses of their own, which are removed so that they are not doubled.
  return `${name || "(anonymous)"}${where === "" ? "" : ` (${where.replace(/^\((.*)\)/, "$1")})`}`;
}
