/** Looks up built-in workloads by name, and validates custom ones. */
import { isMapping } from "../../../shared/json.js";
import { checkChoice, shown } from "../../../shared/check.js";
import { InputError } from "../../../shared/errors.js";
import type { BuiltInWorkload } from "./built-in.js";
import { gCounter, pnCounter } from "./counters.js";
import { echo } from "./echo.js";
import { linKv } from "./lin-kv.js";
import { broadcast, gSet } from "./sets.js";
import { uniqueIds } from "./unique-ids.js";
import { FIELD_TYPES, type Workload } from "./workload.js";

const WORKLOADS: Readonly<Record<string, () => BuiltInWorkload>> = {
  broadcast,
  "g-set": gSet,
  "g-counter": () => gCounter,
  "pn-counter": () => pnCounter,
  "lin-kv": () => linKv,
  echo: () => echo,
  "unique-ids": () => uniqueIds,
};
/** Maelstrom workloads that hearsay does not support. */
const LEFT_OUT = ["kafka", "txn-list-append", "txn-rw-register"];

/** @throws InputError for an unknown name, and for an object that is not a workload */
export function workloadOf(given: unknown, field = "workload"): BuiltInWorkload {
  if (typeof given !== "string") return checkWorkload(given);
  const names = Object.keys(WORKLOADS);
  if (!LEFT_OUT.includes(given)) return WORKLOADS[checkChoice(field, given, names)]!();
  throw new InputError(
    `Maelstrom's ${given} workload is not supported; use one of ${names.join(", ")}`,
  );
}

type Rule = readonly [expected: string, fits: (value: unknown) => boolean];

const isFunction = (value: unknown): boolean => typeof value === "function";
const everyValue = (value: unknown, fits: Rule[1]): boolean =>
  isMapping(value) && Object.values(value).every(fits);
const isTime = (time: unknown): boolean =>
  isMapping(time) && typeof time["meaning"] === "string" && isFunction(time["samples"]);
/** The name "answer" is reserved for the built-in response time. */
const isTimeName = (name: string): boolean => /^(?!answer$)[a-z]+$/.test(name);
const FLAG: Rule = ["true or false", (value) => typeof value === "boolean"];
const CHECKERS: Rule = [
  'an object such as { "no id comes twice": (history) => … }',
  (laws) => everyValue(laws, isFunction),
];

const RULES: Readonly<Record<keyof Workload, Rule>> = {
  replies: [
    `an object such as { read: { value: "integer" } }, where each field type is one of ${FIELD_TYPES.join(", ")}`,
    (replies) =>
      everyValue(replies, (fields) =>
        everyValue(fields, (type) => FIELD_TYPES.some((one) => one === type)),
      ),
  ],
  generator: ["a function", isFunction],
  final: ['a request such as { type: "read" }', (body) => isMapping(body) && "type" in body],
  finalMayFail: FLAG,
  always: CHECKERS,
  eventually: CHECKERS,
  times: [
    "an object such as { stable: { meaning, samples } }, with lowercase names",
    (times) => everyValue(times, isTime) && Object.keys(times as object).every(isTimeName),
  ],
  hasTopology: FLAG,
  clientsPerNode: ["a positive integer", (count) => Number.isInteger(count) && Number(count) > 0],
};

function checkWorkload(given: unknown): Workload {
  if (!isMapping(given)) {
    throw new InputError(
      `a workload must be an object such as { replies, generator, always }, got ${shown(given)}`,
    );
  }
  const keys = Object.keys(RULES) as (keyof Workload)[];
  for (const key of Object.keys(given)) checkChoice("a key of the workload", key, keys);
  for (const key of keys) {
    const [expected, fits] = RULES[key];
    const isRequired = key === "replies" || key === "generator";
    if (given[key] === undefined && !isRequired) continue;
    if (!fits(given[key])) throw new InputError(`the workload's ${key} must be ${expected}`);
  }
  const workload = given as unknown as Workload;
  if (workload.final !== undefined && !Object.hasOwn(workload.replies, workload.final.type))
    throw new InputError(
      `the workload's replies must include ${workload.final.type}, the type of its final request`,
    );
  if (Object.keys({ ...workload.always, ...workload.eventually }).length > 0) return workload;
  throw new InputError('a workload needs a checker under "always" or "eventually"');
}
