/**
 * Replaces negative and non-finite measures with null. This spares a model's formulas from special-casing trials in
 * which no node is up or nothing has arrived.
 */
import type { Protocol } from "../../protocols/protocol.js";
import type { Metrics } from "./counts.js";

/** Measures that are declared `signed` may be negative. So may those of a user's protocol, which need no declaration. */
export function withNulls(
  metrics: Metrics,
  { protocol }: { readonly protocol: Pick<Protocol, "measures" | "built"> },
): Metrics {
  const isSigned = (name: string): boolean =>
    protocol.built !== undefined || protocol.measures?.named?.[name]?.signed === true;
  const entries = Object.entries(metrics).map(([name, value]) => {
    const hasValue = Number.isFinite(value) && (value! >= 0 || isSigned(name));
    return [name, hasValue ? value : null] as const;
  });
  return Object.fromEntries(entries);
}
