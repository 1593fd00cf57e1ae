/**
 * One side of a comparison: a folder in which the user's code may write. Every command makes its sides here, from the
 * files on disk (../working-copies.ts) or around a commit (../commits/side.ts). The steps: take a folder, which may hold the copy
 * of an earlier run (store.ts); `add` what it lacks (mirror.ts); `surround` it; run, `watched`; and `close` it.
 */
import { existsSync, mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { cleanUp, flushCleanup } from "../../../shared/cleanup.js";
import { deferNotice } from "../../../shared/deferred-notice.js";
import { Interrupted } from "../../../shared/errors.js";
import { isFolder } from "../../../shared/paths.js";
import { sum } from "../../../shared/statistics/sum.js";
import { pathLabel } from "../../../shared/text/file.js";
import { formatBytes } from "../../../shared/units.js";
import { announceWait } from "../../../shared/waits.js";
import { errorLineOf } from "../commits/step.js";
import { announceCopy, createAll, hasManyFiles, isLongCopy } from "./copying.js";
import { isIn, realPath, remove, statsOf } from "../../project/disk.js";
import { Edits, warnOfOriginals } from "./edits.js";
import { neededData, NoRoom, ROOM_ADVICE } from "./left-out.js";
import { LinkedOriginals } from "./linked.js";
import { Mirror, rootOf } from "./mirror.js";
import { neededToLoad, withLog } from "./neighbours.js";
import { firstFew, labelsOf, warn, withSize } from "./notices.js";
import { openCopies, type CopiedTree, type OpenCopy, type SideGuard } from "./origins.js";
import { isProject } from "./projects.js";
import { bytesOf, COPIED_BYTES_MAX, fit, leavesOf, type Data } from "./room.js";
import { secretsIn } from "./secrets.js";
import { storeWithRoom, type CopyStore, type Slot } from "./store.js";
import { isProgram, isStandIn, Lister, type Entry, type Listing } from "./tree.js";
import { redirectValue, SYSTEM_VARIABLE } from "./variables.js";

/** A comparison has two sides at a time. */
const SIDE_COUNT = 2;

export interface SidePlan {
  readonly kind: "working copy" | "commit";
  /** Real paths, none inside another. */
  readonly projects: readonly string[];
  /** The user's folder in which the side would run. */
  readonly cwd: string;
  /** The folders on the way to the benchmark files. They and `cwd` are never replaced by links. */
  readonly folders: readonly string[];
  /** The benchmark files. */
  readonly benches: readonly string[];
  /** Data outside the projects that is copied only if something names it. */
  readonly reachable?: readonly string[];
  /** The user's files and folders that a commit lacks. They are copied if a variable names a folder around them. */
  readonly ignored?: readonly string[];
  /** What may stay from an earlier run, and for a later one. */
  readonly reusable: readonly Entry[];
  /** The expected size of the comparison's largest side. */
  readonly bytes: number;
  /** The part of `bytes` that does not come through `add`. */
  readonly reservedBytes?: number;
  readonly signal?: AbortSignal | undefined;
}

/** What the open sides share. They lie on one disk, since that may decide a benchmark's speed. */
interface Comparison {
  readonly store: CopyStore;
  readonly bytesPerSide: number;
  readonly sides: Set<Side>;
  readonly linked: LinkedOriginals;
  announcedBytes?: number | undefined;
  hasAnnouncedCleanup?: true;
}

let comparison: Comparison | undefined;

export class Side implements OpenCopy {
  readonly plan: SidePlan;
  /** A folder beside the mirror, which is never kept. */
  readonly scratch: string;
  readonly leftOut: Data[] = [];
  hasLinkedData = false;
  readonly #comparison: Comparison;
  readonly #slot: Slot;
  readonly #mirror: Mirror;
  readonly #guards = new Map<string, Promise<SideGuard>>();
  #bytes = 0;
  #isSurrounded = false;

  /** @throws InputError if there is no place for it */
  constructor(plan: SidePlan) {
    flushCleanup();
    const key = [plan.kind, ...plan.projects];
    this.plan = plan;
    this.#comparison = comparison ?? newComparison(plan, key);
    this.#slot = this.#comparison.store.take(key);
    this.scratch = join(this.#slot.folder, "scratch");
    this.#mirror = new Mirror(this.#slot.folder, plan.projects);
    this.#mirror.prune(rootOf(plan.reusable));
    if (comparison === undefined) process.once("exit", closeAll);
    comparison = this.#comparison;
    comparison.sides.add(this);
    openCopies.set(this.mirror, this);
  }

  get mirror(): string {
    return this.#mirror.path;
  }

  get trees(): CopiedTree[] {
    const originals = new Set([...this.#mirror.tops, ...(this.plan.reachable ?? [])]);
    return [...originals].map((original) => ({ original, copy: this.copyOf(original) }));
  }

  copyOf(path: string): string {
    return this.#mirror.copyOf(path);
  }

  /**
   * Copies the listed entries, except where the side already has something.
   * @throws InputError if one cannot be copied
   */
  async add(listing: Listing): Promise<void> {
    const { projects, cwd, folders, reservedBytes = 0, signal } = this.plan;
    const { tops } = listing;
    const bounds = {
      limit: COPIED_BYTES_MAX - this.#bytes,
      room: this.#comparison.bytesPerSide - reservedBytes - this.#bytes,
    };
    const { linked, leftOut, bytes } = fit(tops, bounds, [cwd, ...folders]);
    this.#bytes += bytes;
    this.hasLinkedData ||= linked.length > 0 || tops.some(isStandIn);
    this.#comparison.linked.add(listing, linked, projects);
    for (const data of leftOut) this.leftOut.push(data);
    if (leftOut.length > 0) {
      const names = firstFew(leftOut.map(withSize));
      warn(`left out for lack of space: ${names}. If a benchmark needs that, ${ROOM_ADVICE}`);
    }
    const missing = this.#mirror.plan(tops, { linked, leftOut });
    this.#comparison.announcedBytes = announceCopy(missing, tops, this.#comparison.announcedBytes);
    await createAll(this.#mirror, missing, signal);
    if (this.#isSurrounded) this.surround();
  }

  /** Copies files or folders that the user's project has, and the side lacks. */
  async provide(paths: readonly string[]): Promise<void> {
    if (paths.length === 0) return;
    const lister = new Lister(this.#mirror.tops);
    const tops = [...new Set(paths.flatMap(withLog))].flatMap(
      (path) => lister.list(path, true) ?? [],
    );
    await this.add(lister.complete(tops));
  }

  /** Links all that lies around the copies, so that paths and package lookups outside the project work. */
  surround(): void {
    this.#isSurrounded = true;
    this.#mirror.surround([this.plan.cwd, ...this.plan.folders], neededToLoad(this.plan.benches));
  }

  /**
   * Call it before `surround`.
   * @returns a function that removes every link and file added since. If it returns false, something else has changed
   * too, and the side can only be closed.
   */
  checkpoint(): () => boolean {
    const bytes = this.#bytes;
    const restore = this.#mirror.checkpoint();
    return () => {
      this.#bytes = bytes;
      this.#isSurrounded = false;
      this.#guards.clear();
      return restore();
    };
  }

  guard(scripted: NodeJS.ProcessEnv): Promise<SideGuard> {
    const key = JSON.stringify(scripted);
    return this.#guards.getOrInsertComputed(key, () => {
      // Two scripts may name the same data, so each waits for the copies of those before it.
      const earlier = Promise.all(this.#guards.values());
      return earlier.then(() => this.#newGuard(scripted));
    });
  }

  /** Keeps the copy if it was long to make, and otherwise removes it. */
  close(): void {
    const { store, sides } = this.#comparison;
    if (!sides.delete(this)) return;
    openCopies.delete(this.mirror);
    cleanUp(() => {
      if (!this.#comparison.hasAnnouncedCleanup && hasManyFiles(this.mirror)) {
        this.#comparison.hasAnnouncedCleanup = true;
        announceWait(`cleaning up the copies in ${store.folder}`);
      }
      if (!this.#keep()) store.discard(this.#slot.folder);
    });
    if (sides.size > 0) return;
    comparison = undefined;
    process.off("exit", closeAll);
    deferNotice(undefined);
    cleanUp(() => {
      store.evict();
      const bytes = store.keptBytes(this.#slot.key);
      const isFirstRun = this.#slot.bytes === 0;
      if (bytes > 0 && isFirstRun)
        announceWait(`kept for the next run: ${formatBytes(bytes)} in ${store.folder}`);
    });
  }

  #keep(): boolean {
    const { store } = this.#comparison;
    const { reusable } = this.plan;
    const isShortOfSpace = store.isInProject || this.leftOut.length > 0;
    if (isShortOfSpace || !isLongCopy(reusable.flatMap(leavesOf))) return false;
    try {
      remove(this.scratch);
      const intact = this.#mirror.prune(rootOf(reusable), new Set(reusable.flatMap(secretsIn)));
      if (!isLongCopy(intact)) return false;
      this.#mirror.saveReceipts();
      store.keep(this.#slot, sum(intact, bytesOf));
      return true;
    } catch {
      // A process of the benchmark is still writing.
      return false;
    }
  }

  /** What must be copied before a variable can name this path in the side. Null if the variable stays as it is. */
  #lacking({ original, copy }: CopiedTree): string[] | null {
    const isInCopy = this.#mirror.isCopied(original);
    if (!existsSync(original)) {
      if (isInCopy && isFolder(dirname(original)) && !statsOf(dirname(copy)))
        mkdirSync(dirname(copy), { recursive: true });
      return [];
    }
    // Variables such as INIT_CWD name a whole project, and not data.
    const isWhole = isProject(original) || isIn(original, this.plan.cwd);
    if (!isInCopy && isWhole) return null;
    if (!isInCopy || !statsOf(copy)) return isProgram(realPath(original)) ? null : [original];
    const ignored = isWhole ? [] : (this.plan.ignored ?? []);
    return ignored.filter((path) => isIn(original, path) && !statsOf(this.copyOf(path)));
  }

  async #newGuard(scripted: NodeJS.ProcessEnv): Promise<SideGuard> {
    const variables: Record<string, string> = {};
    const missing: string[][] = [];
    const accept = (path: CopiedTree): boolean => {
      const lacking = this.#lacking(path);
      missing.push(lacking ?? []);
      return lacking !== null;
    };
    for (const [name, value = ""] of Object.entries({ ...process.env, ...scripted })) {
      if (SYSTEM_VARIABLE.test(name) && !(name in scripted)) continue;
      const redirected = redirectValue(value, this, accept);
      // The shell that sets up isolation drops a variable with another name.
      if (redirected !== value || !/^[A-Za-z_]\w*$/.test(name)) variables[name] = redirected;
    }
    await this.provide(missing.flat());
    const leftOut = this.leftOut.map(({ path }) => ({ original: path, copy: this.copyOf(path) }));
    const { mirror, trees } = this;
    const { ignored = [] } = this.plan;
    return { mirror, trees, variables, leftOut, ignored };
  }
}

function newComparison({ bytes, projects }: SidePlan, key: readonly string[]): Comparison {
  const needed = SIDE_COUNT * Math.min(bytes, COPIED_BYTES_MAX);
  const { store, room } = storeWithRoom(needed, key, projects[0]);
  const bytesPerSide = room / SIDE_COUNT;
  return {
    store,
    bytesPerSide,
    sides: new Set(),
    linked: new LinkedOriginals(),
  };
}

/** For a process that ends early, after a second Ctrl-C or an error. */
function closeAll(): void {
  for (const side of comparison?.sides ?? []) side.close();
}

/**
 * Runs the user's code in the open sides, and then checks the originals. These errors replace any result of `work`.
 * @throws OriginalChanged if something that stayed linked has changed
 * @throws NoRoom if data that was left out is needed, or may be why `work` has failed
 */
export async function watched<T>(work: () => Promise<T>): Promise<T> {
  if (comparison === undefined) return work();
  const { linked } = comparison;
  const sides = [...comparison.sides];
  const edits = editsOf(sides, linked);
  const [outcome] = await Promise.allSettled([work()]);
  warnOfOriginals(edits.changed());
  linked.check();
  const [needed] = sides.flatMap(({ mirror }) => neededData(mirror) ?? []);
  if (needed !== undefined) {
    const name = pathLabel(needed);
    throw new NoRoom(`the benchmark needs ${name}, but a copy has no room: ${ROOM_ADVICE}`);
  }
  if (outcome.status === "fulfilled") return outcome.value;
  const error = outcome.reason as Error;
  const leftOut = new Set(sides.flatMap((side) => side.leftOut.map(({ path }) => path)));
  const isStopped = error instanceof Interrupted || error.name === "AbortError";
  // Scripts are never left out.
  const lacksScript = /Cannot find (module|package)/.test(error.message);
  if (leftOut.size === 0 || isStopped || lacksScript) throw error;
  const reason = errorLineOf(error.message);
  throw new NoRoom(`no room to copy ${labelsOf([...leftOut])}: ${ROOM_ADVICE} (${reason})`);
}

function editsOf(sides: readonly Side[], linked: LinkedOriginals): Edits {
  const edits = new Edits();
  const originals = sides.flatMap(({ trees }) => trees.map(({ original }) => original));
  for (const path of originals) if (!linked.has(path)) edits.add(path, (each) => linked.has(each));
  return edits;
}
