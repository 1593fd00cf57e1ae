/** What hearsay hands to the script that times the whole round in an engine. */
import { fromHex } from "../../../shared/bytes.js";
import type { LoadedRounds } from "../../../shared/loaded.js";
import type { TrialSettings } from "../../../simulator/scenario/scenario.js";

export const ROUND_NAME = "replica-sync";

/** The names of the modules that an engine gets. */
export const ROUND_FILES = {
  script: "round.mjs",
  /** Calls the script's `serve`. */
  thread: "thread.mjs",
  /** Exports `hex`, the bytes of hearsay.wasm. */
  wasm: "wasm.mjs",
  /** Exports `json`, the `RoundSettings`. With a graph, they are too large for the job. */
  settings: "settings.mjs",
  /** dist/backend-ts.js. */
  ts: "ts.mjs",
} as const;

/** Its protocol is the id of a built-in model. */
export type RoundSettings = Omit<TrialSettings, "protocol"> & { readonly protocol: string };

type ArrayType = new (buffer: ArrayBuffer) => ArrayBufferView;

/** JSON that keeps typed arrays and infinite numbers. */
export function settingsText(settings: RoundSettings): string {
  return JSON.stringify(settings, (_, value: unknown) => {
    if (typeof value === "number" && !Number.isFinite(value)) return { $number: String(value) };
    if (!ArrayBuffer.isView(value)) return value;
    const bytes = new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
    return { $array: value.constructor.name, hex: Buffer.from(bytes).toString("hex") };
  });
}

export function parseSettings(text: string): RoundSettings {
  return JSON.parse(text, (_, value: Partial<Record<string, string>> | null) => {
    const { $number, $array, hex } = value ?? {};
    if ($number !== undefined) return Number($number);
    if ($array === undefined) return value;
    return new (Reflect.get(globalThis, $array) as ArrayType)(fromHex(hex!).buffer);
  }) as RoundSettings;
}

/** It travels as JSON. */
export interface RoundJob {
  /** The rounds to time. Null for a burst, whose whole trial is timed, and absent for all rounds. */
  readonly loaded?: LoadedRounds | null | undefined;
  readonly seed: number;
  /** The digest that every trial must give. */
  readonly digest: string;
  /** The backend that takes the first turn. */
  readonly first: "wasm" | "ts";
  readonly roundsPerTurn: number;
}
