/**
 * A direct client for one of the sampler's child processes, with the requests of
 * src/harness/tasks/processes/messages.ts.
 */
import { execFileSync, fork } from "node:child_process";
import { join } from "node:path";
import type { Reply, Request } from "../../src/harness/tasks/processes/messages.js";
import { root } from "../built.ts";

export class Child {
  #child = fork(join(root, "dist/measure/child.js"), {
    execArgv: ["--expose-gc"],
    stdio: ["ignore", "ignore", "ignore", "ipc"],
  });

  /** Each kind of request is answered with its own fields of the reply. */
  ask(request: Request): Promise<Required<Reply>> {
    return new Promise((settle, reject) => {
      this.#child.once("message", (reply: Reply) => {
        if (reply.failure === undefined) settle(reply as Required<Reply>);
        else reject(new Error(reply.failure));
      });
      this.#child.send(request);
    });
  }

  /**
   * Pins the process, as src/harness/tasks/timer/cores.ts does. Call it after the first reply, or later threads
   * would be pinned too.
   */
  moveTo(core: number): void {
    execFileSync("taskset", ["-pc", String(core), String(this.#child.pid)], { stdio: "ignore" });
  }

  stop(): void {
    this.#child.kill("SIGKILL");
  }
}
