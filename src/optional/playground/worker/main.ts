/**
 * Entry point of the playground's web workers, the browser equivalent of `hearsay run`. The build replaces Node-only
 * modules with those in stand-ins/; see tools/build/playground.ts.
 */
import type { Modules, Reply, Request } from "../browser/jobs.js";
import { commandOf } from "../../../cli/run/typed-command.js";
import type { Protocol } from "../../../protocols/protocol.js";
import { addProtocol } from "../../../protocols/registry.js";
import { modelsOf } from "./describe.js";
import { runJob, Waiting } from "./job.js";
import { useModules } from "./stand-ins/wasm.js";

/** User-defined protocols, whose declarations the page prepends to this script. */
const userProtocols =
  (globalThis as { hearsayProtocols?: readonly Protocol[] }).hearsayProtocols ?? [];
// `built` tells the simulator where a user protocol's compiled code is. Here, that is its key in `Modules.own`.
for (const protocol of userProtocols) addProtocol({ ...protocol, built: protocol.id });

const send = (reply: Reply): void => postMessage(reply);

// With each job, the page sends the WASM modules that it has compiled.
addEventListener("message", ({ data }: MessageEvent<{ job: Request; modules: Modules }>) => {
  useModules(data.modules);
  void answer(data.job).then(send);
});

/** Runs a job and returns its last reply. "waiting" asks the user to confirm a large run. */
async function answer(job: Request): Promise<Reply> {
  try {
    if (job.wants === "models") send({ kind: "models", models: await modelsOf(userProtocols) });
    else if (job.wants === "command") send({ kind: "command", command: commandOf(job.words) });
    else await runJob(job, send);
    return { kind: "done" };
  } catch (error) {
    const { message } = error as Error;
    if (error instanceof Waiting) return { kind: "waiting", text: message };
    const isMemory = error instanceof RangeError && /memory|alloc/i.test(message);
    const text = isMemory ? "this browser ran out of memory: use fewer nodes" : message;
    return { kind: "failed", text };
  }
}
