/**
 * Finds the rows of rivals: packages that a project measures only for comparison. An update of one makes the project no
 * worse. While the package is unchanged, its row is judged unless it is a bystander with the same input, because it may
 * work on what the project has made, such as a schema.
 */
import { readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { isFile } from "../../../shared/paths.js";
import { TOOL_OR_DATA } from "../bench-forms.js";
import { importsIn } from "../../project/imports.js";
import { manifestIn } from "../../project/manifests.js";
import { isInSourceFolder } from "../../project/built.js";
import { SideFolder } from "../../project/folder.js";
import { MODULE } from "../../sides/changes/log.js";
import type { CountedTarget } from "./pair.js";
import { BENCH_PART, Changes, isBenchmarkOf } from "../../sides/changes/suspects.js";

/** A version range, a tag, an alias or an entry of a catalog. A path, a URL and a workspace's package are none. */
const FROM_REGISTRY = /^(npm:|catalog:|[^:/]*$)/;

function packagesOf(files: Iterable<string>): string[] {
  return [...files].flatMap((file) => /.*node_modules\/((@[^/]+\/)?[^/]+)/.exec(file)?.[1] ?? []);
}

/**
 * @param suites the benchmark files of all rows, counted or not
 * @param isSelection whether the project has further rows, as with --only
 * @returns the rival of each row that is not judged, by the row's id
 */
export async function unjudgedRivals(
  rows: readonly CountedTarget[],
  suites: readonly string[],
  isSelection: boolean,
  bystanders: ReadonlySet<string>,
): Promise<ReadonlyMap<string, string>> {
  const rivals = new Map<string, string>();
  const candidates = rows.filter(({ id, ran, use, work }) => {
    if (bystanders.has(id)) return packagesOf(ran).length > 0;
    const changed = packagesOf(use.loaded.difference(new Set(use.unchanged)));
    const isUpdated = (name: string) => changed.includes(name) && !TOOL_OR_DATA.test(name);
    return work.uncounted === null && packagesOf(ran).some(isUpdated);
  });
  if (candidates.length === 0) return rivals;

  const { base, head } = rows[0]!;
  const folder = new SideFolder(head.root!);
  const changes = await Changes.between(base.root!, head.root!);
  const isBench = isBenchmarkOf(suites);
  const isOwn = (file: string): boolean => changes.isProjectFile(file, isBench);
  const loaded = [...new Set(rows.flatMap(({ use }) => [...use.loaded]))];
  const mayRun = isSelection ? loaded.filter((file) => MODULE.test(file)) : [];
  const ownCode = [...mayRun, ...rows.flatMap(({ ran }) => ran)].filter(isOwn);
  if (ownCode.length === 0) return rivals;

  // A development dependency that the project's code imports is bundled into it.
  const sources = [...changes.unchangedFiles(), ...changes.edited()].filter(isInSourceFolder);
  const bundled = importedBy(folder.top, [...sources, ...loaded, ...ownCode].filter(isOwn));
  const ofBenchmarks = importedBy(
    folder.top,
    loaded.filter((file) => !file.includes("node_modules/")),
  );
  for (const row of candidates) {
    // The work of a native add-on is not counted.
    const addOns = [...row.use.loaded].filter((file) => file.endsWith(".node"));
    if ([...row.ran, ...addOns].some(isOwn)) continue;
    const suite = folder.nameOf(join(head.root!, row.head.suite!))!;
    const used = packagesOf(row.ran).filter(
      (name) => ofBenchmarks.has(name) && !TOOL_OR_DATA.test(name),
    );
    const isRival = (name: string) =>
      !bundled.has(name) && isForDevelopment(name, folder.top, suite);
    if (used.length > 0 && used.every(isRival)) rivals.set(row.id, used[0]!);
  }
  return rivals;
}

function importedBy(top: string, files: readonly string[]): Set<string> {
  const scripts = [...new Set(files)].filter(
    (file) => MODULE.test(file) && isFile(join(top, file)),
  );
  const names = scripts.flatMap((file) => importsIn(readFileSync(join(top, file), "utf8")));
  return new Set(packagesOf(names.map((name) => `node_modules/${name}`)));
}

/** Asks every package.json above the benchmark file. Nothing of one in a folder of benchmarks is shipped. */
function isForDevelopment(name: string, top: string, suite: string): boolean {
  let range: string | undefined;
  for (let folder = suite; folder !== ".";) {
    folder = posix.dirname(folder);
    const manifest = manifestIn(join(top, folder));
    const { dependencies, optionalDependencies, peerDependencies, devDependencies } = manifest;
    const shipped = { ...dependencies, ...optionalDependencies, ...peerDependencies }[name];
    const packed = [manifest.bundleDependencies, manifest.bundledDependencies].flat();
    if (packed.includes(name) || (shipped !== undefined && !BENCH_PART.test(`${folder}/`)))
      return false;
    range ??= shipped ?? devDependencies?.[name];
  }
  return range !== undefined && FROM_REGISTRY.test(range);
}
