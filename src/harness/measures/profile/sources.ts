/** Finds the source of the functions in a user's benchmark: scripts by their source maps, and WASM by `wasmPlaces`. */
import { globSync, readFileSync, statSync } from "node:fs";
import type { Runtime, Session } from "node:inspector";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Place } from "../../../records/profile.js";
import { UNNAMED_MODULE } from "../../../shared/unnamed-module.js";
import { demangled } from "../../../shared/wasm/demangle.js";
import { WasmModule } from "../../../shared/wasm/module.js";
import { fileOf, SideFolder } from "../../project/folder.js";
import { isHarness, isWasmUrl, post, ScriptFiles, Scripts } from "../count/scripts.js";
import { wasmPlaces } from "../count/wasm-places.js";
import type { Frame, Locate } from "./stacks.js";

/** Stands for all of hearsay's timing code. */
const HARNESS: Frame = { name: "(harness)", file: "", line: null, url: "" };
/** The functions that `taskLoop` in tasks/suites/task.ts generates. They have no URL. */
const GENERATED_LOOP_NAMES = /^(loop\d+|keep|flatten)$/;

/** For hearsay's benchmarks. The running harness lies outside a commit's copy, so its paths begin with "../". */
export function orHarness(frame: Frame): Frame {
  return /(^|\/)src\/harness\//.test(frame.file) ? HARNESS : frame;
}

/** Finds the function of a WASM module that begins at a byte offset. */
type FunctionLookup = (offset: number) => Place | undefined;

export class TaskSources {
  readonly #session: Session;
  readonly #root: string;
  readonly #folder: SideFolder;
  readonly #repositoryTop: string;
  readonly #scripts: Scripts;
  readonly #files: ScriptFiles;
  readonly #modules = new Map<string, FunctionLookup>();

  /**
   * Starts the debugger, which slows WebAssembly, so call it after sampling.
   * @param root the temporary checkout from which the benchmark was loaded
   * @param repository URLs point into this folder, because the checkout will be removed
   */
  constructor(session: Session, root: string, repository: string) {
    this.#session = session;
    this.#root = root;
    this.#folder = new SideFolder(root);
    this.#repositoryTop = new SideFolder(repository).top;
    this.#scripts = new Scripts(session, this.#folder, /* includesEarlier */ true);
    this.#files = new ScriptFiles(this.#folder);
  }

  /** For the main thread, whose scripts and modules the debugger has as they run. */
  readonly locate: Locate = (frame) =>
    this.#withUrl(
      frame,
      isWasmUrl(frame.url)
        ? this.#inModule(frame)
        : this.#scripts.get(frame.scriptId)?.placeOf(frame),
    );

  /** A worker's scripts are read from their files. Its WASM functions have only the names that V8 knows. */
  readonly locateInWorker: Locate = (frame) =>
    this.#withUrl(frame, isHarness(frame.url) ? undefined : this.#files.placeOf(frame));

  #withUrl(frame: Runtime.CallFrame, place: Place | undefined): Frame {
    const { functionName: name, url } = frame;
    if (place !== undefined) {
      // "(generated code)" and the like are not real files. `fileOf` is null for a relative path.
      const path = fileOf(place.file) ?? join(this.#repositoryTop, place.file);
      const isGeneratedLoop = url === "" && GENERATED_LOOP_NAMES.test(name);
      if (isGeneratedLoop) return HARNESS;
      return { ...place, url: place.file.startsWith("(") ? url : pathToFileURL(path).href };
    }
    if (isWasmUrl(url)) return { ...unnamedPlace(name), url };
    if (url.startsWith("node:")) return { name, file: url, line: null, url };
    const isHarnessFrame = url === "" ? GENERATED_LOOP_NAMES.test(name) : isHarness(url);
    return isHarnessFrame ? HARNESS : { name, file: "", line: null, url };
  }

  /** The column of a WASM frame is a byte offset in its module. */
  #inModule({ functionName, scriptId, columnNumber }: Runtime.CallFrame): Place | undefined {
    // The code that calls into a module has a frame too, but is not one of its functions.
    if (/^(js|wasm)-to-/.test(functionName)) return undefined;
    try {
      if (!this.#modules.has(scriptId)) this.#modules.set(scriptId, this.#readModule(scriptId));
    } catch {
      // V8 has garbage-collected the module.
      return undefined;
    }
    const place = this.#modules.get(scriptId)!(columnNumber);
    return place && { ...place, name: place.name || unnamedPlace(functionName).name };
  }

  #readModule(scriptId: string): FunctionLookup {
    const source = post<{ bytecode: string }>(this.#session, "Debugger.getScriptSource", {
      scriptId,
    });
    const bytes = Buffer.from(source.bytecode, "base64");
    // V8 does not know which file the module came from, so look for one with the same bytes.
    const path = globSync("**/*.wasm", { cwd: this.#root, exclude: ["**/node_modules/**"] })
      .map((file) => join(this.#root, file))
      .find((file) => statSync(file).size === bytes.length && readFileSync(file).equals(bytes));
    const module = new WasmModule(bytes);
    const places = wasmPlaces(this.#folder, module, bytes, path);
    return (offset) => {
      // Each `body` is a view into `bytes`.
      const at = module.functions.findIndex(
        ({ body }) => offset < body.byteOffset - bytes.byteOffset + body.length,
      );
      return at < 0 ? undefined : { ...places[at]!, wasmIndex: module.functions[at]!.index };
    };
  }
}

/** A WASM function as V8 names it: "$name" from the name section, or else "wasm-function[7]". */
export function unnamedPlace(functionName: string): Place {
  const index = /^(?:wasm-function\[|\$func)(\d+)\]?$/.exec(functionName)?.[1];
  const name = demangled(functionName.replace(/^\$/, ""));
  return { name, file: UNNAMED_MODULE, line: null, ...(index && { wasmIndex: Number(index) }) };
}
