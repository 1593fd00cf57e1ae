/** Starts a child process, and sends it one request at a time. */
import { fork, type ChildProcess, type ForkOptions } from "node:child_process";
import { join } from "node:path";
import { artifact } from "../../../shared/artifacts.js";
import { TrialFailure } from "../../../shared/errors.js";
import { isolatedEnv } from "../../../shared/git-env.js";
import { announceWarnings, type Warnings } from "../../../shared/step-findings.js";
import { warn } from "../../sides/copies/notices.js";
import { shownMessage, withShownMessages } from "../../sides/copies/origins.js";
import { Confinement } from "./confinement.js";
import type { GuardNotice } from "./guard.js";
import { noteStop, Stopped, throwIfStopped, type Stop } from "./stops.js";
import { enqueue } from "./one-at-a-time.js";

/**
 * A request that takes longer counts as a hang. Even loading a thousand modules on a busy machine
 * takes less.
 */
const REPLY_MS_MAX = 180_000;

/** How to start a child process. */
export interface ChildSource {
  /** The segments of the entry file's path, below dist/. */
  readonly file: readonly string[];
  /** The checkout that has this dist/. Default: this package. */
  readonly hearsay?: string | undefined;
  /** Flags for V8 and Node. */
  readonly flags: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
  readonly cwd?: string;
  /** File descriptors that the child gets, from number 4 on. */
  readonly descriptors?: readonly number[];
  /** Set if it loads the user's benchmarks or their configuration: the folders that it may write to. */
  readonly writable?: readonly string[] | undefined;
  readonly isViteServer?: true;
}

export type Fork = (file: string, options: ForkOptions) => ChildProcess;

export function forkChild(
  { file, hearsay, flags, env, cwd, descriptors = [], writable, isViteServer }: ChildSource,
  start: Fork = fork,
): ChildProcess {
  const options: ForkOptions = {
    execArgv: [...flags],
    env: isolatedEnv(env),
    ...(cwd === undefined ? {} : { cwd }),
    stdio: ["ignore", "ignore", "ignore", "ipc", ...descriptors],
    // A terminal sends Ctrl-C to all processes of its foreground group. Only this process may handle it.
    detached: process.platform !== "win32",
  };
  const entry = hearsay === undefined ? artifact(...file) : join(hearsay, "dist", ...file);
  const startWith = (each: ForkOptions): ChildProcess => start(entry, each);
  if (writable === undefined) return startWith(options);
  return new Confinement(writable, isViteServer === true).start(options, startWith);
}

/** What any reply may have. */
interface Remarks {
  readonly warnings?: Warnings;
  /** With `failure`: the error's class and place. */
  readonly thrown?: string;
  /** With `failure`: see `missedData`. The rejection has it too. */
  readonly missed?: readonly string[];
}

/** A child process that answers each request with one reply. A reply with `failure` carries an error message. */
export class AskedProcess<Request extends object, Reply extends { readonly failure?: string }> {
  readonly #child: ChildProcess;
  readonly #confinement: Confinement | undefined;
  /** The reply to the request that is under way. */
  #waiting: PromiseWithResolvers<Reply> | undefined;
  /** Why the process ended. Every later request rejects with it. */
  #endReason: Error | undefined;
  /** Set once the process has joined those that run one at a time. */
  #queued: Promise<unknown> | undefined;
  /** The benchmark file of the latest request that named one. */
  #suite: string;

