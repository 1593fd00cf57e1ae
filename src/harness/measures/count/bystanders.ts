/**
 * Finds the "bystanders": unedited rows of a change that edits only functions, some of which other rows run. Equal counts
 * alone are not enough, because changed data, settings or constants may slow a built-in function, or fill the memory.
 */
import { isSameWork } from "../../../records/timing/work.js";
import { Changes } from "../../sides/changes/suspects.js";
import type { CountedTarget } from "./pair.js";
import { editsOnlyWasmFunctions } from "./wasm-edits.js";

/** Ids of rows. */
export interface Bystanders {
  readonly all: ReadonlySet<string>;
  /** Those whose input no edited function can have made. Equal steps on another regex, say, may take any time. */
  readonly withSameInput: ReadonlySet<string>;
}

export async function bystandersAmong(rows: readonly CountedTarget[]): Promise<Bystanders> {
  if (rows.every(({ edits }) => edits.inCalls.size === 0))
    return { all: new Set(), withSameInput: new Set() };
  const changes = await Changes.between(rows[0]!.base.root!, rows[0]!.head.root!);
  const isEditOfFunctions = editsOnlyFunctions(changes);
  const isBystander = ({ work, digests }: CountedTarget): boolean =>
    work.isUnedited === true &&
    work.isEqual &&
    work.unseen === null &&
    !isSameWork(work) &&
    digests.base === digests.head &&
    work.changedFiles.length === work.changedFileCount &&
    work.changedFiles.every(isEditOfFunctions);
  // A function that runs at load or in a hook may make the input of any row of the file. Some row must show what it does now.
  const files = [...Map.groupBy(rows, ({ head }) => head.suite).values()].filter((ofFile) => {
    const called = new Set(ofFile.flatMap(({ edits }) => [...edits.inCalls]));
    return ofFile.every(({ edits }) => edits.inSetUp.isSubsetOf(called));
  });
  const idsIn = (some: typeof files) =>
    new Set(
      some
        .flat()
        .filter(isBystander)
        .map(({ id }) => id),
    );
  const hasUneditedSetUp = (ofFile: CountedTarget[]) =>
    ofFile.every(({ edits }) => edits.inSetUp.size === 0);
  return { all: idsIn(files), withSameInput: idsIn(files.filter(hasUneditedSetUp)) };
}

/** Makes a test for the scripts and WebAssembly modules that have changed only in their functions. */
export function editsOnlyFunctions(changes: Changes): (file: string) => boolean {
  const modules = new Map<string, boolean>();
  return (file) => {
    if (!file.endsWith(".wasm") || file.includes("node_modules/"))
      return changes.editsOnlyFunctions(file);
    return modules.getOrInsertComputed(file, () => editsOnlyWasmFunctions(changes.tops, file));
  };
}
