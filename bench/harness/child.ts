/** One of the sampler's child processes, asked directly: what src/gate/messages.ts names. */
import { execFileSync, fork } from "node:child_process";
import { join } from "node:path";
import type { Reply, Request } from "../../src/gate/messages.js";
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

  /** As src/gate/cores.ts does; before the first answer, threads that are yet to start would be moved too. */
  moveTo(core: number): void {
    execFileSync("taskset", ["-pc", String(core), String(this.#child.pid)], { stdio: "ignore" });
  }

  stop(): void {
    this.#child.kill("SIGKILL");
  }
}
