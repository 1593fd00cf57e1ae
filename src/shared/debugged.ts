/** Whether a debugger may stop this process. Real time then says nothing about the code that runs. */

/** true under --inspect, --inspect-brk and in VS Code's JavaScript Debug Terminal. Ask in the main thread. */
export function isDebugged(): boolean {
  return (
    process.features.inspector && process.getBuiltinModule("node:inspector").url() !== undefined
  );
}
