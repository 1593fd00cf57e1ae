/** The loader's warnings. They wait here, because it also runs in processes and threads whose output nobody sees. */
import type { Warnings } from "../step-findings.js";

export const loaderWarnings = new Set<string>();

/** The warnings since the last call, if there are any. */
export function takeLoaderWarnings(): Warnings | undefined {
  const entries = [...loaderWarnings.entries()];
  loaderWarnings.clear();
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}
