/**
 * Loads an extra copy of a node's bundled code outside the cluster, to read its definition and evaluate its properties.
 */
import type { NodeBundle } from "../../../protocols/program.js";
import { InputError } from "../../../shared/errors.js";
import type { NodeDefinition } from "./definition.js";
import { inSimulation } from "./globals.js";
import { idleWorld } from "./idle-world.js";
import { NodeProcess } from "./node-process.js";
import { PatchSet } from "./patch-set.js";
import { describeThrown } from "./stack.js";

/** The most times that loading skips ahead to a timer before it gives up. */
const ALARMS_MAX = 10_000;

/**
 * Loads the bundle as node 0 of an idle world. Must be called within `inSimulation`.
 * @param patches records changes to built-in objects, which `inSimulation` undoes at its end
 * @throws InputError if the modules throw or do not export a node
 */
export function loadAlone(bundle: NodeBundle, nodes: number, patches: PatchSet): NodeProcess {
  let nowMs = 0;
  // An alarm is the node's request to be woken for its next timer. `alarmMs` is undefined while none is pending.
  let alarmId = 0;
  let alarmMs: number | undefined;
  const nodeProcess = new NodeProcess(bundle, 0, {
    ...idleWorld({ nodes, patches, nowMs: () => nowMs, skewMs: () => 0 }),
    setAlarm: (id, atMs) => {
      alarmId = id;
      alarmMs = atMs;
    },
  });
  nodeProcess.load();
  // A module may await timers as it loads, so skip ahead from alarm to alarm until it has finished.
  for (let alarms = 0; alarms < ALARMS_MAX; alarms++) {
    const isLoaded = nodeProcess.definition !== undefined;
    if (isLoaded || alarmMs === undefined) break;
    nowMs = alarmMs;
    alarmMs = undefined;
    nodeProcess.loop.fireTimers(alarmId);
  }
  const { failure } = nodeProcess.loop;
  if (failure?.error instanceof InputError) throw failure.error;
  if (failure !== undefined) throw new InputError(describeThrown(bundle, failure.error).cause);
  if (nodeProcess.definition !== undefined) return nodeProcess;
  throw new InputError("a module never finishes loading; move its top-level await into start()");
}

/**
 * The default export of a bundle. Its functions cannot be called outside a trial.
 * @param guard must call `load`, which runs the bundle's code; it may enforce a deadline
 * @throws InputError when the modules throw, or export no node
 */
export function describeBundle(
  bundle: NodeBundle,
  guard: (load: () => void) => void = (load) => load(),
): Promise<NodeDefinition> {
  const patches = new PatchSet();
  return inSimulation(patches, () => {
    let definition!: NodeDefinition;
    guard(() => (definition = loadAlone(bundle, 1, patches).definition!));
    return definition;
  });
}
