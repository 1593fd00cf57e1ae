/** How messages about copies name files. */
import { announceWarnings } from "../../../shared/step-findings.js";
import { pathLabel } from "../../../shared/text/file.js";
import { formatBytes, formatCount } from "../../../shared/units.js";

const NAMED_MAX = 3;

/** "a, b, c and 5 more" */
export function firstFew(names: readonly string[]): string {
  const rest = names.length - NAMED_MAX;
  return names.slice(0, NAMED_MAX).join(", ") + (rest > 0 ? ` and ${formatCount(rest)} more` : "");
}

export const labelsOf = (paths: readonly string[]): string =>
  firstFew(paths.map((path) => pathLabel(path)));

export const withSize = ({ path, bytes }: { path: string; bytes: number }): string =>
  `${pathLabel(path)} (${formatBytes(bytes)})`;

/** A command prints each text once, however many sides it has. */
export const warn = (text: string): void => announceWarnings({ [text]: text });
