/**
 * Checks and adjusts the settings that depend on what the nodes run. There are three cases:
 * - A model: the simulator runs the protocol's steps, and `protocol.program` is undefined.
 * - A WebAssembly program: each node is a process with its own timers and a wall clock.
 * - A TypeScript node: a program that also has simulated sockets and a disk.
 *
 * An "outage" is a fault that hits nodes, and its `effect` is the kind of fault, such as "crash". Its `state` says what
 * a node remembers when it returns: everything ("kept"), only its disk ("lost"), or nothing at all ("wiped").
 */
import { isTypeScriptNode } from "../../protocols/shared/kinds.js";
import { InputError } from "../../shared/errors.js";
import { FAULTS } from "../../shared/fault-kinds.js";
import type { EnvironmentSpec } from "../network/environment.js";
import type { Protocol } from "../../protocols/protocol.js";
import { fieldIn, type FieldNames } from "../settings/read.js";
import type { Label } from "./layer.js";
import type { PlainSettings } from "./schema.js";
import { effectOf, EFFECTS } from "../settings/faults.js";

/**
 * Checks the two settings that only a model follows: `clock.timer` and `workers`.
 * @returns a note for the user if a program is given several workers
 * @throws InputError if a program is given a timer other than the default
 */
export function programNotes(
  { id, program }: Protocol,
  { workers = 1, clock }: PlainSettings,
  label: Label,
): string[] {
  if (program === undefined) return [];
  if (clock?.timer !== undefined && clock.timer !== "periodic") {
    throw new InputError(
      `${label("clock.timer")} has no effect on ${id}, which sets its own timers; remove "${clock.timer}"`,
    );
  }
  if (workers === 1) return [];
  return [
    `${label("workers")} ${workers}: each trial of ${id} uses one thread, but trials run in parallel`,
  ];
}

/**
 * Checks that the nodes have what each outage acts on: a disk, sockets or a wall clock.
 * @param names how messages name a field, which may have come from a flag or from a file
 * @throws InputError if they do not
 */
export function checkFaultsFit(
  { id, program }: Protocol,
  { outages = [], restarts }: EnvironmentSpec,
  names: FieldNames,
): void {
  if (restarts !== undefined && program === undefined) {
    throw new InputError(
      `${fieldIn("environment", names)("restarts")} needs programs or TypeScript nodes, but ${id} is a model`,
    );
  }
  for (const [index, outage] of outages.entries()) {
    const field = fieldIn(`environment.outages[${index}]`, names);
    if (outage.state === "wiped" && !isTypeScriptNode(program)) {
      const reason =
        program === undefined ? "is a model, which keeps its durable state" : "has no disk";
      throw new InputError(
        `${field("state")} "wiped" needs TypeScript nodes, but ${id} ${reason}: use --crash to restart a node`,
      );
    }
    const effect = effectOf(outage);
    if (FAULTS[effect]?.needs === "a TypeScript node" && !isTypeScriptNode(program)) {
      const instead = effect === "kill" ? ": use --crash to stop a node" : "";
      throw new InputError(
        `${field("effect")} ${effect} needs TypeScript nodes, but ${id} has no sockets or files of its own${instead}`,
      );
    }
    if (effect === "skew" && program === undefined) {
      throw new InputError(
        `${field("effect")} "skew" needs programs or TypeScript nodes, but ${id} is a model, whose nodes have no wall clock`,
      );
    }
  }
}

/**
 * Makes "lost" the default `state` of churn and of outages that end a process, because a program restarts without its
 * memory.
 * @throws InputError if one of them asks for "kept"
 */
export function withRestarts(spec: EnvironmentSpec, names?: FieldNames): EnvironmentSpec {
  const { outages = [], churn } = spec;
  const withMemoryLost = <T extends { readonly state?: unknown }>(fault: T, path: string): T => {
    if (fault.state === "kept") {
      throw new InputError(
        `${fieldIn(path, names)("state")} must be "lost" when nodes are programs, got "kept"`,
      );
    }
    return fault.state === "wiped" ? fault : { ...fault, state: "lost" };
  };
  return {
    ...spec,
    outages: outages.map((outage, index) => {
      // An unknown effect has no entry here. It is refused later, when the environment is built.
      const endsProcess = EFFECTS[effectOf(outage)]?.endsProcess;
      return endsProcess ? withMemoryLost(outage, `environment.outages[${index}]`) : outage;
    }),
    ...(churn === undefined ? {} : { churn: withMemoryLost(churn, "environment.churn") }),
  };
}
