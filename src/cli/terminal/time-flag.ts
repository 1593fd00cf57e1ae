/** Flags that take a time. */
import { InputError } from "../../shared/errors.js";
import { quantityIn } from "../../shared/units.js";

/** "5m", "90s", "1.5 h" -> milliseconds. */
export function timeOf(flag: string): (text: string) => number {
  return (text) => {
    const ms = quantityIn("ms", text) ?? 0;
    if (ms >= 1e3 && ms <= 86_400_000) return ms;
    throw new InputError(
      `${flag} must be a time from 1s to 24h, e.g. 5m, got ${JSON.stringify(text)}`,
    );
  };
}
