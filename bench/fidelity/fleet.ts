/**
 * Manages real processes of one system on loopback: starts them, reads their output line by line,
 * and kills them. None outlives this process: `close` kills them, or else the kernel does
 * (setpriv).
 */
import { spawn, type ChildProcess } from "node:child_process";
import { accessSync, constants, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { createInterface } from "node:readline";

export interface Line {
  readonly member: string;
  readonly text: string;
  /** The time at which the line arrived, from `performance.now`. */
  readonly at: number;
}

/** Path of a program, as a shell would find it. */
export function findProgram(name: string): string | undefined {
  // Daemons are in sbin, which is not on every PATH.
  const folders = [...(process.env.PATH ?? "").split(delimiter), "/usr/sbin"];
  return folders.map((folder) => join(folder, name)).find(isProgram);
}

function isProgram(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

export class Fleet {
  /** A folder for the files of the members. It is removed with the fleet. */
  readonly folder = mkdtempSync(join(tmpdir(), "hearsay-fidelity-"));
  readonly lines: Line[] = [];
  readonly #members = new Map<string, ChildProcess>();
  readonly #listeners = new Set<() => void>();
  readonly #signal: AbortSignal;
  /** A member that exited with an error, and its last output. */
  #failure: string | undefined;
  readonly #close = (): void => this[Symbol.dispose]();

  readonly #keeps: RegExp;

  /**
   * @param keeps the pattern of lines to keep, because logs are long
   * @param signal ends every wait, and so the measurement
   */
  constructor(keeps: RegExp, signal: AbortSignal) {
    this.#keeps = keeps;
    this.#signal = signal;
    process.once("exit", this.#close);
  }

  /** @throws Error when it cannot be started */
  start(member: string, program: string, args: readonly string[]): void {
    const guard = findProgram("setpriv");
    const command = guard === undefined ? [program] : [guard, "--pdeathsig", "KILL", program];
    const child = spawn(command[0]!, [...command.slice(1), ...args], {
      cwd: this.folder,
      // The programs of vde end when their input does.
      stdio: ["pipe", "pipe", "pipe"],
    });
    this.#members.set(member, child);
    let last = "";
    for (const stream of [child.stdout, child.stderr]) {
      createInterface({ input: stream }).on("line", (text) => {
        if (/error/i.test(text)) last = text.trim();
        if (!this.#keeps.test(text)) return;
        this.lines.push({ member, text, at: performance.now() });
        for (const listener of this.#listeners) listener();
      });
    }
    child.on("close", (code) => {
      if (code === 0 || this.#members.get(member) !== child) return;
      this.#failure ??= `${member} has exited: ${last || `code ${code}`}`;
      for (const listener of this.#listeners) listener();
    });
    // A failed start shows as a timeout in the wait for the member's first line.
    child.on("error", () => undefined);
  }

  get members(): readonly string[] {
    return [...this.#members.keys()];
  }

  /** @throws Error when the member has ended, because its number may then belong to another process */
  pidOf(member: string): number {
    const child = this.#members.get(member);
    if (child?.pid !== undefined && child.exitCode === null && child.signalCode === null)
      return child.pid;
    throw new Error(`${member} is not running`);
  }

  /**
   * SIGKILL: the process cannot announce that it leaves.
   * @returns when it was sent
   */
  kill(member: string): number {
    this.#members.get(member)?.kill("SIGKILL");
    this.#members.delete(member);
    return performance.now();
  }

  /** SIGSTOP: it sends nothing more, and its connections stay open, as those of a dead host do. */
  freeze(member: string): number {
    this.#members.get(member)?.kill("SIGSTOP");
    return performance.now();
  }

  thaw(member: string): void {
    this.#members.get(member)?.kill("SIGCONT");
  }

  /** First matching line of each member that came at or after `from`. */
  firstLines(from: number, matches: (line: Line) => boolean): Map<string, Line> {
    const found = new Map<string, Line>();
    for (const line of this.lines) {
      if (line.at >= from && !found.has(line.member) && matches(line)) found.set(line.member, line);
    }
    return found;
  }

  /**
   * Waits until `done` returns true. It is called after every line.
   * @throws Error on a timeout, or when a member fails
   */
  async until(what: string, timeoutMs: number, done: () => boolean): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<undefined>();
    const check = (): void => {
      if (done()) resolve(undefined);
      else if (this.#failure !== undefined) reject(new Error(this.#failure));
    };
    const stop = (): void => reject(new Error(`waited ${timeoutMs / 1000} s in vain: ${what}`));
    const timer = setTimeout(stop, timeoutMs);
    this.#listeners.add(check);
    this.#signal.addEventListener("abort", stop);
    if (this.#signal.aborted) stop();
    check();
    try {
      await promise;
    } finally {
      clearTimeout(timer);
      this.#listeners.delete(check);
      this.#signal.removeEventListener("abort", stop);
    }
  }

  [Symbol.dispose](): void {
    for (const member of this.members) this.kill(member);
    process.off("exit", this.#close);
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 3 });
  }
}
