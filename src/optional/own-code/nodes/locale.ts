/**
 * Fixes every node's time zone to UTC and its locale to en-US. Node.js cannot set these per thread, so the functions
 * that depend on them are replaced during a trial.
 */
import type { PatchSet } from "./patch-set.js";

type Method = (this: unknown, ...values: unknown[]) => unknown;

const LOCALE = "en-US";
const FIELDS = "FullYear Month Date Hours Minutes Seconds Milliseconds".split(" ");
const INTL_CLASSES =
  "Collator DateTimeFormat DisplayNames DurationFormat ListFormat NumberFormat PluralRules RelativeTimeFormat Segmenter";
/**
 * Matches date strings whose meaning does not depend on the local time zone. The three alternatives are:
 *
 *     a zone name               2027-01-15T08:00Z      Jan 15 2027 08:00 EST
 *     an offset after a time    2027-01-15T08:00+01:00
 *     an ISO date alone         2027-01-15             (always read as UTC)
 */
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

/** The two halves of `date.toString()` on a machine in UTC, or undefined for an invalid date. */
function textsOf(date: Date): { dateText: string; timeText: string } | undefined {
  if (Number.isNaN(date.getTime())) return undefined;
  // `toUTCString` gives "Fri, 15 Jan 2027 08:00:00 GMT".
  const [weekday, day, month, year, time] = date.toUTCString().split(/,? /);
  return {
    dateText: `${weekday} ${month} ${day} ${year}`,
    timeText: `${time} GMT+0000 (Coordinated Universal Time)`,
  };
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

/** Replaces the built-in functions that depend on the locale or time zone. `patches` restores them after the trial. */
export function replaceLocale(patches: PatchSet): void {
  replaceMethods(patches, Date.prototype, [
    "toLocaleString",
    "toLocaleDateString",
    "toLocaleTimeString",
  ]);
  replaceMethods(patches, Number.prototype, ["toLocaleString"]);
  replaceMethods(patches, BigInt.prototype, ["toLocaleString"]);
  replaceMethods(patches, String.prototype, ["toLocaleLowerCase", "toLocaleUpperCase"]);
  replaceLocaleCompare(patches);
  replaceIntlClasses(patches);
  replaceZone(patches);
}

/** Gives the defaults to methods whose arguments are (locales, options). */
function replaceMethods(patches: PatchSet, prototype: object, names: readonly string[]): void {
  for (const name of names) {
    const real = Reflect.get(prototype, name) as Method;
    patches.replace(prototype, {
      [name](...values: unknown[]) {
        const takesTimeZone = prototype === Date.prototype;
        return real.apply(this, withDefaults(values, takesTimeZone));
      },
    });
  }
}

/** Gives the defaults to `localeCompare`, whose arguments are (other, locales, options). */
function replaceLocaleCompare(patches: PatchSet): void {
  const real = Reflect.get(String.prototype, "localeCompare") as Method;
  patches.replace(String.prototype, {
    localeCompare(...values: unknown[]) {
      return real.call(this, values[0], ...withDefaults(values.slice(1), false));
    },
  });
}

/** Gives the defaults to the classes of `Intl`, some of which can also be called without `new`. */
function replaceIntlClasses(patches: PatchSet): void {
  for (const name of INTL_CLASSES.split(" ").filter((each) => each in Intl)) {
    const argumentsWithDefaults = (values: unknown[]): unknown[] =>
      withDefaults(values, name === "DateTimeFormat");
    const replacement = new Proxy(Reflect.get(Intl, name) as Method, {
      apply: (real, self, values) => real.apply(self, argumentsWithDefaults(values)),
      construct: (real, values, target) =>
        Reflect.construct(real, argumentsWithDefaults(values), target) as object,
    });
    patches.replace(Intl, { [name]: replacement });
  }
}

/** Makes the local-time methods of Date work in UTC: `getHours` becomes `getUTCHours`, and so on. */
function replaceZone(patches: PatchSet): void {
  const localTimeMethods = ["getDay", ...FIELDS.flatMap((field) => [`get${field}`, `set${field}`])];
  for (const name of localTimeMethods) {
    const utcName = name.replace(/^(get|set)/, "$1UTC");
    const inUtc: unknown = Reflect.get(Date.prototype, utcName);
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
      const texts = textsOf(this);
      return texts === undefined ? INVALID : `${texts.dateText} ${texts.timeText}`;
    },
    toDateString(this: Date) {
      return textsOf(this)?.dateText ?? INVALID;
    },
    toTimeString(this: Date) {
      return textsOf(this)?.timeText ?? INVALID;
    },
  });
}
