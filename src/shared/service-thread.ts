/**
 * Runs hearsay's work on a second thread, while the caller blocks. Module hooks cannot await, and a process under
 * Node's permission model may start neither a program nor a thread once it has given up those rights. This thread keeps them.
 */
import type { SpawnSyncOptionsWithStringEncoding, SpawnSyncReturns } from "node:child_process";
import type { MessagePort } from "node:worker_threads";

/** `flag[0]` is 0 while a call is under way, and 1 once its outcome has been posted. */
const SOURCE = `
const { port, flag } = require("node:worker_threads").workerData;
port.on("message", async ({ source, args }) => {
  try {
    port.postMessage({ value: await eval(source)(...args) });
  } catch (error) {
    port.postMessage({ error });
  }
  Atomics.store(flag, 0, 1);
  Atomics.notify(flag, 0);
});`;

/** Its name, by which the guard of a scenario exempts it. */
export const SERVICE_THREAD = "hearsay service";

let thread: { readonly port: MessagePort; readonly flag: Int32Array } | undefined;

function startServiceThread(): NonNullable<typeof thread> {
  if (thread !== undefined) return thread;
  const { MessageChannel, Worker } = process.getBuiltinModule("node:worker_threads");
  const { port1, port2: port } = new MessageChannel();
  const flag = new Int32Array(new SharedArrayBuffer(4));
  const options = { eval: true, execArgv: [], workerData: { port, flag }, transferList: [port] };
  new Worker(SOURCE, { ...options, name: SERVICE_THREAD }).unref();
  return (thread = { port: port1, flag });
}

/** @param source the text of a function, which may be async and may use `require` */
export function onServiceThread(source: string, ...args: unknown[]): unknown {
  const { port, flag } = startServiceThread();
  Atomics.store(flag, 0, 0);
  port.postMessage({ source, args });
  Atomics.wait(flag, 0, 0);
  const { receiveMessageOnPort } = process.getBuiltinModule("node:worker_threads");
  const { value, error } = receiveMessageOnPort(port)!.message as { value: unknown; error?: Error };
  if (error !== undefined) throw error;
  return value;
}

/** `spawnSync`, for a compiler that hearsay itself needs in a benchmark's process. */
export function runCompiler(
  ...call: [program: string, args: string[], options: SpawnSyncOptionsWithStringEncoding]
): SpawnSyncReturns<string> {
  if (process.permission === undefined)
    return process.getBuiltinModule("node:child_process").spawnSync(...call);
  return onServiceThread(
    `require("node:child_process").spawnSync`,
    ...call,
  ) as SpawnSyncReturns<string>;
}
