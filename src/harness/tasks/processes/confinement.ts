/** Decides how a process that loads the user's benchmarks is protected, and gives it the only folders that it may write to. */
import type { ChildProcess, ForkOptions } from "node:child_process";
import { mkdirSync, mkdtempSync, symlinkSync } from "node:fs";
import { devNull, tmpdir } from "node:os";
import { join } from "node:path";
import { firstLineOf } from "../../../shared/errors.js";
import { terminalOnly } from "../../../shared/terminal-only.js";
import { namesIn, realPath, remove } from "../../project/disk.js";
import { protection, type Protection } from "../../project/protection.js";
import { markerOf } from "../../sides/copies/left-out.js";
import { warn } from "../../sides/copies/notices.js";
import { openCopies } from "../../sides/copies/origins.js";
import { hasRefusedConnection, isolatedCommand, usesNamespaces } from "../../sides/isolation.js";
import { saveChanges } from "./backups.js";
import { commandFolder } from "./quick-start.js";

function currentProtection(): Protection {
  if (protection.wanted === "one at a time") return "one at a time";
  return usesNamespaces() ? "isolated" : "restricted";
}

/** tsx keeps compiled files in this subfolder of the temporary folder. Without them, each process would compile anew. */
const TSX_CACHE = `tsx-${process.geteuid?.()}`;
const PREFIX = "hearsay-own-";
/** The errors of refusals that nothing else reports. An overlay can neither rename a folder (EXDEV), nor copy another user's (EOVERFLOW). */
const REFUSED = {
  isolated:
    /EROFS|EXDEV|EOVERFLOW|read-only file system|readonly database|unable to open database|ECONNREFUSED|connection refused/i,
  restricted: /permission model|has been restricted|unable to open database|process\.binding/i,
};
const DEVICES = [devNull, "/dev/stdout", "/dev/stderr"];

/** The flags of Node's permission model. The process gives up the last three once its loaders have started (guard.ts). */
function restrictions(folders: readonly string[], isViteServer: boolean): string[] {
  const paths = folders.flatMap((folder) => {
    const side = openCopies.get(folder);
    if (side === undefined) return folder;
    // The model follows links. So it gets only real copies, and none of a side in which links lead to the user's data.
    const copies = side.hasLinkedData ? [] : side.trees.map(({ copy }) => copy);
    return [markerOf(folder), ...copies.filter((copy) => realPath(copy) === copy)];
  });
  const writable = [...paths.flatMap((path) => [path, join(path, "*")]), ...DEVICES];
  return [
    "--permission",
    "--allow-fs-read=*",
    "--allow-inspector",
    // The guard refuses it any folder.
    "--allow-wasi",
    ...writable.map((path) => `--allow-fs-write=${path}`),
    // Vite and its plugins are add-ons.
    ...(isViteServer ? ["--allow-addons"] : []),
    "--allow-net",
    "--allow-child-process",
    "--allow-worker",
  ];
}

/** The limits of one process. */
export class Confinement {
  static readonly #ofChild = new WeakMap<ChildProcess, Confinement>();
  /** Those whose temporary folder is still to be removed. */
  static readonly #open = new Set<Confinement>();
  static readonly #discardAll = (): void => Confinement.#open.forEach((each) => each.#discard());
  /** Vite's server is exempt, since it only works for the process that runs. */
  readonly runsOneAtATime: boolean;
  /** As `GuardNotice.unreached`. */
  unreached: readonly string[] = [];
  /** Set if its file has not reached its end. */
  isUnfinished = false;
  /** When it began to run its file, if it runs one at a time. */
  beganAt: number | undefined;
  readonly #protection = currentProtection();
  readonly #temporary = realPath(mkdtempSync(join(tmpdir(), PREFIX)));
  readonly #folders: readonly string[];
  /** The copy that each folder was when the process started, if any. */
  readonly #copies: readonly unknown[];
  readonly #isViteServer: boolean;
  #hasEndedWell = false;

