/**
 * The changes that `hearsay wasm --why` tries, to make a user's WASM function faster. Each one only sets exports of the
 * user's wasm-inputs.ts, and may add a line of AssemblyScript. So the printed advice builds exactly what was measured.
 */
import { readFileSync } from "node:fs";
import type { TriedChange } from "../../../records/wasm/record.js";
import { nameOf, PLAIN_ENDING, type WasmInputs } from "./declaration.js";
import { assemblyScriptOf } from "./side.js";

/**
 * How the WASM version of the function is built and called. A change may set these:
 * - `ascFlags`: flags for asc, the AssemblyScript compiler.
 * - `afterCall`: the name of a WASM export to run after each call.
 * - `resident`: whether the arguments stay in the module's memory, instead of being copied for each call.
 * - `addedSource`: AssemblyScript that is compiled with the user's file.
 */
export interface Settings extends Pick<
  WasmInputs,
  "ascFlags" | "afterCall" | "resident" | "addedSource"
> {
  /** The AssemblyScript file, or null if hearsay does not compile the WASM side. */
  readonly source: string | null;
  /** Whether the file already has the function that resets the heap. */
  readonly hasReset: boolean;
}

/** A change to try. Its `price` tells the user what they must do or risk in return, and is null if there is nothing. */
export interface Change extends Pick<TriedChange, "id" | "title" | "price"> {
  /** Changes of one group exclude each other. */
  readonly group: "checks" | "runtime" | "level" | "simd" | "data";
  /** @returns null where it changes nothing, or does not apply */
  apply(settings: Settings): Settings | null;
}

/** The outcome of compiling a change, before it is timed. */
export type BuiltChange = Pick<TriedChange, "id" | "status" | "failure">;

const RESET = "resetHeap";
const RESET_SOURCE = `export function ${RESET}(): void { heap.reset(); }`;
/**
 * AssemblyScript's runtimes, each with the export that must run after each call to free memory. The default,
 * "incremental", collects garbage by itself. "minimal" collects only when told to. "stub" has no collector, so its
 * whole heap is reset.
 */
const AFTER_CALL = { incremental: undefined, minimal: "__collect", stub: RESET } as const;
const EXPORT_RUNTIME = "--exportRuntime";
/** An optimisation level, such as -O, -O3, -Oz or --optimize. */
const LEVEL_FLAG = /^-O[0-3]?[sz]?$|^--optimize$/;

export const UNCHECKED: Change = {
  id: "unchecked",
  title: "no bounds checks",
  group: "checks",
  price: "An out-of-bounds index silently reads or overwrites other data.",
  apply(settings) {
    if (flagValue(settings, "--uncheckedBehavior") === "always") return null;
    const others = flagsWithout(settings, "--uncheckedBehavior");
    return { ...settings, ascFlags: [...others, "--uncheckedBehavior", "always"] };
  },
};

/** Resets the heap after each call, with the stub runtime. It excludes RESIDENT, whose arguments a reset would free. */
export const RESETTING = runtimeChange(
  "stub",
  `Your program must call ${RESET}() after each call. This frees all objects in the module, including globals.`,
);

export const RESIDENT: Change = {
  id: "resident",
  title: "data left in the module",
  group: "data",
  price:
    "Your program must keep the arguments and result in the module's memory, and pass their addresses. The time excludes copying.",
  apply(settings) {
    if (settings.resident) return null;
    const withoutHeapReset = resetsHeap(settings) ? withRuntime(settings, "incremental") : settings;
    return { ...withoutHeapReset, resident: true };
  },
};

export const CHANGES: readonly Change[] = [
  UNCHECKED,
  runtimeChange("incremental", null),
  runtimeChange(
    "minimal",
    "Your program must call __collect() after each call, or the memory grows.",
  ),
  RESETTING,
  ...["-O3", "-O2", "-Oz"].map(levelChange),
  simdChange(true),
  simdChange(false),
  RESIDENT,
];

function withRuntime(settings: Settings, runtime: keyof typeof AFTER_CALL): Settings {
  const others = flagsWithout(settings, "--runtime");
  // __collect is exported only with --exportRuntime. hearsay always passes that flag, but the user's build may not.
  const lacksExports = runtime === "minimal" && !others.includes(EXPORT_RUNTIME);
  return {
    ...settings,
    ascFlags: [
      ...others,
      ...(runtime === "incremental" ? [] : ["--runtime", runtime]),
      ...(lacksExports ? [EXPORT_RUNTIME] : []),
    ],
    afterCall: AFTER_CALL[runtime],
    addedSource: runtime === "stub" && !settings.hasReset ? RESET_SOURCE : undefined,
  };
}

function runtimeChange(id: keyof typeof AFTER_CALL, price: string | null): Change {
  const apply: Change["apply"] = (settings) => {
    const { afterCall, resident } = settings;
    const isAlreadyInUse =
      (flagValue(settings, "--runtime") ?? "incremental") === id && afterCall === AFTER_CALL[id];
    // Never replace a user-defined `afterCall` function.
    const isBuiltInAfterCall = Object.values<string | undefined>(AFTER_CALL).includes(afterCall);
    const wouldFreeResidentData = id === "stub" && resident;
    if (isAlreadyInUse || !isBuiltInAfterCall || wouldFreeResidentData) return null;
    return withRuntime(settings, id);
  };
  return { id, title: `${id} runtime`, group: "runtime", price, apply };
}

