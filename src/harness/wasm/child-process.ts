/** Starts and queries the child processes of `hearsay wasm`. Their entry point is bench/wasm/child.ts. */
import { TrialFailure } from "../../shared/errors.js";
import { AskedProcess, forkChild } from "../tasks/processes/asked-process.js";
import type { Reply, Request } from "../tasks/wasm/messages.js";

export class WasmChild extends AskedProcess<Request, Reply> {
  readonly #name: string;

  /**
   * @param name the child's name in messages
   * @param flags V8's flags
   */
  constructor(name: string, flags: readonly string[] = []) {
    super(forkChild({ file: ["bench", "wasm-child.js"], flags }));
    this.#name = name;
  }

  /** @throws TrialFailure when the child fails, ends or hangs: it cannot be used again */
  override async ask(request: Request): Promise<Reply> {
    try {
      return await super.ask(request);
    } catch (error) {
      this.stop();
      throw new TrialFailure(`${this.#name}: ${(error as Error).message}`);
    }
  }
}

/** Sends one request to a new child process, then stops it. */
export async function askOnce(
  name: string,
  flags: readonly string[],
  request: Request,
): Promise<Reply> {
  const child = new WasmChild(name, flags);
  using cleanUp = new DisposableStack();
  cleanUp.defer(() => child.stop());
  return await child.ask(request);
}

/**
 * Runs `work`, and ignores its error if `signal` has aborted. Ctrl-C also ends a child process that has only just
 * started, because that still belongs to the terminal's process group. The resulting error is not a real failure.
 */
export async function untilStopped(signal: AbortSignal, work: () => Promise<void>): Promise<void> {
  try {
    await work();
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}
