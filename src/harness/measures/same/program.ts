/**
 * Digests the program of a benchmark: all code and data that can affect its time.
 *
 * - The scripts that it loads count as a whole, less the functions that nothing in them refers to.
 * - A trial leaves out the files of the library and of other models, unless its code refers to them.
 * - Of a backend, in WebAssembly or TypeScript, only the kernels count that it can call.
 * - Data counts by its bytes, and a package by its loaded files, its manifest and its entries in the lockfile.
 *
 * A benchmark is observed at a small size, and may take other branches at its timed size. So whatever the code that ran
 * can name counts too: functions, imports, kernels and files.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { shortDigest } from "../../sides/changes/log.js";
import { Bundle, type Meaning, type Unit } from "./bundles.js";
import { modelOf } from "./edits.js";
import { SideFiles } from "./files.js";
import { ModuleParts } from "./module-part.js";

/** What one run of a benchmark has shown. */
export interface Observed {
  /** The offsets of the functions that ran, for each built script. */
  readonly ran: ReadonlyMap<string, readonly number[]>;
  /** The other files that the process has read so far, relative to the side's folder, with their digests. */
  readonly files: readonly (readonly [name: string, digest: string])[];
  /** The exports of WebAssembly modules that the benchmark has looked up or called. */
  readonly kernels: ReadonlySet<string>;
}

/** What is known about a benchmark without running it. */
export interface Subject {
  /** The built scripts that its processes and threads start from. */
  readonly entries: readonly string[];
  /** The backend that it times. Of the other, only the kernels count that it was seen to use for its inputs. */
  readonly backend: string;
  readonly usesAllKernels: boolean;
  /** Set for a trial of one model. */
  readonly model?: string | undefined;
}

/** The fields of the side's own package.json that Node reads. */
const LOADER_FIELDS = ["name", "type", "imports", "exports"];

export class Programs {
  readonly #root: string;
  readonly #files: SideFiles;
  /** By hex text or by path. */
  readonly #modules = new Map<string, ModuleParts>();
  readonly #codes = new Map<string, ReturnType<typeof codeOf>>();

  /** @param root the folder of a built commit */
  constructor(root: string) {
    this.#root = root;
    this.#files = new SideFiles(root);
  }

