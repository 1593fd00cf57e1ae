/** Detects an attached debugger. Wall-clock limits are meaningless when a breakpoint can pause the process. */

/** true under --inspect, --inspect-brk and in VS Code's JavaScript Debug Terminal. Ask in the main thread. */
export function isDebugged(): boolean {
  return (
    process.features.inspector && process.getBuiltinModule("node:inspector").url() !== undefined
  );
}
