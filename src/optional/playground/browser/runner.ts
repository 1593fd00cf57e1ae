/**
 * Runs simulation jobs in a web worker. The worker's scripts and WASM modules ("parts") are embedded in the page in
 * compressed form; see src/report/playground/parts.ts.
 */
import { inflate } from "../../../browser/inflate.js";
import type { End, Modules, Reply, Request } from "./jobs.js";

interface Parts {
  /** A blob URL of the worker's code. */
  readonly script: string;
  readonly modules: Modules;
}

let parts: Promise<Parts> | undefined;

async function loadParts(): Promise<Parts> {
  const all = (selector: string) => [...document.querySelectorAll<HTMLElement>(selector)];
  const scripts = await Promise.all(all("[data-worker]").map((each) => inflate(each.textContent)));
  const compiled = all("[data-module]").map(async ({ dataset, textContent }) => {
    return [dataset["module"]!, await WebAssembly.compile(await inflate(textContent))] as const;
  });
  // The module with the empty name holds the built-in kernels. The others are the user's protocols.
  const { "": kernels, ...own } = Object.fromEntries(await Promise.all(compiled));
  const blob = new Blob(
    scripts.flatMap((script) => [script, "\n;"]),
    { type: "text/javascript" },
  );
  return { script: URL.createObjectURL(blob), modules: { kernels: kernels!, own } };
}

export function isEnd(reply: Reply): reply is End {
  return reply.kind === "done" || reply.kind === "waiting" || reply.kind === "failed";
}

/** Runs one job at a time. An idle worker is reused, so that its code stays compiled. */
export class Runner {
  #worker: Worker | undefined;
  #isBusy = false;
  /** Incremented at each stop, so that replies to an earlier job can be recognised and dropped. */
  #currentJobId = 0;

  /** Starts a job. Cancels the running job, and drops its remaining replies. */
  start(job: Request, onReply: (reply: Reply) => void): void {
    this.stop();
    const id = this.#currentJobId;
    const fail = (cause: string): void => {
      if (id !== this.#currentJobId) return;
      this.stop();
      onReply({ kind: "failed", text: `this browser could not run the simulation: ${cause}` });
    };
    (parts ??= loadParts())
      .then(({ script, modules }) => {
        if (id !== this.#currentJobId) return;
        const worker = (this.#worker ??= new Worker(script));
        this.#isBusy = true;
        worker.onmessage = ({ data }: MessageEvent<Reply>) => {
          if (id !== this.#currentJobId) return;
          this.#isBusy = !isEnd(data);
          onReply(data);
        };
        worker.onerror = ({ message }) => fail(message);
        worker.postMessage({ job, modules });
      })
      .catch((error: Error) => fail(error.message));
  }

  stop(): void {
    this.#currentJobId++;
    if (!this.#isBusy) return;
    this.#worker?.terminate();
    this.#worker = undefined;
    this.#isBusy = false;
  }
}
