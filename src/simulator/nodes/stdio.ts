/** A node's stdin, stdout and stderr. Output goes to the trial's log, unless a listener captures stdout. */
import { Readable, Writable } from "node:stream";
import { StringDecoder } from "node:string_decoder";
import { guarded, perNode, running, type Callback } from "./loop.js";

/** Adds text to the log of the running node. */
export function print(text: string): void {
  const { failure, world } = running();
  if (failure === undefined) world.print(text);
}

/** Each stream is made when it is first used. */
class Stdio {
  #stdin: Readable | undefined;
  /** These two arrays are indexed by file descriptor: 1 for stdout, 2 for stderr. */
  readonly #outputs: Writable[] = [];
  readonly #decoders: StringDecoder[] = [];
  #onLine: Callback | undefined;
  #unfinishedLine = "";

  get stdin(): Readable {
    const returnStdin = (): unknown => this.#stdin;
    this.#stdin ??= Object.assign(new Readable({ read() {} }), {
      fd: 0,
      ref: returnStdin,
      unref: returnStdin,
    });
    return this.#stdin;
  }

  get stdout(): Writable {
    return this.#output(1);
  }

  get stderr(): Writable {
    return this.#output(2);
  }

  /** Whether an output stream exists or raw bytes were written, which may have ended in the middle of a character. */
  get hasOutputStream(): boolean {
    return this.#outputs.length + this.#decoders.length > 0;
  }

  /**
   * Queues data for stdin, to be delivered later in this turn.
   * @param data null closes stdin
   */
  feed(data: string | Uint8Array | null): void {
    const bytes = data === null ? null : Buffer.from(data);
    running().onInput(() => this.stdin.push(bytes));
  }

  /** Captures stdout line by line. The listener runs synchronously, so no lines are lost if the node then exits. */
  takeLines(listener: (line: string) => unknown): void {
    this.#onLine = listener as Callback;
  }

  write(fd: 1 | 2, bytes: Uint8Array): void {
    this.writeText(fd, (this.#decoders[fd] ??= new StringDecoder()).write(bytes));
  }

  writeText(fd: 1 | 2, text: string): void {
    if (fd === 2 || this.#onLine === undefined) return print(text);
    const lines = (this.#unfinishedLine + text).split(/\r?\n/);
    this.#unfinishedLine = lines.pop()!;
    for (const line of lines) guarded(this.#onLine, [line]);
  }

  #output(fd: 1 | 2): Writable {
    const write = (bytes: Buffer, _: unknown, done: () => void): void => {
      this.write(fd, bytes);
      done();
    };
    return (this.#outputs[fd] ??= Object.assign(new Writable({ write }), { fd, isTTY: false }));
  }
}

export const ownStdio = perNode(() => new Stdio());
