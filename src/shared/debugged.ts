/** Detects an attached debugger. Wall-clock limits are meaningless when a breakpoint can pause the process. */

/** True under --inspect, --inspect-brk and VS Code's JavaScript Debug Terminal. Call it from the main thread. */
export function isDebugged(): boolean {
  return (
    process.features.inspector && process.getBuiltinModule("node:inspector").url() !== undefined
  );
}
