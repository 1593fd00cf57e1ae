/**
 * Lazy wrappers for the package's functions that need the simulator. They import the simulator on first use, so that a
 * program that only uses a filter or a tree starts quickly.
 */
import { isMapping } from "./shared/json.js";
import type * as Build from "./simulator/network/build.js";
import type * as Own from "./runs/own-protocol.js";
import type * as Run from "./runs/run-protocol.js";

/** Deep-copies arrays and plain objects, because the caller may mutate its settings while the simulator loads. */
function deepCopy<T>(value: T): T {
  if (Array.isArray(value)) return value.map(deepCopy) as T;
  if (!isMapping(value) || Object.getPrototypeOf(value) !== Object.prototype) return value;
  return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, deepCopy(each)])) as T;
}

export const buildNetwork: typeof Build.buildNetwork = async (spec, ...rest) => {
  const snapshot = deepCopy(spec);
  return (await import("./simulator/network/build.js")).buildNetwork(snapshot, ...rest);
};

export const loadProtocol: typeof Own.loadProtocol = async (...args) =>
  (await import("./runs/own-protocol.js")).loadProtocol(...args);

export const runProtocol: typeof Run.runProtocol = async (name, settings, hooks) => {
  const snapshot = deepCopy(settings);
  return (await import("./runs/run-protocol.js")).runProtocol(name, snapshot, hooks);
};

export const runScenario: typeof Run.runScenario = async (scenario, hooks) => {
  // If `protocol` is an object rather than a name, the scenario is already built, so only its parameters are copied.
  const snapshot =
    typeof scenario.protocol === "string"
      ? deepCopy(scenario)
      : ({ ...scenario, parameters: deepCopy(scenario.parameters) } as typeof scenario);
  return (await import("./runs/run-protocol.js")).runScenario(snapshot, hooks);
};
