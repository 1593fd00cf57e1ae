/** Names the originals that the sides link to, and checks after a run that none has changed. */
import { sep } from "node:path";
import { packageRoot } from "../../../shared/artifacts.js";
import { deferNotice } from "../../../shared/deferred-notice.js";
import { TrialFailure } from "../../../shared/errors.js";
import { pathLabel } from "../../../shared/text/file.js";
import { formatBytes } from "../../../shared/units.js";
import { PACKAGES } from "../../project/manifests.js";
import { isIn, namesIn, realPath, statsOf } from "../../project/disk.js";
import { firstFew, labelsOf, warn, withSize } from "./notices.js";
import { stampOf } from "./receipts.js";
import { COPIED_BYTES_MAX, type Data } from "./room.js";
import { isPackageCache, isStandIn, type Listing } from "./tree.js";

export class OriginalChanged extends TrialFailure {}

type Stamps = Map<string, string>;

export class LinkedOriginals {
  readonly #before = new Map<string, { readonly isPackage: boolean; readonly stamps: Stamps }>();
  readonly #named = new Set<string>();

  /**
   * Starts to watch what a listing leaves linked.
   * @param data what is beyond the limit of a copy
   */
  add({ packages, programs, tops }: Listing, data: readonly Data[], projects: readonly string[]) {
    for (const { path, target } of packages) {
      this.#named.add(path.slice(0, path.lastIndexOf(sep + PACKAGES + sep) + 1) + PACKAGES);
      const folder = realPath(target);
      // A package that is linked to hearsay's checkout, or to a parent of the project, is not the benchmark's data.
      if (folder !== packageRoot && !projects.some((project) => isIn(folder, project)))
        this.#watch(folder, true);
    }
    for (const path of programs) this.#named.add(path);
    for (const path of [...programs, ...data.map(({ source }) => source)]) this.#watch(path, false);

    if (this.#named.size > 0) deferNotice(`linked, not copied: ${labelsOf([...this.#named])}`);
    const result = "so the benchmark gets a symbolic link to your original, and must not change it";
    if (data.length > 0) {
      const limit = formatBytes(COPIED_BYTES_MAX);
      warn(`a copy of at most ${limit} has no room for ${firstFew(data.map(withSize))}, ${result}`);
    }
    for (const { path } of tops.filter(isStandIn))
      warn(`${pathLabel(path)} has too many files to copy or to check, ${result}`);
  }

  has(path: string): boolean {
    return this.#before.has(path);
  }

  /** @throws OriginalChanged if anything differs from when it was added */
  check(): void {
    const changed = [...this.#before].flatMap(([top, { isPackage, stamps }]) => {
      const after = stampsOf(top, isPackage);
      const paths = new Set([...stamps.keys(), ...after.keys()]);
      return [...paths].filter((path) => stamps.get(path) !== after.get(path));
    });
    if (changed.length === 0) return;
    throw new OriginalChanged(
      `your original files changed during the run: ${labelsOf([...new Set(changed)])}. They were linked, not copied, so the benchmark may have written to them`,
    );
  }

  #watch(path: string, isPackage: boolean): void {
    if (!this.has(path)) this.#before.set(path, { isPackage, stamps: stampsOf(path, isPackage) });
  }
}

function stampsOf(path: string, isPackage: boolean, stamps: Stamps = new Map()): Stamps {
  const stats = statsOf(path);
  if (stats === undefined) return stamps;
  if (!stats.isDirectory()) {
    // Package managers make hard links to the files of packages, which sets their time of change.
    const stamp = isPackage ? [stats.mode, stats.size, stats.mtimeMs] : stampOf(stats);
    return stamps.set(path, stamp.join());
  }
  stamps.set(path, String(stats.mode));
  for (const name of namesIn(path)) {
    const child = path + sep + name;
    if (name !== ".git" && !isPackageCache(child)) stampsOf(child, isPackage, stamps);
  }
  return stamps;
}
