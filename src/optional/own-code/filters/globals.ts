/**
 * Makes a thread's clocks, timers and random numbers the simulated ones while a `Machine` runs a file's code, and leaves
 * them real for the engine, which times that code. The functions stay in place, because a package may keep them.
 */
import realCrypto from "node:crypto";
import { syncBuiltinESMExports } from "node:module";
import { performance } from "node:perf_hooks";
import realTimers from "node:timers";
import realTimerPromises from "node:timers/promises";
import { promisify } from "node:util";
import { MS_PER_S } from "../../../shared/units.js";
import { hrtime, SimulatedDate, uptimeMs, wallMs } from "../nodes/clock.js";
import { crypto } from "../nodes/crypto/module.js";
import { runningOrNone, type Callback } from "../nodes/loop.js";
import { randomUnit } from "../nodes/random.js";
import { timerPromises, timers } from "../nodes/timers.js";

const TIMERS = ["setTimeout", "setInterval", "clearTimeout", "clearInterval"];
const RANDOM = ["randomBytes", "randomFillSync", "randomInt", "randomUUID", "generateKeySync"];

type Replacement = readonly [owner: object, name: string, value: unknown];

/** TypeScript nodes, which may run in this thread later, replace the globals in their own way. */
const isInFile = (): boolean => runningOrNone()?.servesAllNodes === true;

function either(real: Callback, simulated: Callback): Callback {
  function chosen(this: unknown, ...values: unknown[]): unknown {
    return (isInFile() ? simulated : real).apply(this, values);
  }
  for (const key of ["bigint", promisify.custom].filter((each) => each in real))
    Reflect.set(chosen, key, either(methodOf(real, key), methodOf(simulated, key)));
  return chosen;
}

const methodOf = (owner: object, key: PropertyKey) => Reflect.get(owner, key) as Callback;

const methods = (owner: object, simulated: object, names = Object.keys(simulated)): Replacement[] =>
  names.map((name) => [owner, name, either(methodOf(owner, name), methodOf(simulated, name))]);

const EitherDate: DateConstructor = new Proxy(Date, {
  apply: (RealDate) => (isInFile() ? SimulatedDate : RealDate)(),
  construct: (RealDate, values, target) =>
    Reflect.construct(isInFile() ? SimulatedDate : RealDate, values, target) as object,
});

const REPLACEMENTS: readonly Replacement[] = [
  [globalThis, "Date", EitherDate],
  ...methods(Date, { now: wallMs }),
  ...methods(performance, { now: uptimeMs }),
  ...methods(process, { hrtime, uptime: () => uptimeMs() / MS_PER_S }),
  ...methods(globalThis, timers, TIMERS),
  ...methods(realTimers, timers, TIMERS),
  ...methods(realTimerPromises, timerPromises, ["setTimeout", "setInterval"]),
  ...methods(Math, { random: randomUnit }),
  ...methods(realCrypto, crypto, RANDOM),
  ...methods(realCrypto.webcrypto, crypto, ["getRandomValues", "randomUUID"]),
];

/** Call it for each trial, because a trial of TypeScript nodes in this thread may have restored the originals. */
export function redirectGlobals(): void {
  const missing = REPLACEMENTS.filter(([owner, name, value]) => methodOf(owner, name) !== value);
  for (const [owner, name, value] of missing) Reflect.set(owner, name, value);
  if (missing.length > 0) syncBuiltinESMExports();
}
