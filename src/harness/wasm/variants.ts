/** The V8 flags for each WASM compilation tier setting, and a check of which ones this V8 supports. */
import { spawnSync } from "node:child_process";
import type { WasmVariant } from "../../records/wasm/record.js";

interface TierSetting {
  readonly name: string;
  readonly flags: readonly string[];
  readonly note: string;
}

const TIER_SETTINGS: readonly TierSetting[] = [
  {
    name: "default",
    flags: [],
    note: "as in production: functions are compiled at their first call, by Liftoff, then by TurboFan",
  },
  {
    name: "lazy-off",
    flags: ["--no-wasm-lazy-compilation"],
    note: "all functions are compiled up front, not at their first call",
  },
  {
    name: "baseline-only",
    flags: ["--liftoff-only"],
    note: "Liftoff alone: what a function costs before it is hot",
  },
  {
    name: "optimiser-only",
    flags: ["--no-liftoff"],
    note: "TurboFan alone: no function ever runs on the baseline tier",
  },
];

/** Asks `node --v8-options` of the Node that measures. */
export function readVariants(program = process.execPath): WasmVariant[] {
  const { stdout } = spawnSync(program, ["--v8-options"], { encoding: "utf8", maxBuffer: 1 << 26 });
  return variantsOf(stdout ?? "");
}

/** @param options what `node --v8-options` prints */
export function variantsOf(options: string): WasmVariant[] {
  const listedNames = new Set([...options.matchAll(/^ {2}--([\w-]+)/gm)].map(([, name]) => name!));
  return TIER_SETTINGS.map(({ name, flags, note }) => {
    // V8 lists "--no-liftoff" as "liftoff". It promises no flag, so a later Node may lack one.
    if (flags.every((flag) => listedNames.has(flag.replace(/^--(?:no-)?/, ""))))
      return { name, flags: [...flags], note, available: true };
    const missing = `this V8 does not support ${flags.join(" ")}`;
    return { name, flags: [], note: missing, available: false };
  });
}
