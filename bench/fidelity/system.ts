/** The interface of a real system, and the reasons to leave one out. */
import { execFileSync } from "node:child_process";
import type { ValidatedCase } from "../../src/records/validate/record.js";
import { findProgram } from "./fleet.js";

export interface FidelitySystem {
  readonly id: string;
  /**
   * Prepares the system for a start.
   * @returns the reason if it cannot start
   */
  readonly prepare: () => string | undefined;
  /** Name and version of what is installed. */
  readonly describe: () => string;
  /**
   * @param firstIndex number of the first case
   * @param onStep called with the name of each step
   */
  measure(
    signal: AbortSignal,
    firstIndex: number,
    onStep: (name: string) => void,
  ): Promise<ValidatedCase[]>;
}

/** Why programs of a Debian package cannot start. */
export function missingFrom(
  debianPackage: string,
  programs: readonly string[],
): string | undefined {
  const missing = programs.filter((program) => findProgram(program) === undefined);
  if (missing.length === 0) return undefined;
  return `${missing.join(" and ")} ${missing.length === 1 ? "is" : "are"} not installed (Debian: apt-get install ${debianPackage})`;
}

/** First line of a program's version text. */
export function versionOf(program: string, args: readonly string[]): string {
  const path = findProgram(program)!;
  return execFileSync(path, args, { encoding: "utf8" }).split("\n")[0]!.trim();
}
