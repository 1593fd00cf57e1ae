/**
 * Fixes every node's time zone to UTC and its locale to en-US. Node.js cannot set these per thread, so the functions
 * that depend on them are replaced during a trial.
 */
import type { PatchSet } from "./patch-set.js";

type Method = (this: unknown, ...values: unknown[]) => unknown;

const LOCALE = "en-US";
const FIELDS = "FullYear Month Date Hours Minutes Seconds Milliseconds".split(" ");
const FORMATTERS =
  "Collator DateTimeFormat DisplayNames DurationFormat ListFormat NumberFormat PluralRules RelativeTimeFormat Segmenter";
/** Matches date strings with an explicit zone, and date-only ISO strings, which are always UTC. */
const HAS_ZONE =
  /(?<![a-z])(Z|UTC?|GMT|[ECMP][SD]T)\b|:\d\d(\.\d+)?\s*([AP]M\s*)?[+-]\d|^([+-]\d\d)?\d{4}(-\d\d){0,2}$/i;
const INVALID = "Invalid Date";

const { parse } = Date;

/** `Date.parse` on a machine in UTC. */
export function parseDate(given: unknown): number {
  const text = String(given);
  if (HAS_ZONE.test(text) || Number.isNaN(parse(text))) return parse(text);
  const isIsoDateTime = /\dT\d/i.test(text);
  return parse(isIsoDateTime ? `${text}Z` : `${text} UTC`);
}

/**
 * The date part and the time part of `toString`: "Fri Jan 15 2027" and "08:00:00 GMT+0000 (Coordinated Universal
 * Time)". An invalid date has a single text, which serves as both.
 */
function textsOf(date: Date): string[] {
  if (Number.isNaN(date.getTime())) return [INVALID];
  const [weekday, day, month, year, time] = date.toUTCString().split(/,? /);
  return [`${weekday} ${month} ${day} ${year}`, `${time} GMT+0000 (Coordinated Universal Time)`];
}

/** Fills in en-US and UTC as the defaults for the `locales` and `options` arguments. */
function withDefaults([locales, options]: unknown[], takesTimeZone: boolean): unknown[] {
  const isLocaleOmitted = locales === undefined || (Array.isArray(locales) && locales.length === 0);
  const { timeZone = "UTC" } = (options ?? {}) as Intl.DateTimeFormatOptions;
  return [
    isLocaleOmitted ? LOCALE : locales,
    takesTimeZone ? { ...(options as object), timeZone } : options,
  ];
}

export function replaceLocale(patches: PatchSet): void {
  /** @param localesIndex the index of the `locales` argument, 0 or 1 */
  const addDefaultsTo = (prototype: object, names: string, localesIndex = 0): void => {
    for (const name of names.split(" ")) {
      const real = Reflect.get(prototype, name) as Method;
      patches.replace(prototype, {
        [name](...values: unknown[]) {
          const rest = withDefaults(values.slice(localesIndex), prototype === Date.prototype);
          return localesIndex === 0 ? real.apply(this, rest) : real.call(this, values[0], ...rest);
        },
      });
    }
  };
  addDefaultsTo(Date.prototype, "toLocaleString toLocaleDateString toLocaleTimeString");
  addDefaultsTo(Number.prototype, "toLocaleString");
  addDefaultsTo(BigInt.prototype, "toLocaleString");
  addDefaultsTo(String.prototype, "toLocaleLowerCase toLocaleUpperCase");
  addDefaultsTo(String.prototype, "localeCompare", 1);
  for (const name of FORMATTERS.split(" ").filter((each) => each in Intl)) {
    const argumentsWithDefaults = (values: unknown[]): unknown[] =>
      withDefaults(values, name === "DateTimeFormat");
    const formatter = new Proxy(Reflect.get(Intl, name) as Method, {
      apply: (real, self, values) => real.apply(self, argumentsWithDefaults(values)),
      construct: (real, values, target) =>
        Reflect.construct(real, argumentsWithDefaults(values), target) as object,
    });
    patches.replace(Intl, { [name]: formatter });
  }
  replaceZone(patches);
}

/** Makes the local-time methods of Date work in UTC: `getHours` becomes `getUTCHours`, and so on. */
function replaceZone(patches: PatchSet): void {
  const local = ["getDay", ...FIELDS.flatMap((field) => [`get${field}`, `set${field}`])];
  for (const name of local) {
    const inUtc: unknown = Reflect.get(Date.prototype, name.replace(/^[gs]et/, "$&UTC"));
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
