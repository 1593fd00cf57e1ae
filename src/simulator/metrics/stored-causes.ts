/** Asks a built-in model for the causes of missing or late failovers, which no record stores. */
import { findProtocol } from "../../protocols/registry.js";
import type { ScenarioRecord } from "../../records/run/record.js";
import { causesOf, type CountedCause } from "./causes.js";

/** A parameter that is stored as a word becomes NaN, which is harmless: causes depend only on numeric parameters. */
export function storedCauses(
  { protocol: id, steps, nodes, parameters }: ScenarioRecord,
  trials: Parameters<typeof causesOf>[1],
): CountedCause[] {
  const numbers = Object.entries(parameters).map(([name, value]) => [name, Number(value)] as const);
  const protocol = steps === undefined ? findProtocol(id) : undefined;
  return causesOf({ protocol, nodes, parameters: Object.fromEntries(numbers) }, trials);
}
