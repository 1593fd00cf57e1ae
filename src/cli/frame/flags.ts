/** Parsers of flags that several commands have. Each throws an InputError that names the flag. */
import { checkNumber, shown, type NumberRange } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { quantityIn } from "../../shared/units.js";

export const QUEUE_FLAG = "--queue <url>";

/** A number as people write it: 1e6, 1_000_000, 0.5. Throws InputError naming the flag. */
export function parseNumber(flag: string, text: string, range: NumberRange): number {
  // "100.000" is ambiguous: 100 or 100,000, depending on the country.
  if (range.integer === true && /^\d{1,3}(\.\d{3})+$/.test(text)) {
    throw new InputError(
      `${flag} must be a whole number without a decimal point, got ${shown(text)}`,
    );
  }
  return checkNumber(flag, withoutGroups(text), range);
}

/** Removes digit separators: "1_000" -> "1000". */
export function withoutGroups(text: string): string {
  return text.replace(/(?<=\d)_(?=\d)/g, "");
}

export function numberFlag(flag: string, range: NumberRange): (text: string) => number {
  return (text) => parseNumber(flag, text, range);
}

export const seedFlag = numberFlag("--seed", { min: 0, max: 2 ** 32 - 1, integer: true });

/** "5m", "90s", "1.5 h" -> milliseconds. */
export function timeFlag(flag: string): (text: string) => number {
  return (text) => {
    const ms = quantityIn("ms", text) ?? 0;
    if (ms >= 1e3 && ms <= 86_400_000) return ms;
    throw new InputError(
      `${flag} must be a time from 1s to 24h, e.g. 5m, got ${JSON.stringify(text)}`,
    );
  };
}

/** Collects the values of a flag that may be given several times. */
export function appendFlag(text: string, earlier: readonly string[] = []): string[] {
  return [...earlier, text];
}

/** The effort level that --quick or --full selects. */
export function effortOf({
  quick,
  full,
}: {
  readonly quick?: true;
  readonly full?: true;
}): "quick" | "normal" | "full" {
  if (quick === true && full === true)
    throw new InputError("--quick and --full cannot be used together");
  return quick === true ? "quick" : full === true ? "full" : "normal";
}
