/**
 * What a filter in WebAssembly needs from its host. One that works in place shares the trial's memory:
 *
 *     | hearsay's static data | the filter's static data | a stack for each worker | the trial |
 *     0                       FIELDS_START               area.end
 */
import type { FilterFile, FilterForm } from "../../../shared/filter-file.js";
import { FIELDS_START, MEMORY_LIMIT_BYTES, PAGE_BYTES } from "../../../shared/memory/layout.js";
import { KINDS, WasmModule } from "../../../shared/wasm/module.js";
import { refusal } from "./exports.js";

export const STACK_POINTER = "__stack_pointer";
export const SEE_BUILD_LINES = "docs/your-kernel.md has the build commands";

/** What rustc gives a module by default. */
const STACK_BYTES = 2 ** 20;
/** The flags of a 32-bit memory that is shared and has a maximum (core specification 5.3.8, and the threads proposal). */
const SHARED_LIMITS = 0x03;
/** The start of a mutable i32 global whose initial value is a constant. */
const MUTABLE_I32 = [0x7f, 0x01, 0x41];
/** A linker puts no stack below this address. Other variables mostly begin at 0. */
const STACK_TOP_MIN = 1024;

export function checkImports(file: string, module: WebAssembly.Module, form: FilterForm): void {
  const imports = WebAssembly.Module.imports(module).map((each) => `${each.module}.${each.name}`);
  const given = [form === "in-place" ? "env.memory" : "env.seed", "env.abort"];
  const unknown = imports.find((name) => name !== "env.memory" && !given.includes(name));
  if (unknown !== undefined)
    throw refusal(
      file,
      `it imports ${unknown}, but gets only ${given.join(" and ")}; ${SEE_BUILD_LINES}`,
    );
  if (imports.includes("env.memory") === (form === "in-place")) return;
  throw refusal(
    file,
    form === "in-place"
      ? `a filter without create works in place, so it must import env.memory; ${SEE_BUILD_LINES}`
      : "a filter with create keeps its own state, so it must not import a memory",
  );
}

/**
 * The part of the shared memory that the trial must leave to a user's module, or it would overwrite the module's data.
 * A linker sets the module's minimum memory so that its static data fits, so that minimum is reserved.
 */
export function areaOf(
  file: string,
  bytes: Uint8Array,
  module: WebAssembly.Module,
): NonNullable<FilterFile["area"]> {
  const binary = new WasmModule(bytes);
  const { flags, pages, pagesMax } = importedMemoryOf(binary);
  if (flags !== SHARED_LIMITS || pagesMax * PAGE_BYTES !== MEMORY_LIMIT_BYTES)
    throw refusal(file, `its memory must be shared, with a maximum of 4 GiB; ${SEE_BUILD_LINES}`);
  const exportsStack = WebAssembly.Module.exports(module).some(
    ({ name }) => name === STACK_POINTER,
  );
  if (!exportsStack && hasStack(binary))
    throw refusal(
      file,
      `it must export ${STACK_POINTER}, so that each worker gets its own stack; ${SEE_BUILD_LINES}`,
    );
  return {
    end: Math.max(FIELDS_START, pages * PAGE_BYTES),
    stackBytes: exportsStack ? STACK_BYTES : 0,
  };
}

/** For a module that imports one memory, and otherwise only functions. */
function importedMemoryOf(binary: WasmModule) {
  const cursor = binary.vector("import");
  let limits = { flags: 0, pages: 0, pagesMax: 0 };
  cursor.each(() => {
    cursor.text();
    cursor.text();
    if (cursor.byte() !== KINDS.memory) return cursor.numbers(1);
    const flags = cursor.byte();
    limits = { flags, pages: cursor.number(), pagesMax: flags & 1 ? cursor.number() : 0 };
  });
  return limits;
}

/** The linker of C and Rust makes the stack pointer the first global. A stripped module has no name for it. */
function hasStack(binary: WasmModule): boolean {
  const cursor = binary.vector("global");
  if (cursor.number() === 0) return false;
  return MUTABLE_I32.every((byte) => cursor.byte() === byte) && cursor.number() >= STACK_TOP_MIN;
}
