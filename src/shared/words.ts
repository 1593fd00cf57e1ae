/** Formats lists for use in English sentences. */

/** "a", "a and b", "a, b and c". */
export function listInWords(parts: readonly string[]): string {
  return parts.length < 2
    ? parts.join("")
    : `${parts.slice(0, -1).join(", ")} and ${parts.at(-1)!}`;
}

const NAMES_MAX = 3;

/**
 * Lists the first names and counts the rest: "a, b, c and 2 more".
 * @param count how many there are in all, if `names` has only some of them
 */
export function firstInWords(names: readonly string[], count = names.length): string {
  const shown = names.slice(0, NAMES_MAX);
  const rest = count - shown.length;
  return listInWords(rest > 0 ? [...shown, `${rest} more`] : shown);
}
