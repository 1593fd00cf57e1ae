/**
 * Looks up a stored measure by name, in the record's own descriptions or else in the table of
 * common measures.
 */
import type { Measure } from "./common.js";
import { countedIn, onClock, SHARED_MEASURES } from "./measures.js";

/** The part of a record that explains its names. */
export interface Described {
  readonly scenario: { readonly clock: { readonly kind: "round" | "event" } };
  /** The descriptions of the model's own measures, by name. */
  readonly measures?: Readonly<Record<string, object>> | undefined;
}

/** The measure of this name, in the unit of the record's clock; undefined for a figure that is not a measure. */
export function measureIn(
  { scenario, measures = {} }: Described,
  name: string,
): Measure | undefined {
  const own = Object.hasOwn(measures, name) ? ({ name, ...measures[name] } as Measure) : undefined;
  const found = own ?? SHARED_MEASURES.get(name);
  return found && onClock(found, scenario.clock.kind);
}

/** The unit of any stored trial value, for machine-readable output; "" if it is unknown. */
export function unitIn(record: Described, name: string): string {
  const measure = measureIn(record, name);
  if (measure !== undefined) return measure.unit;
  // Otherwise it may be a raw value from which a measure is converted. That measure then names it in `from`.
  const allMeasures = [
    ...Object.values(record.measures ?? {}),
    ...SHARED_MEASURES.values(),
  ] as Partial<Measure>[];
  const isRawValue = allMeasures.some(({ from }) => from === name);
  if (!isRawValue) return "";
  // A raw time has "Ticks" or "Steps" in its name. Any other raw value is a plain number.
  return countedIn(name) ?? "number";
}
