/** Checks the default export of a node's file. A key that is unknown or has the wrong type is refused. */
import { checkLivenessNames } from "../../../protocols/shared/declared-laws.js";
import { checkChoice, checkNumber, checkTime, shown } from "../../../shared/check.js";
import { InputError } from "../../../shared/errors.js";
import { checkFaultKinds } from "../../../shared/fault-kinds.js";
import { workloadOf } from "../workloads/all.js";
import type { NodeDefinition } from "./definition.js";

/** A day. Longer trials need --max-rounds. */
const SECONDS_MAX = 86_400;
/** The real limit depends on the available memory, and is checked before a run. */
const NODES_MAX = 1e6;
/** The most properties under one key, such as `always`. Each property adds a table column and a curve. */
const PROPERTIES_MAX = 16;
const NAME_CHARS_MAX = 100;

/** Throws an InputError if the value of this key is invalid. */
type Check = (key: string, value: unknown) => void;

const checkSeconds = inRange({ min: 1, max: SECONDS_MAX, unit: "seconds" });
const checkRestartSeconds = inRange({ min: 0.001, max: SECONDS_MAX, unit: "seconds" });
const checkViewsFunction = ofType("function", "a function of the views");

/** The check for each key. `argv` and `env` may be functions, whose results are checked when a node starts. */
const CHECKS: Readonly<Record<keyof NodeDefinition, Check>> = {
  start: ofType("function", "a function"),
  argv: (key, value) => {
    if (typeof value !== "function") checkedArgv(key, value);
  },
  env: (key, value) => {
    if (typeof value !== "function") checkedEnv(key, value);
  },
  files: checkFiles,
  restartAfter: (key, value) =>
    typeof value === "string" ? checkTime(key, value) : checkRestartSeconds(key, value),
  always: checkProperties,
  eventually: checkProperties,
  eventuallyAlways: checkProperties,
  sometimes: checkProperties,
  gauges: checkProperties,
  excludedFaults: checkFaultKinds,
  within: (key, value) =>
    typeof value === "string" ? checkTime(key, value) : checkSeconds(key, value),
  nodes: inRange({ min: 2, max: NODES_MAX, integer: true }),
  rumorAt: checkSeconds,
  reportsMembers: ofType("boolean", "true or false"),
  // `workloadOf` throws if the value is not a workload.
  workload: (_, value) => void workloadOf(value),
};

/** @throws InputError with a message that does not name the file */
export function checkDefinition(exported: unknown): NodeDefinition {
  if (!isPlainObject(exported)) {
    throw new InputError(
      `the default export must be an object such as { start() { … } }, got ${kindOf(exported)}`,
    );
  }
  const isScenario =
    !("start" in exported) && ["protocol", "scenarios"].some((key) => key in exported);
  if (isScenario) throw new InputError('it exports a scenario: remove ".node" from its name');
  const keys = Object.keys(CHECKS) as (keyof NodeDefinition)[];
  for (const key of Object.keys(exported)) checkChoice("a key of the default export", key, keys);
  for (const key of keys) {
    if (key === "start" || exported[key] !== undefined) CHECKS[key](key, exported[key]);
  }
  const definition = exported as unknown as NodeDefinition;
  checkKeysAreCompatible(definition);
  return definition;
}

function checkKeysAreCompatible(definition: NodeDefinition): void {
  const spreadsRumor = definition.rumorAt !== undefined;
  const isFailureDetector = definition.reportsMembers === true;
  if (spreadsRumor && isFailureDetector)
    throw new InputError("rumorAt and reportsMembers cannot be used together");
  if (definition.workload !== undefined && (spreadsRumor || isFailureDetector))
    throw new InputError("workload cannot be used together with rumorAt or reportsMembers");
  // If a node exited and a peer reported it as down before its restart, the run would count a false alarm.
  if (definition.restartAfter !== undefined && isFailureDetector)
    throw new InputError("restartAfter and reportsMembers cannot be used together");
  // No property name may appear under both keys.
  checkLivenessNames("eventuallyAlways", definition.eventually, definition.eventuallyAlways);
}

function checkedText(key: string, value: unknown): string {
  if (typeof value === "string" || typeof value === "number") return String(value);
  throw new InputError(`${key} must be a string or a number, got ${kindOf(value)}`);
}

/** @throws InputError */
export function checkedArgv(key: string, argv: unknown): string[] {
  if (Array.isArray(argv)) return argv.map((each, index) => checkedText(`${key}[${index}]`, each));
  throw new InputError(`${key} must be a list such as ["--port", 7000], got ${kindOf(argv)}`);
}

/** @throws InputError */
export function checkedEnv(key: string, env: unknown): [name: string, value: string][] {
  if (!isPlainObject(env))
    throw new InputError(`${key} must be an object such as { PORT: 7000 }, got ${kindOf(env)}`);
  return Object.entries(env)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => [name, checkedText(`${key}.${name}`, value)]);
}

function checkFiles(key: string, files: unknown): void {
  if (Array.isArray(files) && files.every((each) => typeof each === "string")) return;
  throw new InputError(
    `${key} must be a list of paths such as [".env", "config"], got ${kindOf(files)}`,
  );
}

/** Checks an object of named properties or gauges. */
function checkProperties(key: string, properties: unknown): void {
  if (!isPlainObject(properties)) {
    throw new InputError(
      `${key} must be an object such as { "all agree": (views) => … }, got ${kindOf(properties)}`,
    );
  }
  const entries = Object.entries(properties);
  if (entries.length > PROPERTIES_MAX)
    throw new InputError(
      `${key} can have at most ${PROPERTIES_MAX} entries, got ${entries.length}`,
    );
  for (const [name, propertyFunction] of entries) {
    if (name.trim() === "" || name.length > NAME_CHARS_MAX || /\p{C}/u.test(name)) {
      throw new InputError(
        `a name in ${key} must be one line of 1 to ${NAME_CHARS_MAX} characters, got ${shown(name)}`,
      );
    }
    checkViewsFunction(`${key}[${shown(name)}]`, propertyFunction);
  }
}

function ofType(type: "function" | "boolean" | "number", expected: string): Check {
  return (key, value) => {
    if (typeof value !== type)
      throw new InputError(`${key} must be ${expected}, got ${kindOf(value)}`);
  };
}

function inRange(range: Parameters<typeof checkNumber>[2]): Check {
  const expected = range.unit === undefined ? "a number" : `a number of ${range.unit}`;
  const checkType = ofType("number", expected);
  return (key, value) => {
    checkType(key, value);
    checkNumber(key, value, range);
  };
}

/**
 * Class instances and Maps are rejected, because their methods and entries are not own keys and would escape
 * validation.
 */
function isPlainObject(value: unknown): value is Readonly<Record<string, unknown>> {
  if (typeof value !== "object" || value === null) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || prototype === Object.prototype;
}

/** A value for a message: "a function", "a list", "an instance of Map", "7". */
export function kindOf(value: unknown): string {
  if (value === undefined) return "nothing";
  if (typeof value === "function") return "a function";
  if (Array.isArray(value)) return "a list";
  if (typeof value !== "object" || value === null) return shown(value);
  return isPlainObject(value) ? "an object" : `an instance of ${value.constructor.name}`;
}