  digest(observed: Observed, subject: Subject): string {
    const ran = [...observed.ran].flatMap(([file, offsets]) => Bundle.of(file).unitsAt(offsets));
    // Many benchmarks are made by the same code.
    const key = [subject.backend, subject.model, ...ran.map(({ id }) => id)].join();
    const code = this.#codes.getOrInsertComputed(key, () => codeOf(ran, this.#files, subject));
    const { digest: codeDigest, words, named, packages, modules } = code;
    const isUsed = (name: string): boolean =>
      subject.usesAllKernels ||
      observed.kernels.has(name) ||
      (subject.backend === "wasm" && isNamed(name, words, subject));
    const data = [...named, ...observed.files.flatMap(([file]) => this.#files.dataBeside(file))];
    const manifests = [...packages].map((name) => `node_modules/${name}/package.json`);
    const parts = [
      ...observed.files.map(([file, digest]) => this.#fileDigest(file, isUsed, digest)),
      ...[...new Set([...data, ...manifests])].map((file) => this.#fileDigest(file, isUsed)),
      ...this.#files.lockEntries(packages),
      ...modules.map((hex) => this.#module(hex, () => Buffer.from(hex, "hex")).digest(isUsed)),
    ];
    return shortDigest([codeDigest, ...[...new Set(parts)].sort()].join("\n"));
  }

  /** @param logged its digest when it was read */
  #fileDigest(file: string, isUsed: (kernel: string) => boolean, logged?: string): string | null {
    const isModule = /^dist\/.*\.wasm$/.test(file);
    if (logged !== undefined && !isModule && file !== "package.json") return `${file} ${logged}`;
    const path = join(this.#root, file);
    if (!existsSync(path)) return `${file} is missing`;
    if (isModule) return this.#module(path, () => readFileSync(path)).digest(isUsed);
    if (file !== "package.json") return `${file} ${shortDigest(readFileSync(path))}`;
    const manifest = JSON.parse(readFileSync(path, "utf8")) as Record<string, unknown>;
    return JSON.stringify(LOADER_FIELDS.map((field) => manifest[field]));
  }

  #module(key: string, read: () => Uint8Array): ModuleParts {
    return this.#modules.getOrInsertComputed(key, () => new ModuleParts(read()));
  }
}

/** The digest of a benchmark's scripts, and what they refer to besides other scripts. */
function codeOf(ran: readonly Unit[], files: SideFiles, subject: Subject) {
  const { units, bundles, words, packages } = reachOf(ran, files, subject);
  // All top-level code runs when its script is loaded.
  const atLoad = [...bundles].flatMap((bundle) => bundle.units.filter(runsAtLoad));
  for (const unit of atLoad) if (!countsOnlyIfUsed(unit, subject)) units.add(unit);
  const unusedBySource = Map.groupBy(atLoad, ({ source }) => source);
  // This loop also visits the units that it adds.
  for (const unit of units) {
    for (const other of usedBy(unit, subject)) units.add(other);
    for (const other of unusedBySource.get(unit.source) ?? []) units.add(other);
    unusedBySource.delete(unit.source);
  }
  const modules = [...units].flatMap(({ shape }) => shape.modules);
  const named = [...words].flatMap((word) => files.dataNamed(word));
  return { digest: shortDigest(codeLines(units).join("\n")), words, named, packages, modules };
}

/** Whether the code may name this export. The engine joins the names of steps from parts, as in "pushPull" + "Act". */
function isNamed(name: string, words: ReadonlySet<string>, { model }: Subject): boolean {
  if (words.has(name)) return true;
  const prefix = model?.replaceAll("-", "");
  return !!prefix && name.toLowerCase().startsWith(prefix) && words.has(name.slice(prefix.length));
}

/** The list of all models. A trial takes only its own from it. */
const MODEL_LIST = "src/protocols/all.ts";

/** Each model's trial asks about the same thousands of units. */
const usedByUnit = new Map<Unit, readonly Unit[]>();

function usedBy(user: Unit, { model }: Subject): readonly Unit[] {
  const used = usedByUnit.getOrInsertComputed(user, () => user.meanings.flatMap(unitsOf));
  if (model === undefined || user.source.path !== MODEL_LIST) return used;
  return used.filter((unit) => (modelOf(unit.source.path) ?? model) === model);
}

function countsOnlyIfUsed({ source, node }: Unit, { model }: Subject): boolean {
  const isSeparate = /^(src\/library|(src|lowered)\/protocols\/[^/]+)\//.test(source.path);
  return model !== undefined && isSeparate && node.type.endsWith("Declaration");
}

/** The TypeScript backend runs this whenever its memory grows, which depends on the size and on earlier benchmarks. */
const ON_GROWTH = "bindMemory";

const runsAtLoad = ({ node }: Unit): boolean => node.type !== "FunctionDeclaration";
/** A backend imports nothing. Others call its exports as properties: `kernels.merkleDiff(…)`. */
const mayBeBackend = (bundle: Bundle): boolean => bundle.imports.length === 0;

/** The units that ran, all that they can call, the bundles that are loaded for them, and the words and packages in them. */
function reachOf(ran: readonly Unit[], files: SideFiles, subject: Subject) {
  const { entries, backend } = subject;
  const units = new Set(ran);
  const bundles = new Set<Bundle>();
  const words = new Set<string>();
  const packages = new Set<string>();
  const add = (meaning: Meaning): void => {
    for (const unit of unitsOf(meaning)) units.add(unit);
  };
  const load = (bundle: Bundle): void => {
    if (bundles.has(bundle)) return;
    bundles.add(bundle);
    for (const specifier of bundle.imports) loadImport(bundle, specifier);
  };
  const loadImport = (bundle: Bundle, specifier: string): Bundle | null => {
    const found = bundle.find(specifier);
    if (found === null) packages.add(/^(@[^/]+\/)?[^/]+/.exec(specifier)![0]);
    else load(found);
    return found;
  };
  // The exports of a script that is loaded by its path are used by name.
  const byPath = new Set(entries.map((file) => Bundle.of(file)));
  const follow = (unit: Unit): void => {
    const { bundle, shape } = unit;
    load(bundle);
    for (const other of usedBy(unit, subject)) units.add(other);
    for (const word of shape.words) {
      if (words.has(word)) continue;
      words.add(word);
      for (const file of files.scriptsNamed(word, backend)) byPath.add(Bundle.of(file));
    }
    for (const specifier of shape.imports)
      for (const [, meaning] of loadImport(bundle, specifier)?.exports() ?? []) add(meaning);
  };
  // Each pass follows the new units, and then adds the kernels that they name.
  for (let followed = 0; followed < units.size;) {
    const fresh = [...units].slice(followed);
    followed = units.size;
    fresh.forEach(follow);
    byPath.forEach(load);
    for (const bundle of bundles) {
      const isUsedByName = byPath.has(bundle) || mayBeBackend(bundle);
      if (!isUsedByName) continue;
      const isOtherBackend = bundle.isEnclosed && backend !== "ts";
      for (const [name, meaning] of bundle.exports())
        if (isNamed(name, words, subject) && (!isOtherBackend || name === ON_GROWTH)) add(meaning);
    }
  }
  return { units, bundles, words, packages };
}

function unitsOf(meaning: Meaning): Unit[] {
  if (typeof meaning === "string") return [];
  if (!(meaning instanceof Bundle)) return [meaning.unit];
  return mayBeBackend(meaning) ? [] : [...meaning.exports().values()].flatMap(unitsOf);
}

/**
 * One line for each unit: its shape, and what its names refer to. The order is by source file, because an unrelated
 * import can make esbuild split the same code into other chunks.
 */
function codeLines(units: ReadonlySet<Unit>): string[] {
  const ordered = [...Map.groupBy(units, ({ source }) => source).values()]
    .map((group) => group.sort((a, b) => a.node.start - b.node.start))
    .map((group) => ({ group, key: group.map(({ shape }) => shape.digest).join() }))
    .sort((a, b) => Number(a.key > b.key) - Number(a.key < b.key))
    .flatMap(({ group }) => group);
  const numbers = new Map(ordered.map((unit, number) => [unit, number]));
  const textOf = (meaning: Meaning): string => {
    if (typeof meaning === "string") return meaning;
    return meaning instanceof Bundle
      ? exportsText(meaning)
      : `${numbers.get(meaning.unit)}.${meaning.place}`;
  };
  // These exports are used by name.
  const exportsText = (bundle: Bundle): string =>
    [...bundle.exports()]
      .filter(([, meaning]) => unitsOf(meaning).some((unit) => numbers.has(unit)))
      .map(([name, meaning]) => `${name}=${textOf(meaning)}`)
      .join();
  const enclosed = new Set(ordered.map(({ bundle }) => bundle).filter((one) => one.isEnclosed));
  return [
    ...[...enclosed].map(exportsText),
    ...ordered.map(({ shape, meanings, bundle }) => {
      const imported = shape.imports.map((specifier) => bundle.find(specifier) ?? specifier);
      return [shape.digest, bundle.isEnclosed, ...[...meanings, ...imported].map(textOf)].join(" ");
    }),
  ];
}