  /** @param suite what it runs, if its requests name no file */
  constructor(child: ChildProcess, suite = "") {
    this.#suite = suite;
    this.#child = child;
    this.#confinement = Confinement.of(child);
    // The child runs working copies of the user's files, but a message should name the originals.
    child.on("message", (sent: Reply & GuardNotice) =>
      this.#receive(withShownMessages(sent, this.#confinement !== undefined)),
    );
    child.on("error", (error) => this.#end(error));
    child.on("exit", (code, signal) => {
      const reason = `its process ended (${signal ?? `exit ${code}`})`;
      if (this.#queued !== undefined && code !== 0)
        this.#refuse({ suite: this.#suite, lacks: "end", name: reason });
      // A signal means that the child was killed, perhaps for lack of memory. `TrialFailure` lets callers tell that
      // from an error in the user's code.
      this.#end(signal === null ? new Error(reason) : new TrialFailure(reason));
    });
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  /**
   * Rejects when the child fails, ends or hangs. One request at a time.
   * @param patience multiplies the time limit. It may be Infinity
   */
  async ask(request: Request, patience = 1): Promise<Reply> {
    const { source = request } = request as { source?: object };
    this.#suite = (source as { suite?: string | null }).suite ?? this.#suite;
    if (this.#confinement?.runsOneAtATime && !this.#queued && !this.#endReason) {
      await (this.#queued = enqueue(this.#child));
      // After an unfinished run, another could overwrite what the file has put aside.
      throwIfStopped();
      this.#confinement.beganAt = Date.now();
    }
    if (this.#endReason !== undefined) throw this.#endReason;
    const waiting = (this.#waiting = Promise.withResolvers<Reply>());
    const timer =
      patience === Infinity ? undefined : setTimeout(() => this.#giveUp(), patience * REPLY_MS_MAX);
    try {
      // If sending fails, the child has exited. Its exit event reports the reason.
      this.#child.send(request, () => undefined);
      return await waiting.promise;
    } finally {
      clearTimeout(timer);
    }
  }

  stop(): void {
    // Without its channel, a process runs its file to the end, which may restore the user's data.
    if (!this.#confinement?.runsOneAtATime) this.#child.kill("SIGKILL");
    else if (this.#child.connected) this.#child.disconnect();
  }

  #receive(reply: Reply & GuardNotice & Remarks): void {
    if (reply.unreached !== undefined) {
      this.#confinement!.unreached = reply.unreached;
      return;
    }
    if (reply.stop !== undefined) {
      this.#refuse(reply.stop);
      if (reply.isHalted) this.#child.kill("SIGKILL");
      return;
    }
    const name = this.#confinement?.refused(this.pid, reply.failure);
    if (name !== undefined) this.#refuse({ suite: this.#suite, lacks: "access", name });
    if (this.#endReason !== undefined) return this.#end(this.#endReason);
    if (reply.warnings !== undefined) announceWarnings(reply.warnings);
    const waiting = this.#waiting;
    this.#waiting = undefined;
    if (reply.failure === undefined) return waiting?.resolve(reply);
    const thrown = reply.thrown === undefined ? "" : ` (${reply.thrown})`;
    const error = new Error(reply.failure.replace(/(?=\n|$)/, () => thrown));
    waiting?.reject(reply.missed?.length ? Object.assign(error, { missed: reply.missed }) : error);
  }

  /** The request under way fails when the child replies or exits. */
  #refuse(given: Stop): void {
    const stop = { ...given, suite: given.suite || this.#suite, name: shownMessage(given.name) };
    if (this.#confinement) this.#confinement.isUnfinished = true;
    // A late refusal must not leave the file out of the next comparison.
    if (!this.#confinement?.hasOutlivedCopy) noteStop(stop);
    this.#endReason ??= new Stopped(stop);
  }

  #giveUp(): void {
    // The user decides whether a file with real data is cut short.
    if (this.#queued !== undefined)
      return warn(`waiting for ${this.#suite} to reach its end, in process ${this.pid}`);
    const name = this.#confinement?.refused(this.pid);
    if (name !== undefined) this.#refuse({ suite: this.#suite, lacks: "access", name });
    this.#end(new Error("it did not respond"));
  }

  #end(error: Error): void {
    this.#endReason ??= error;
    this.#waiting?.reject(this.#endReason);
    this.#waiting = undefined;
    this.stop();
  }
}
