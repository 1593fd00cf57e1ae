/** Checks flags for Node and V8. */

const probedFlags = new Map<string, boolean>();

/**
 * Starts Node with the flag, because the accepted flags differ between versions. Flags that stop the script from
 * running, such as --version, are rejected.
 */
export function isNodeFlag(flag: string): boolean {
  if (!flag.startsWith("--")) return false;
  return probedFlags.getOrInsertComputed(flag, () => {
    const { spawnSync } = process.getBuiltinModule("node:child_process");
    // An arbitrary code that shows that the script ran.
    const probeExit = 7;
    const probe = [flag, "--eval", `process.exit(${probeExit})`];
    const { status } = spawnSync(process.execPath, probe, { timeout: 30_000 });
    return status === probeExit;
  });
}
