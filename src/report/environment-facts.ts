/** Lists a record's machine details as name-value pairs, for tables and comparisons. */
import type { Environment } from "../records/head.js";
import { formatValue } from "./format.js";

export type Facts = ReadonlyMap<string, string | number | boolean>;

export function environmentFacts(environment: Environment): Facts {
  const { memoryBytes, commit, dirty, flags, wasmHash, machine, ...named } = environment;
  const { class: kind, node, v8, bun, hugePages, ...rest } = named;
  const runtime: Record<string, string> = bun === undefined ? { node, v8 } : { bun };
  // Load and CPU steal are transient, so they do not describe the machine.
  const { load: _load, steal: _steal, ...stableFacts } = machine ?? {};
  const changes = dirty === null ? "unknown" : dirty ? "uncommitted changes" : "none";
  return new Map<string, string | number | boolean>([
    ...Object.entries({ ...runtime, ...rest }),
    ["memory", formatValue(memoryBytes, "bytes")],
    ["commit", commit ?? "unknown"],
    ["changes", changes],
    ["flags", flags.length === 0 ? "none" : flags.join(" ")],
    ...(hugePages === undefined ? [] : [["huge pages", hugePages ? "on" : "off"] as const]),
    ["WASM module", wasmHash],
    ["class", kind],
    ...Object.entries(stableFacts).map(([key, value]) => [key, value ?? "unknown"] as const),
  ]);
}
