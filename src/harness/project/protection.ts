/** Holds what the running command has asked for. It imports nothing, so that a command's flags can set it. */

/**
 * How the processes that load the user's benchmarks are kept from the user's data:
 * - "isolated": the kernel discards or refuses writes outside the copy, and refuses all connections to other programs.
 * - "restricted": Node's permission model refuses such writes, and all connections, programs, threads and add-ons.
 * - "one at a time": nothing is refused. But only one process at a time runs a file, and always to its end.
 */
export type Protection = "isolated" | "restricted" | "one at a time";

export const protection: {
  wanted: Protection;
  /** Why isolation does not hold, or null if it does. Undefined until it has been probed. */
  obstacle?: string | null | undefined;
} = { wanted: "isolated" };

export function wantProtection(wanted: Protection): void {
  Object.assign(protection, { wanted, obstacle: undefined });
}