  /** @param folders real paths. The process also gets a temporary folder of its own. */
  constructor(folders: readonly string[], isViteServer: boolean) {
    this.#folders = folders;
    this.#copies = folders.map((folder) => openCopies.get(folder));
    this.#isViteServer = isViteServer;
    this.runsOneAtATime = this.#protection === "one at a time" && !isViteServer;
    Confinement.#open.add(this);
    // Not when the module loads: bisect loads a copy of it with each commit's benchmarks.
    process.off("exit", Confinement.#discardAll).once("exit", Confinement.#discardAll);
  }

  static of(child: ChildProcess): Confinement | undefined {
    return Confinement.#ofChild.get(child);
  }

  /** Whether its comparison has ended, and has closed its copy of the project. */
  get hasOutlivedCopy(): boolean {
    return this.#copies.some((copy, at) => copy && copy !== openCopies.get(this.#folders[at]!));
  }

  /** Calls `fork` with these options, changed so that the limits apply. */
  start(options: ForkOptions, fork: (options: ForkOptions) => ChildProcess): ChildProcess {
    const temporary = this.#temporary;
    // What hearsay and tsx compile there lasts only as long as the command, so the user's caches stay read-only.
    const cache = realPath(commandFolder() ?? temporary);
    if (process.platform !== "win32") {
      mkdirSync(join(cache, "tsx"), { recursive: true });
      symlinkSync(join(cache, "tsx"), join(temporary, TSX_CACHE));
    }
    const folders = [temporary, cache, ...this.#folders];
    const env = {
      ...options.env,
      TMPDIR: temporary,
      // It would name a folder that the process cannot write to.
      NODE_COMPILE_CACHE: undefined,
      ...(process.platform === "win32" && { TEMP: temporary, TMP: temporary }),
      HEARSAY_CACHE: cache,
      HEARSAY_PROTECTION: this.#protection,
    };
    const [execPath, ...args] = [
      ...(this.#protection === "isolated" ? isolatedCommand(folders) : []),
      process.execPath,
      ...(this.#protection === "restricted" ? restrictions(folders, this.#isViteServer) : []),
    ];
    // Windows ends any other child with its parent, as after a second Ctrl-C. This one must reach its file's end.
    const detached = this.runsOneAtATime || options.detached === true;
    const execArgv = [...args, ...options.execArgv!];
    const child = fork({ ...options, env, execPath, execArgv, detached });
    Confinement.#ofChild.set(child, this);
    return child.once("exit", (code) => {
      this.#hasEndedWell = code === 0;
      this.#discard();
    });
  }

  #discard(): void {
    const isCutShort = this.isUnfinished || !this.#hasEndedWell;
    if (this.beganAt !== undefined && isCutShort && Confinement.#open.has(this))
      this.#keepBackups(this.beganAt);
    try {
      if (Confinement.#open.has(this)) remove(this.#temporary);
      Confinement.#open.delete(this);
    } catch {
      // A program that the benchmark has started still writes there. The exit tries again.
    }
  }

  /** The file may have changed the user's data, and was to restore it from its temporary folder or its copy. */
  #keepBackups(sinceMs: number): void {
    const trees = this.#folders.flatMap((folder) => openCopies.get(folder)?.trees ?? []);
    for (const tree of trees) {
      try {
        saveChanges(tree, sinceMs, this.#temporary);
      } catch (error) {
        warn(`could not keep what a benchmark has written: ${firstLineOf(error)}`);
      }
    }
    if (namesIn(this.#temporary).every((name) => name === TSX_CACHE)) return;
    Confinement.#open.delete(this);
    warn(`kept ${this.#temporary}: a benchmark has not cleaned up, so it may hold a backup`);
  }

  /**
   * What the process has been refused so far, if anything. A library may catch the error, and then do other work.
   * @param failure the error of its latest request
   */
  refused(pid: number, failure = ""): string | undefined {
    const kind = this.#protection;
    if (kind === "one at a time") return undefined;
    if (this.unreached.length > 0) return `a connection (${terminalOnly(this.unreached[0]!)})`;
    const line = failure.split("\n").find((each) => REFUSED[kind].test(each));
    // Node's advice names a flag that hearsay does not pass on.
    if (line !== undefined)
      return `access (${terminalOnly(line.replace(/ Use --allow-.*/, "").trim())})`;
    return kind === "isolated" && hasRefusedConnection(`/proc/${pid}/net/snmp`)
      ? "a connection"
      : undefined;
  }
}
