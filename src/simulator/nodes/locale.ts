/**
 * The time zone and the locale of a node: UTC and en-US, on every machine. A thread cannot have its own in Node, so the
 * functions that read them are replaced during a trial.
 */
import type { PatchSet } from "./patch-set.js";

type Method = (this: unknown, ...values: unknown[]) => unknown;

const LOCALE = "en-US";
const FIELDS = "FullYear Month Date Hours Minutes Seconds Milliseconds".split(" ");
const FORMATTERS =
  "Collator DateTimeFormat DisplayNames DurationFormat ListFormat NumberFormat PluralRules RelativeTimeFormat Segmenter";
/** Texts that name their zone, and ISO dates without a time, which are UTC. */
const HAS_ZONE =
  /(?<![a-z])(Z|UTC?|GMT|[ECMP][SD]T)\b|:\d\d(\.\d+)?\s*([AP]M\s*)?[+-]\d|^([+-]\d\d)?\d{4}(-\d\d){0,2}$/i;
const INVALID = "Invalid Date";

const { parse } = Date;

/** `Date.parse` on a machine in UTC. */
export function parseDate(given: unknown): number {
  const text = String(given);
  if (HAS_ZONE.test(text) || Number.isNaN(parse(text))) return parse(text);
  return parse(/\dT\d/i.test(text) ? `${text}Z` : `${text} UTC`);
}

/** "Fri Jan 15 2027" and "08:00:00 GMT+0000 (Coordinated Universal Time)". */
function textsOf(date: Date): string[] {
  if (Number.isNaN(date.getTime())) return [INVALID];
  const [weekday, day, month, year, time] = date.toUTCString().split(/,? /);
  return [`${weekday} ${month} ${day} ${year}`, `${time} GMT+0000 (Coordinated Universal Time)`];
}

/** The arguments `locales` and `options`, with the defaults of a node. */
function withDefaults([locales, options]: unknown[], hasZone: boolean): unknown[] {
  const isOpen = locales === undefined || (Array.isArray(locales) && locales.length === 0);
  const { timeZone = "UTC" } = (options ?? {}) as Intl.DateTimeFormatOptions;
  return [isOpen ? LOCALE : locales, hasZone ? { ...(options as object), timeZone } : options];
}

export function replaceLocale(patches: PatchSet): void {
  /** @param at the place of `locales` among the arguments */
  const wrap = (prototype: object, names: string, at = 0): void => {
    for (const name of names.split(" ")) {
      const real = Reflect.get(prototype, name) as Method;
      patches.replace(prototype, {
        [name](...values: unknown[]) {
          const rest = withDefaults(values.slice(at), prototype === Date.prototype);
          return at === 0 ? real.apply(this, rest) : real.call(this, values[0], ...rest);
        },
      });
    }
  };
  wrap(Date.prototype, "toLocaleString toLocaleDateString toLocaleTimeString");
  wrap(Number.prototype, "toLocaleString");
  wrap(BigInt.prototype, "toLocaleString");
  wrap(String.prototype, "toLocaleLowerCase toLocaleUpperCase");
  wrap(String.prototype, "localeCompare", 1);
  for (const name of FORMATTERS.split(" ").filter((each) => each in Intl)) {
    const given = (values: unknown[]): unknown[] => withDefaults(values, name === "DateTimeFormat");
    const formatter = new Proxy(Reflect.get(Intl, name) as Method, {
      apply: (real, self, values) => real.apply(self, given(values)),
      construct: (real, values, target) => Reflect.construct(real, given(values), target) as object,
    });
    patches.replace(Intl, { [name]: formatter });
  }
  replaceZone(patches);
}

function replaceZone(patches: PatchSet): void {
  const local = ["getDay", ...FIELDS.flatMap((field) => [`get${field}`, `set${field}`])];
  for (const name of local) {
    const inUtc: unknown = Reflect.get(Date.prototype, name.replace(/^.../, "$&UTC"));
    patches.replace(Date.prototype, { [name]: inUtc });
  }
  patches.replace(Date, { parse: parseDate });
  patches.replace(Date.prototype, {
    getTimezoneOffset(this: Date) {
      return Number.isNaN(this.getTime()) ? NaN : 0;
    },
    getYear(this: Date) {
      return this.getUTCFullYear() - 1900;
    },
    toString(this: Date) {
      return textsOf(this).join(" ");
    },
    toDateString(this: Date) {
      return textsOf(this)[0];
    },
    toTimeString(this: Date) {
      return textsOf(this).at(-1);
    },
  });
}
