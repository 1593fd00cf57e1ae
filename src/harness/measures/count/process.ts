/**
 * Sends requests to a child process that counts, checks or profiles the benchmarks of one file. The child runs
 * ../counter.ts, which is bundled as measure/counter.js.
 */
import { firstLineOf } from "../../../shared/errors.js";
import { protection } from "../../project/protection.js";
import { startOf, suiteLoader } from "../../tasks/processes/variant-process.js";
import { AskedProcess, forkChild } from "../../tasks/processes/asked-process.js";
import { USAGE_FLAGS } from "../usage/messages.js";
import {
  COUNT_FLAGS,
  type VariantReply,
  type VariantRequest,
  type ChildRequest,
} from "./messages.js";

/** The result of one request. "missing" means that the file does not declare the benchmark. */
export type Outcome<Value> =
  | { readonly status: "done"; readonly value: Value }
  | { readonly status: "missing" }
  | { readonly status: "failed"; readonly reason: string };

/** Node's flags for the child process, by the kind of request. */
const FLAGS = {
  count: COUNT_FLAGS,
  check: COUNT_FLAGS,
  "in-order": COUNT_FLAGS,
  alone: COUNT_FLAGS,
  results: [],
  usage: USAGE_FLAGS,
  "built-ins": [],
  try: [],
  profile: [],
} as const;

/** The time that a benchmark file gets to clean up. */
const CLOSE_MS_MAX = 10_000;

/**
 * Sends the requests one after another, to one shared process as far as possible. The last outcome comes when the
 * process has exited.
 * @returns the outcome of each; none is rejected
 */
export function inOneProcess<Value>(
  requests: readonly (VariantRequest | Promise<VariantRequest>)[],
  signal: AbortSignal,
): Promise<Outcome<Value>>[] {
  const child = new Child<Value>(signal);
  const send = async (request: VariantRequest, isLast: boolean): Promise<Outcome<Value>> => {
    if (requests.length === 1) return askInNewProcess(child, request);
    const outcome = await child.ask(request, { isAlone: false });
    // The shared process runs the file only once, so it may be past this benchmark already. An earlier benchmark may
    // also have broken this one. A new process rules out both.
    if (outcome.status !== "done") return askInNewProcess(child, request);
    if (isLast) await child.close();
    return outcome;
  };
  // A process must not hold up the others while it waits for a request that depends on another process.
  let previous: Promise<unknown> = Promise.allSettled(
    protection.wanted === "one at a time"
      ? requests.map((request) => Promise.resolve(request))
      : [],
  );
  return requests.map((request, at) => {
    const outcome = previous.then(async () => send(await request, at === requests.length - 1));
    previous = outcome;
    return outcome;
  });
}

/** Ends the running process, if any, and sends the request to a new one that serves no other request. */
async function askInNewProcess<Value>(
  child: Child<Value>,
  request: VariantRequest,
): Promise<Outcome<Value>> {
  await child.close();
  const outcome = await child.ask(request, { isAlone: true });
  await child.close();
  return outcome;
}

/** A child process that starts on demand: `ask` starts a new one if none is running, and `close` ends it. */
class Child<Value> {
  readonly #signal: AbortSignal;
  #process: AskedProcess<ChildRequest, VariantReply> | undefined;
  readonly #stop = (): void => {
    this.#signal.removeEventListener("abort", this.#stop);
    this.#process?.stop();
    this.#process = undefined;
  };

  constructor(signal: AbortSignal) {
    this.#signal = signal;
  }

  /** `isAlone` tells the process that no other request follows. */
  async ask(request: VariantRequest, { isAlone }: { isAlone: boolean }): Promise<Outcome<Value>> {
    try {
      this.#signal.throwIfAborted();
      const loader = await suiteLoader(request.source);
      this.#signal.throwIfAborted();
      this.#signal.addEventListener("abort", this.#stop);
      const { flags: userFlags, env, writable } = startOf(request.source);
      const flags = [...userFlags, "--expose-gc", ...FLAGS[request.ask]];
      this.#process ??= new AskedProcess(
        forkChild({ file: ["measure", "counter.js"], flags, env, writable }),
      );
      const { value } = await this.#process.ask({ ...request, loader, isAlone });
      return value === null ? { status: "missing" } : { status: "done", value: value as Value };
    } catch (error) {
      return { status: "failed", reason: firstLineOf(error) };
    }
  }

  async close(): Promise<void> {
    const timer = setTimeout(this.#stop, CLOSE_MS_MAX);
    // A process that has failed cannot clean up.
    await this.#process?.ask({ ask: "close" }).catch(() => undefined);
    clearTimeout(timer);
    this.#stop();
  }
}
