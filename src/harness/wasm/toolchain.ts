/** Recognises from the bytes of a module which compiler built it, and whether that looks like a build for debugging. */
import type { Toolchain, WasmFunction } from "../../records/wasm/record.js";

/** Texts that only one toolchain puts into a module. Rust can also link with Emscripten, so it comes first. */
const MARKS: readonly (readonly [Toolchain, ...string[]])[] = [
  ["rust", "/rustc/", "\x05rustc", "__wbindgen_"],
  ["go", "go:buildid", "syscall/js."],
  ["assemblyscript", "~\0l\0i\0b\0/"],
  // From -O3 on, Emscripten renames its imports to a.a, a.b and so on.
  ["emscripten", "emscripten_", "\x01a\x01a\0"],
];

interface DebugMark {
  readonly mark: string;
  /** The default is 1. A short mark may also occur by chance. */
  readonly countMin?: number;
  /** If a flag can add the mark to an optimised build, this code must also be frequent. */
  readonly rawCode?: RegExp;
  readonly meaning: string;
}

/** What a toolchain's default build has, and its optimised one lacks. DWARF is no sign, since both may have it. */
const DEBUG_MARKS: Partial<Record<Toolchain, DebugMark>> = {
  rust: { mark: "unsafe precondition", meaning: "Rust's debug assertions" },
  emscripten: {
    mark: "emscripten_stack_init",
    // What wasm-opt removes: a `call` whose index is padded to five bytes, or `local.set` and `local.get` of one local.
    rawCode: /\x10[\x80-\xff]{2}\x80\x80\0|\x21([\0-\x7f])\x20\1/g,
    meaning: "Emscripten's stack checks",
  },
  // `i32.const 1` and `drop`: what remains of a condition that the compiler has evaluated.
  assemblyscript: { mark: "\x41\x01\x1a", countMin: 8, meaning: "instructions without any effect" },
};

/** In an optimised module, `rawCode` matches by chance, less than once in 100 KB. */
const BYTES_PER_MATCH_MAX = 20_000;

function looksLikeDebug(text: string, { mark, countMin = 1, rawCode }: DebugMark): boolean {
  if (text.split(mark).length <= countMin) return false;
  return !rawCode || (text.match(rawCode)?.length ?? 0) * BYTES_PER_MATCH_MAX >= text.length;
}

export function buildOf(module: Buffer): WasmFunction["build"] {
  const text = module.toString("latin1");
  const [toolchain] = MARKS.find(([, ...marks]) => marks.some((one) => text.includes(one))) ?? [];
  if (toolchain === undefined) return undefined;
  const debug = DEBUG_MARKS[toolchain];
  const isDebug = debug !== undefined && looksLikeDebug(text, debug);
  return { toolchain, ...(isDebug && { debugSign: debug.meaning }) };
}

/** Its imports and exports begin with __wbg_ or __wbindgen_. */
export function usesWasmBindgen(module: Buffer | null): boolean {
  return /__wb(g|indgen)_/.test(module?.toString("latin1") ?? "");
}
