/** Digests the part of a WebAssembly module that some of its exports can reach. Names and other functions do not count. */
import { callsOf } from "../binary/instructions.js";
import { KINDS, WasmModule, type SectionKind } from "../../../shared/wasm/module.js";
import { shortDigest } from "../../sides/changes/log.js";

/** These sections are compared function by function. All others, such as data and hints, are compared whole. */
const OF_FUNCTIONS: readonly SectionKind[] = ["type", "function", "export", "start", "code"];

export class ModuleParts {
  readonly #module: WasmModule;
  readonly #exports: { readonly name: string; readonly kind: number; readonly index: number }[] =
    [];
  /** Each function's signature and code without the indexes of its callees, and those indexes. */
  readonly #functions = new Map<number, { digest: string; callees: readonly number[] }>();
  /** False if functions can be reached in other ways than by direct calls. Then the whole module counts. */
  #isSeparable: boolean;

  constructor(bytes: Uint8Array) {
    const module = (this.#module = new WasmModule(bytes));
    const exports = module.vector("export");
    exports.each(() =>
      this.#exports.push({ name: exports.text(), kind: exports.byte(), index: exports.number() }),
    );
    const signatures = signaturesOf(module);
    this.#isSeparable = signatures !== null && module.vector("element").number() === 0;
    for (const [at, { index, body }] of module.functions.entries()) {
      const calls = callsOf(body);
      if (calls === null) this.#isSeparable = false;
      const digest = `${signatures?.[at]} ${shortDigest(calls?.rest ?? body)}`;
      this.#functions.set(index, { digest, callees: calls?.callees ?? [] });
    }
  }

  /** @returns null if no export is used */
  digest(isUsed: (name: string) => boolean): string | null {
    const { bytes, sections } = this.#module;
    const used = this.#exports.filter(({ name, kind }) => kind !== KINDS.function || isUsed(name));
    const entries = used.filter(({ kind }) => kind === KINDS.function).map(({ index }) => index);
    if (entries.length === 0) return null;
    if (!this.#isSeparable) return shortDigest(this.#module.withoutNames());
    const hasStart = sections.some(({ kind }) => kind === "start");
    const reached = new Set([
      ...(hasStart ? [this.#module.vector("start").number()] : []),
      ...entries,
    ]);
    // This loop also visits the functions that it adds. An imported function has no entry.
    for (const index of reached)
      for (const callee of this.#functions.get(index)?.callees ?? []) reached.add(callee);
    const numbers = new Map([...reached].map((index, number) => [index, number]));
    return shortDigest(
      JSON.stringify([
        hasStart,
        used.map(({ name, kind, index }) => [
          name,
          kind,
          kind === KINDS.function ? numbers.get(index) : index,
        ]),
        [...reached].map((index) => {
          const found = this.#functions.get(index);
          return found ? [found.digest, found.callees.map((callee) => numbers.get(callee))] : index;
        }),
        sections
          .filter(({ kind, name }) => !OF_FUNCTIONS.includes(kind) && name !== "name")
          .map(({ start, end }) => shortDigest(bytes.subarray(start, end))),
      ]),
    );
  }
}

const FUNCTION_TYPE = 0x60;

/** The types of the parameters and results of each function. Null if the module has other types, such as structs. */
function signaturesOf(module: WasmModule): string[] | null {
  const cursor = module.vector("type");
  const types: string[] = [];
  for (let left = cursor.number(); left > 0; left--) {
    const start = cursor.at;
    if (cursor.byte() !== FUNCTION_TYPE) return null;
    // The parameters, then the results.
    cursor.each(() => cursor.type());
    cursor.each(() => cursor.type());
    types.push(module.bytes.subarray(start, cursor.at).join());
  }
  const indexes = module.vector("function");
  return Array.from({ length: indexes.number() }, () => types[indexes.number()]!);
}
