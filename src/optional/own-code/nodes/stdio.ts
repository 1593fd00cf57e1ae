/** A node's stdin, stdout and stderr. Output goes to the trial's log, unless a listener captures stdout. */
import { Readable, Writable } from "node:stream";
import { StringDecoder } from "node:string_decoder";
import { STDERR, STDOUT } from "./descriptors.js";
import { guarded, perNode, running, type Callback } from "./loop.js";

/** Adds text to the log of the running node, unless its process has already exited or crashed. */
export function print(text: string): void {
  const { failure, world } = running();
  if (failure === undefined) world.print(text);
}

type OutputFd = typeof STDOUT | typeof STDERR;

/** Each stream is made when it is first used. */
class Stdio {
  #stdin: Readable | undefined;
  /** The output streams that exist so far, by file descriptor. */
  readonly #outputs: Writable[] = [];
  /** By file descriptor. A decoder holds back the bytes of an incomplete UTF-8 character until the next write. */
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
    return this.#output(STDOUT);
  }

  get stderr(): Writable {
    return this.#output(STDERR);
  }

  /**
   * Whether the node has used stdout or stderr as a stream, or has written raw bytes. Until then, `console.log` can
   * call `writeText` directly, because no stream can have been patched and no decoder is holding back bytes.
   */
  get hasOutputStream(): boolean {
    return this.#outputs.length > 0 || this.#decoders.length > 0;
  }

  /**
   * Queues data for stdin, to be delivered in the next input phase of the node's event loop.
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

  write(fd: OutputFd, bytes: Uint8Array): void {
    const decoder = (this.#decoders[fd] ??= new StringDecoder());
    this.writeText(fd, decoder.write(bytes));
  }

  writeText(fd: OutputFd, text: string): void {
    if (fd === STDERR || this.#onLine === undefined) return print(text);
    const lines = (this.#unfinishedLine + text).split(/\r?\n/);
    this.#unfinishedLine = lines.pop()!;
    // `guarded` calls the listener, and treats an error as an uncaught exception of the node.
    for (const line of lines) guarded(this.#onLine, [line]);
  }

  #output(fd: OutputFd): Writable {
    const write = (bytes: Buffer, _: unknown, done: () => void): void => {
      this.write(fd, bytes);
      done();
    };
    return (this.#outputs[fd] ??= Object.assign(new Writable({ write }), { fd, isTTY: false }));
  }
}

/** Returns the running node's `Stdio`. */
export const ownStdio = perNode(() => new Stdio());
