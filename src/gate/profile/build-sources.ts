/**
 * Finds the source of the functions in a build of hearsay, and in a protocol that it has compiled. A package has no
 * source maps, so this reads the names in the WebAssembly module, and the comments with which esbuild starts each file
 * of a bundle. Lines come from the sources, where those are present.
 */
import { readFileSync } from "node:fs";
import type { Runtime } from "node:inspector";
import { basename, join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import type { Place } from "../../records/profile.js";
import { isFile, relativePath } from "../../shared/paths.js";
import { UNNAMED_MODULE } from "../../shared/unnamed-module.js";
import { WasmModule } from "../binary/module.js";
import { below, fileOf } from "../count/folder.js";

export interface Frame extends Place {
  /** Where a profile viewer finds the source. */
  readonly url: string;
  /** Set for code that a compiler has added to the caller. */
  readonly isHidden?: boolean;
}
export type Locate = (frame: Runtime.CallFrame) => Frame;

export interface Build {
  /** The folder that has dist/. */
  readonly root: string;
  /** URLs point into this folder instead, if `root` is a temporary checkout. */
  readonly repository?: string;
  /** The id of the built-in model that runs. */
  readonly model?: string | undefined;
  /** The folder of the user's protocol that runs. */
  readonly folder?: string | undefined;
}

/** The functions of a generated entry module, by the end of their names; see src/simulator/compile/entry.ts. */
const GENERATED: Readonly<Record<string, string>> = {
  Receive: "(message loop)",
  Act: "(tick)",
  Turns: "(turn loop)",
  Check: "(invariants)",
  Never: "(invariants)",
  NextWork: "(next work)",
};
/** The functions that lowering adds to steps that lack them; see src/simulator/compile/lower/lower.ts. */
const ADDED_TO_STEPS = new Map([
  ["measure", "(measures)"],
  ["onMessage", "(message loop)"],
  ["onTurn", "(turn loop)"],
]);
const ENTRY_MODULES = ["assembly/protocols.ts", "own/entry.ts"];
const FILE_COMMENT = /^(?:const enclosed .*)?\/\/ (.+\.[cm]?[jt]s|<stdin>)$/;
/** A file of hearsay in a bundle of a user's protocol. */
const PACKAGE_FILE = /(?:^\.\.|node_modules)\/(?:.*\/)?((?:assembly|src\/shared\/kernels)\/.*)/;
/** AssemblyScript names a function by its file: "assembly/kernels/merkle/merkleUpdate". */
const WASM_NAME = /^(?:export:)?((?:assembly|lowered|src|own|~lib)\/[^<]*)\/([^/<]+)/;

export class BuildSources {
  readonly #build: Build;
  readonly #lines = new Map<string, readonly string[]>();
  readonly #found = new Map<string, Frame>();
  #module: WasmModule | undefined;

  constructor(build: Build) {
    this.#build = build;
  }

  readonly locate: Locate = (frame) => {
    const { functionName, url, lineNumber, columnNumber } = frame;
    // V8's wrappers around calls into and out of WebAssembly.
    if (/^(js|wasm)-to-/.test(functionName))
      return { name: functionName, file: "", line: null, url: "", isHidden: true };
    const key = `${functionName} ${url} ${lineNumber} ${columnNumber}`;
    if (!this.#found.has(key))
      this.#found.set(key, url.startsWith("wasm:") ? this.#inWasm(frame) : this.#inScript(frame));
    return this.#found.get(key)!;
  };

  #inWasm({ functionName, columnNumber: offset }: Runtime.CallFrame): Frame {
    const name = this.#nameAt(functionName, offset) ?? functionName.replace(/^\$/, "");
    const [, path, bareName] = WASM_NAME.exec(name) ?? [];
    if (path === undefined) return { name, file: UNNAMED_MODULE, line: null, url: "" };
    return this.#inSource(`${path}.ts`, [bareName!]);
  }

  /** The name of a function of hearsay.wasm. Index and offset must both fit, because a node program is a module too. */
  #nameAt(functionName: string, offset: number): string | undefined {
    const index = /^wasm-function\[(\d+)\]$/.exec(functionName)?.[1];
    if (index === undefined) return undefined;
    const file = join(this.#build.root, "dist", "hearsay.named.wasm");
    const { functions, bytes } = (this.#module ??= new WasmModule(readFileSync(file)));
    const found = functions.find((each) => each.index === Number(index));
    return found?.body.byteOffset === bytes.byteOffset + offset ? found.name : undefined;
  }

  #inScript({ functionName: name, url, lineNumber }: Runtime.CallFrame): Frame {
    const bundle = fileOf(url);
    if (bundle === null) return { name, file: url, line: null, url };
    const lines = this.#linesOf(bundle);
    const start = lines.findLastIndex((text, at) => at <= lineNumber && FILE_COMMENT.test(text));
    if (start < 0)
      return { name, file: relativePath(this.#build.root, bundle), line: lineNumber + 1, url };
    const path = FILE_COMMENT.exec(lines[start]!)![1]!;
    const { root, folder } = this.#build;
    const isUsers = folder !== undefined && below(join(root, "dist"), bundle) === null;
    const known = isUsers ? pathInProtocol(path, basename(resolve(folder))) : path;
    const stems = stemsOf(name);
    return this.#inSource(known, [...stems, name], () =>
      stems.find((stem) => wasNumbered(stem, lines, start)),
    );
  }

  /**
   * @param path as the compilers know the file: "own/" is the folder of a user's protocol
   * @param names the possible names of the function, ending with the one that it has in the build
   * @param guess chooses the name if the source does not tell
   */
  #inSource(path: string, names: readonly string[], guess?: () => string | undefined): Frame {
    const { root, repository = root, model, folder = "" } = this.#build;
    const builtName = names.at(-1)!;
    if (ENTRY_MODULES.includes(path) && (model !== undefined || folder !== "")) {
      // The optimiser merges the equal loops of different models, so their own names would mislead.
      const role = Object.keys(GENERATED).find((end) => builtName.endsWith(end));
      const steps = model === undefined ? "own/steps.ts" : `src/protocols/${model}/steps.ts`;
      return this.#inSource(steps, [role === undefined ? builtName : GENERATED[role]!]);
    }
    const usersFile = path.startsWith("own/") ? resolve(folder, path.slice(4)) : undefined;
    const file = usersFile ? relativePath("", usersFile) : path.replace(/^lowered\//, "src/");
    const url = pathToFileURL(usersFile ?? join(repository, file)).href;
    const source = this.#linesOf(usersFile ?? join(root, file));
    const name = names.findLast((each) => declarationsOf(each, source).length > 0) ?? guess?.();
    const [line, ambiguous] = declarationsOf(name ?? "", source);
    // The helpers that lowering adds to steps, such as `modulo$`, stand for an operator or a call of the model.
    const isHidden = /\$\d*$/.test(builtName);
    const isAdded = usersFile !== undefined && line === undefined;
    return {
      name: (isAdded ? ADDED_TO_STEPS.get(builtName) : undefined) ?? name ?? builtName,
      file,
      line: ambiguous ? null : (line ?? null),
      url,
      isHidden,
    };
  }

  /** Empty for a missing file. */
  #linesOf(file: string): readonly string[] {
    if (!this.#lines.has(file))
      this.#lines.set(file, isFile(file) ? readFileSync(file, "utf8").split(/\r?\n/) : []);
    return this.#lines.get(file)!;
  }
}

/**
 * Translates a path in a bundle of a user's protocol. Those of its steps start from its folder, and those of its
 * declaration from the folder in which hearsay ran.
 */
function pathInProtocol(path: string, folderName: string): string {
  if (path === "<stdin>") return "own/entry.ts";
  if (path.endsWith("dist/protocol.js")) return "src/protocol.ts";
  return (
    PACKAGE_FILE.exec(path)?.[1] ??
    `own/${`/${path}`.split(`/${folderName}/`).at(-1)!.replace(/^\//, "")}`
  );
}

/** esbuild numbers the functions that share a name, from 2. So "start22" may have been "start" or "start2". */
function stemsOf(name: string): string[] {
  return [...name.matchAll(/(?=(?:[2-9]|[1-9]\d+)$)/g)].map(({ index }) => name.slice(0, index));
}

/**
 * Whether a numbered function had this name. Another function in the bundle must have taken it, and no other function
 * of the same file may be a candidate too, as with onAck and onAck2.
 * @param start the line at which its file begins
 */
function wasNumbered(stem: string, bundle: readonly string[], start: number): boolean {
  if (declarationsOf(stem, bundle).length === 0) return false;
  const end = bundle.findIndex((text, at) => at > start && FILE_COMMENT.test(text));
  const candidate = new RegExp(`^function ${stem.replaceAll("$", "\\$")}\\d*\\(`);
  return bundle.slice(start, end).filter((text) => candidate.test(text)).length === 1;
}

/** The lines, from 1, that declare a function, a constant or a method of this name. */
function declarationsOf(name: string, lines: readonly string[]): number[] {
  if (!/^(get )?[#\w$]+$/.test(name)) return [];
  const escaped = name.replaceAll("$", "\\$");
  const patterns = [
    `^\\s*(export )?(async )?function ${escaped}\\s*[(<]`,
    `^\\s*(export )?(const|var) ${escaped} = `,
    `^  (async |static )*${escaped}(<.*>)?\\((.*\\{)?$`,
  ].map((pattern) => new RegExp(pattern));
  const matches = patterns.map((pattern) =>
    lines.flatMap((text, at) => (pattern.test(text) ? [at + 1] : [])),
  );
  return matches.find((found) => found.length > 0) ?? [];
}
