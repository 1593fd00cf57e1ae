/**
 * Stops a benchmark that needs data for which no disk had room. In its place is a link to itself, which no program can
 * open. But a benchmark may skip what it cannot read, so its process also reports the attempt, in a file of the side.
 */
import fs from "node:fs";
import { dirname, join, resolve } from "node:path";
import { InputError } from "../../../shared/errors.js";
import { inspection } from "../../project/inspection.js";
import { isIn, realPath, statsOf } from "../../project/disk.js";
import { interceptFs, pathOf } from "./intercept.js";
import type { SideGuard } from "./origins.js";

export class NoRoom extends InputError {}

export const ROOM_ADVICE = "free some space, or set TMPDIR to a folder on a larger disk";
export const READERS = [
  "access",
  "exists",
  "stat",
  "open",
  "openAsBlob",
  "readFile",
  "copyFile",
  "opendir",
  "readdir",
];

/** The file in which a process reports what it has missed. */
export const markerOf = (mirror: string): string => join(mirror, ".hearsay-needed");

/** The original of the data that a process of this side has missed. */
export function neededData(mirror: string): string | undefined {
  return statsOf(markerOf(mirror)) && fs.readFileSync(markerOf(mirror), "utf8");
}

/** Makes this thread's reads of left-out data throw. */
export function guardLeftOut({ mirror, leftOut }: SideGuard): void {
  if (leftOut.length === 0) return;
  const cwd = process.cwd();
  const check = (given: string, listsTypes: boolean): void => {
    const reached = realPath(given);
    // A link to the data cannot be resolved either.
    const isLink = statsOf(reached)?.isSymbolicLink();
    const path = isLink ? resolve(dirname(reached), fs.readlinkSync(reached)) : reached;
    // A listing with types shows the data as a link, which a loop over the folder's files would skip.
    const listsData = listsTypes && path !== cwd;
    const needed = leftOut.find(
      ({ copy }) => isIn(copy, path) || (listsData && dirname(copy) === path),
    );
    if (needed === undefined) return;
    if (neededData(mirror) === undefined) fs.writeFileSync(markerOf(mirror), needed.original);
    throw new Error(`no disk had room for a copy of ${needed.original}`);
  };
  for (const name of READERS) {
    interceptFs(name, (target, options) => {
      const given = pathOf(target);
      const listsTypes =
        name === "opendir" ||
        (options as { withFileTypes?: boolean } | null)?.withFileTypes === true;
      if (given !== null) inspection.asHarnessWork(() => check(given, listsTypes));
    });
  }
}