function levelChange(flag: string): Change {
  const apply: Change["apply"] = (settings) => {
    const flags = flagsWithout(settings, "--optimizeLevel", "--shrinkLevel");
    const hasNumericLevels = flags.length < splitFlags(settings.ascFlags).length;
    // hearsay compiles with -O3 unless the user gives a level.
    const level = flags.findLast((each) => LEVEL_FLAG.test(each)) ?? "-O3";
    if (level === flag && !hasNumericLevels) return null;
    return { ...settings, ascFlags: [...flags.filter((each) => !LEVEL_FLAG.test(each)), flag] };
  };
  const id = flag.slice(1).toLowerCase();
  return { id, title: `optimised with ${flag}`, group: "level", price: null, apply };
}

function simdChange(isAllowed: boolean): Change {
  return {
    id: isAllowed ? "simd" : "no-simd",
    title: isAllowed ? "SIMD allowed" : "SIMD not allowed",
    group: "simd",
    price: isAllowed ? "The engine must support SIMD." : null,
    apply(settings) {
      const disabled = flagValue(settings, "--disable")?.split(",") ?? [];
      const wasAllowed = !disabled.includes("simd");
      if (wasAllowed === isAllowed) return null;
      const nowDisabled = isAllowed
        ? disabled.filter((one) => one !== "simd")
        : [...disabled, "simd"];
      const flags = nowDisabled.length === 0 ? [] : ["--disable", nowDisabled.join()];
      return { ...settings, ascFlags: [...flagsWithout(settings, "--disable"), ...flags] };
    },
  };
}

function resetsHeap(settings: Pick<Settings, "ascFlags" | "afterCall">): boolean {
  return flagValue(settings, "--runtime") === "stub" && settings.afterCall !== undefined;
}

/** @throws Error for exports that cannot be used together */
export function checkSettings(settings: Partial<WasmInputs>): void {
  if (settings.resident === true && resetsHeap(settings)) {
    throw new Error(
      '"resident" cannot be used with --runtime stub and afterCall, because resetting the heap frees the arguments',
    );
  }
}

export function settingsOf(inputs: WasmInputs): Settings {
  const { ascFlags, afterCall, resident } = inputs;
  const source = assemblyScriptOf(inputs);
  const hasReset = source !== null && readFileSync(source, "utf8").includes(`function ${RESET}(`);
  return { ascFlags, afterCall, resident, source, hasReset };
}

/** Applies the changes in order to the user's own settings (`written`), and skips those that do not apply. */
export function withChanges(written: Settings, changes: readonly Change[]): Settings {
  return changes.reduce((settings, change) => change.apply(settings) ?? settings, written);
}

/**
 * The name of the benchmark task that times an optional export of the user's module: a line-by-line port of the
 * TypeScript function, such as `sumPlain` for `sum`.
 */
export const PLAIN_TASK = "plain";

/** The name of the task that times the variant of the WASM function with these changes, such as "wasm+unchecked". */
export function taskOfChanges(changes: readonly Change[]): string {
  return ["wasm", ...changes.map(({ id }) => id)].join("+");
}

/** @returns `inputs`, altered to run the variant that the task's name identifies, or null if it identifies none */
export function inputsOfVariant(inputs: WasmInputs, task: string): WasmInputs | null {
  if (task === PLAIN_TASK) {
    const name = { ts: nameOf(inputs, "ts"), wasm: nameOf(inputs, "wasm") + PLAIN_ENDING };
    return { ...inputs, name };
  }
  const [, ...ids] = task.split("+");
  const changes = ids.flatMap((id) => CHANGES.filter((change) => change.id === id));
  return changes.length === 0 ? null : { ...inputs, ...withChanges(settingsOf(inputs), changes) };
}

/** The export lines that turn the user's own settings in wasm-inputs.ts (`written`) into `changed`. */
export function exportLines(written: Settings, changed: Settings): string[] {
  const textOf = (value: unknown): string =>
    Array.isArray(value)
      ? `[${value.map(textOf).join(", ")}]`
      : (JSON.stringify(value) ?? "undefined");
  return (["ascFlags", "afterCall", "resident"] as const).flatMap((key) => {
    const valueIn = (settings: Settings): unknown =>
      key === "ascFlags" ? splitFlags(settings.ascFlags) : settings[key];
    const before = textOf(valueIn(written));
    const after = textOf(valueIn(changed));
    return before === after ? [] : [`export const ${key} = ${after};`];
  });
}

/** Splits `--flag=value` into `--flag` and `value`, so that both spellings can be handled alike. */
function splitFlags(flags: readonly string[] = []): string[] {
  return flags.flatMap((flag) => /^(--\w+)=(.*)$/s.exec(flag)?.slice(1) ?? flag);
}

function flagValue({ ascFlags }: Pick<Settings, "ascFlags">, name: string): string | undefined {
  const flags = splitFlags(ascFlags);
  return flags.includes(name) ? flags[flags.lastIndexOf(name) + 1] : undefined;
}

/** @returns the flags without these and their values */
function flagsWithout({ ascFlags }: Settings, ...names: readonly string[]): string[] {
  const flags = splitFlags(ascFlags);
  return flags.filter((flag, at) => {
    const isValueOfRemovedFlag = names.includes(flags[at - 1] ?? "");
    return !names.includes(flag) && !isValueOfRemovedFlag;
  });
}
