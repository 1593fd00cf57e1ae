/**
 * A node's persistent storage: its files and a key-value store. Values are copied in and out, so only `set` changes
 * them.
 */
import { posix } from "node:path";
import { deserialize, serialize } from "node:v8";
import type { NodeBundle } from "../../../protocols/program.js";
import type { NodeDisk } from "./definition.js";
import { withCaller } from "./stack.js";

/** What the simulator needs of a node's in-memory file system, the `Volume` of files/volume.ts. */
export interface Files {
  readonly filesWritten: number;
  /** Makes the next `restart` undo the changes that were not durable at this time. */
  losePower(atMs: number): void;
  /** Closes all open files, and applies any loss of power. */
  restart(): void;
}

export class Disk implements NodeDisk {
  /** The node's file system. It is undefined until the node calls a function of node:fs. */
  volume: Files | undefined;
  /**
   * The paths that the node tried to read but did not find. Each has the stack of the first attempt, and the node's
   * bundled code, to which that stack refers.
   */
  readonly missing = new Map<string, { readonly bundle: NodeBundle; readonly stack: string }>();
  /** The files and folders that the node created. */
  readonly created = new Set<string>();
  /** The number of `set` and `delete` calls. */
  writes = 0;
  /** The `filesWritten` of earlier volumes, which `clear` has discarded. */
  #filesWrittenBeforeClear = 0;
  readonly #stored = new Map<string, Buffer>();
  readonly #beforeWrite: (() => void) | undefined;

  /** @param beforeWrite may throw, to prevent a call of `set` or `delete` */
  constructor(beforeWrite?: () => void) {
    this.#beforeWrite = beforeWrite;
  }

  /** A copy of the value, or undefined. */
  get<T = unknown>(key: string): T | undefined {
    const bytes = this.#stored.get(key);
    // Copy the bytes first, because deserialised typed arrays are views into them.
    return bytes && (deserialize(Buffer.from(new Uint8Array(bytes).buffer)) as T);
  }

  /**
   * Stores a copy of the value, which is durable immediately.
   * @throws Error for a value that `structuredClone` cannot copy
   */
  set(key: string, value: unknown): void {
    this.#beforeWrite?.();
    this.writes++;
    this.#stored.set(key, serialize(value));
  }

  has(key: string): boolean {
    return this.#stored.has(key);
  }

  delete(key: string): boolean {
    this.#beforeWrite?.();
    this.writes++;
    return this.#stored.delete(key);
  }

  keys(): string[] {
    return [...this.#stored.keys()];
  }

  /** The number of files that the node has modified, across all restarts. */
  get filesWritten(): number {
    return this.#filesWrittenBeforeClear + (this.volume?.filesWritten ?? 0);
  }

  get isEmpty(): boolean {
    return this.#stored.size === 0 && !this.volume?.filesWritten;
  }

  clear(): void {
    this.#stored.clear();
    this.#filesWrittenBeforeClear = this.filesWritten;
    this.volume = undefined;
  }
}

/** Packages probe these folders to detect their platform, and cope if files are missing. */
const SYSTEM_FOLDERS = ["/etc", "/proc", "/sys", "/usr", "/lib", "/run"];
/** Native add-on loaders probe these folders. Adding them to `files` would not help. */
const ADD_ON_FOLDER = /\/(build\/(Release|Debug)|prebuilds)$/;

const ADVICE = "if it is a project file, add it to `files` in the node's definition";

type Disks = readonly (Disk | undefined)[];

/** Totals for all nodes of a trial. Zero counts are omitted. */
export function diskUse(disks: Disks): { filesWritten?: number; diskWrites?: number } {
  const filesWritten = disks.reduce((sum, disk) => sum + (disk?.filesWritten ?? 0), 0);
  const diskWrites = disks.reduce((sum, disk) => sum + (disk?.writes ?? 0), 0);
  return { ...(filesWritten > 0 && { filesWritten }), ...(diskWrites > 0 && { diskWrites }) };
}

/**
 * Warns about files that nodes tried to read, but that the user may have forgotten to give them.
 * @returns an empty list, or one message that names the first such file and the code that tried to read it
 */
export function missingFiles(disks: Disks): string[] {
  const existingDisks = disks.flatMap((disk) => disk ?? []);
  const created = new Set(existingDisks.flatMap((disk) => [...disk.created]));

  const missing = new Map(
    existingDisks.flatMap((disk) =>
      [...disk.missing].filter(([path]) => !isExpectedToBeMissing(path, created)),
    ),
  );
  const [firstMissing] = missing;
  if (firstMissing === undefined) return [];
  const [path, { bundle, stack }] = firstMissing;
  const others = missing.size > 1 ? ` and ${missing.size - 1} more` : "";
  return [withCaller(`reading ${path}${others}, which no node has; ${ADVICE}`, bundle, stack)];
}

/**
 * Whether the path, or a folder above it, is one that packages probe or that some node created. A node's own state
 * files are always missing at its first start.
 */
function isExpectedToBeMissing(path: string, created: ReadonlySet<string>): boolean {
  if (path === "/") return false;
  if (SYSTEM_FOLDERS.includes(path) || ADD_ON_FOLDER.test(path) || created.has(path)) return true;
  return isExpectedToBeMissing(posix.dirname(path), created);
}
