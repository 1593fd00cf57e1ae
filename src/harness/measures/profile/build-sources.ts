/**
 * Finds the source of the functions in a build of hearsay, and in a protocol that it has compiled. Source maps and
 * AssemblyScript's names give the places, as for any benchmark. This adds what only hearsay's compiler knows: where
 * lowered files came from, and what its generated functions are for.
 */
import { readFileSync } from "node:fs";
import type { Runtime } from "node:inspector";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import type { Place } from "../../../records/profile.js";
import { isFile, relativePath } from "../../../shared/paths.js";
import { loadedCode } from "../../../shared/loader/hooks.js";
import { demangled } from "../../../shared/wasm/demangle.js";
import { WasmModule } from "../../../shared/wasm/module.js";
import { SideFolder } from "../../project/folder.js";
import { ScriptFiles } from "../count/scripts.js";
import { findDeclaration } from "../count/wasm-places.js";
import { unnamedPlace } from "./sources.js";
import type { Frame, Locate } from "./stacks.js";

export interface Build {
  /** The folder that has dist/. */
  readonly root: string;
  /** URLs point into this folder instead, if `root` is a temporary checkout. */
  readonly repository?: string;
  /** The id of the built-in model that runs. */
  readonly model?: string | undefined;
  /** The folder of the user's protocol that runs. */
  readonly folder?: string | undefined;
  /** The file of the WASM module that runs, with its names. Default: that of the built-in models. */
  readonly module?: string | undefined;
  /** The user's kernel files. One in WebAssembly has the bytes of its module. */
  readonly kernelFiles?:
    | readonly { readonly file: string; readonly bytes?: Uint8Array }[]
    | undefined;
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
/** The names that AssemblyScript gives to hearsay's functions. Those of a node program may be anything. */
const HEARSAY_WASM_NAME = /^(assembly|lowered|src|own|~lib)\//;

export class BuildSources {
  readonly #build: Build;
  readonly #scripts: ScriptFiles;
  readonly #texts = new Map<string, string>();
  readonly #found = new Map<string, Frame>();
  #module: WasmModule | undefined;

  constructor(build: Build) {
    this.#build = build;
    // An installed package lies inside the user's repository.
    this.#scripts = new ScriptFiles(new SideFolder(build.root, build.root), loadedCode);
  }

  readonly locate: Locate = (frame) => {
    const { functionName: name, url, lineNumber, columnNumber } = frame;
    // V8's wrappers around calls into and out of WebAssembly.
    if (/^(js|wasm)-to-/.test(name)) return { name, file: "", line: null, url: "", isHidden: true };
    const key = `${name} ${url} ${lineNumber} ${columnNumber}`;
    if (!this.#found.has(key))
      this.#found.set(key, url.startsWith("wasm:") ? this.#inWasm(frame) : this.#inScript(frame));
    return this.#found.get(key)!;
  };

  #inWasm({ functionName, columnNumber: offset }: Runtime.CallFrame): Frame {
    const known = unnamedPlace(functionName);
    const { root, module = join(root, "dist", "hearsay.named.wasm") } = this.#build;
    // The offset alone is not enough, because a node program is a module too.
    const functionIn = ({ functions, bytes }: WasmModule) =>
      functions.find(
        ({ index, name, body }) =>
          body.byteOffset === bytes.byteOffset + offset &&
          (index === known.wasmIndex || demangled(name) === known.name),
      );
    const builtIn = functionIn((this.#module ??= new WasmModule(readFileSync(module))));
    for (const { file, bytes } of builtIn ? [] : (this.#build.kernelFiles ?? [])) {
      const found = bytes && functionIn(new WasmModule(bytes));
      if (found)
        return {
          name: demangled(found.name) || known.name,
          file,
          line: null,
          wasmIndex: found.index,
          url: pathToFileURL(file).href,
        };
    }
    const place = { ...known, ...(builtIn && { name: builtIn.name, wasmIndex: builtIn.index }) };
    const name = place.name.replace(/^export:/, "");
    const declared = HEARSAY_WASM_NAME.test(name)
      ? findDeclaration(name, (file) => ({ file, text: this.#textOf(file) }))
      : null;
    return declared === null ? { ...place, url: "" } : this.#inSource({ ...place, ...declared });
  }

  #inScript(frame: Runtime.CallFrame): Frame {
    const { functionName: name, url } = frame;
    const place = this.#scripts.placeOf(frame);
    if (place === undefined) return { name, file: url, line: null, url };
    // The maps of a user's protocol have URLs such as "own:steps.ts"; see src/simulator/compile/source-map.ts.
    return this.#inSource({
      ...place,
      file: place.file.replace(/^hearsay:/, "").replace(/^own:/, "own/"),
    });
  }

  /** @param place its file is as the compilers know it: "own/" is the folder of a user's protocol */
  #inSource(place: Place): Frame {
    const { root, repository = root, model, folder } = this.#build;
    const { name, file: path } = place;
    if (ENTRY_MODULES.includes(path) && (model ?? folder) !== undefined) {
      // The optimiser merges the equal loops of different models, so their names would mislead.
      const role = Object.keys(GENERATED).find((end) => name.endsWith(end));
      const file = model === undefined ? "own/steps.ts" : `src/protocols/${model}/steps.ts`;
      return this.#inSource({
        ...place,
        name: role === undefined ? name : GENERATED[role]!,
        file,
        line: null,
      });
    }
    const isUsers = path.startsWith("own/");
    // Lowering keeps the lines of a file, and appends its own functions.
    const text = this.#textOf(path);
    const isAdded =
      place.line === null ||
      (text !== "" && place.line >= text.split("\n").length + Number(!text.endsWith("\n")));
    return {
      ...place,
      name: (isUsers && isAdded ? ADDED_TO_STEPS.get(name) : undefined) ?? name,
      file: relativePath(isUsers ? "" : root, this.#pathOf(path, root)),
      line: isAdded ? null : place.line,
      url: pathToFileURL(this.#pathOf(path, repository)).href,
      // The helpers that lowering adds to steps, such as `modulo$`, stand for an operator or a call of the model.
      isHidden: /\$\d*$/.test(name),
    };
  }

  #pathOf(path: string, top: string): string {
    if (path.startsWith("own/"))
      return resolve(this.#build.folder ?? "", path.slice("own/".length));
    return resolve(top, path.replace(/^lowered\//, "src/"));
  }

  /** Empty for a missing file. */
  #textOf(path: string): string {
    const file = this.#pathOf(path, this.#build.root);
    if (!this.#texts.has(file))
      this.#texts.set(file, isFile(file) ? readFileSync(file, "utf8") : "");
    return this.#texts.get(file)!;
  }
}
