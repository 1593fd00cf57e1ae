/** The context that every command receives: system services, the command line, progress display and Ctrl-C handling. */
import { createProgress, writeOverProgress, type Progress } from "../terminal/progress.js";
import type { Host } from "./host.js";

export interface Context extends Omit<Host, "stderr"> {
  /** Prints whole lines, even with --quiet. */
  readonly stderr: { readonly write: (text: string) => void };
  /** The command line, without node and script. Records store it. */
  readonly args: readonly string[];
  /** Prints a line on stderr, unless --quiet is given. */
  readonly note: (line: string) => void;
  /** Creates a progress display without catching Ctrl-C, for work that needs no clean shutdown. */
  readonly progress: () => Progress;
  /**
   * Runs long work with a progress display. The first Ctrl-C aborts `signal`, the second ends the
   * process.
   * @param stopping printed at the first Ctrl-C
   */
  readonly watch: <T>(work: (watched: Watched) => Promise<T>, stopping?: string) => Promise<T>;
}

export interface Watched {
  readonly progress: Progress;
  readonly signal: AbortSignal;
}

export function createContext(host: Host, args: readonly string[], isQuiet: boolean): Context {
  const newProgress = (): Progress => createProgress(host.stderr, isQuiet, host.clock);
  const stderr = { write: (text: string) => writeOverProgress(text, host.stderr) };
  return {
    ...host,
    stderr,
    args,
    note: (line) => {
      if (!isQuiet) stderr.write(`${line}\n`);
    },
    progress: newProgress,
    watch: async (work, stopping = "stopping") => {
      const progress = newProgress();
      const interrupt = host.catchInterrupt(() => {
        progress.note(`${stopping}; Ctrl-C again to quit at once`);
      });
      try {
        return await work({ progress, signal: interrupt.signal });
      } finally {
        progress.end();
        interrupt.release();
      }
    },
  };
}
