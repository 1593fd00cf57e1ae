/** Checks and adjusts settings for scenarios whose nodes are programs. */
import { isTypeScriptNode } from "../../protocols/shared/kinds.js";
import { InputError } from "../../shared/errors.js";
import { FAULTS } from "../../shared/fault-kinds.js";
import type { EnvironmentSpec } from "../network/environment.js";
import type { Protocol } from "../../protocols/protocol.js";
import { fieldIn, type FieldNames } from "../settings/read.js";
import type { Label } from "./layer.js";
import type { PlainSettings } from "./schema.js";
import { effectOf, EFFECTS } from "../settings/faults.js";

/** @throws InputError for a setting that has no effect on programs */
export function programNotes(
  { id, program }: Protocol,
  { workers = 1, clock }: PlainSettings,
  label: Label,
): string[] {
  if (program === undefined) return [];
  if (clock?.timer !== undefined && clock.timer !== "periodic") {
    throw new InputError(
      `${label("clock.timer")} has no effect on ${id}, which sets its own timers, got "${clock.timer}"`,
    );
  }
  if (workers === 1) return [];
  return [
    `${label("workers")} ${workers}: each trial of ${id} uses one thread, but trials run in parallel`,
  ];
}

/** @throws InputError if a fault needs a disk, sockets or a wall clock, and the nodes have none */
export function checkFaultsFit(
  { id, program }: Protocol,
  { outages = [] }: EnvironmentSpec,
  names: FieldNames,
): void {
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

/** Sets `state: "lost"` on crashes and churn, because a program restarts like a process, without its memory. */
export function withRestarts(spec: EnvironmentSpec, names?: FieldNames): EnvironmentSpec {
  const { outages = [], churn } = spec;
  const withStateLost = <T extends { readonly state?: unknown }>(each: T, group: string): T => {
    if (each.state === "wiped") return each;
    if (each.state !== "kept") return { ...each, state: "lost" };
    throw new InputError(
      `${fieldIn(group, names)("state")} must be "lost" when nodes are programs, got "kept"`,
    );
  };
  return {
    ...spec,
    outages: outages.map((outage, index) =>
      // An effect with a wrong name is refused later.
      EFFECTS[effectOf(outage)]?.endsProcess
        ? withStateLost(outage, `environment.outages[${index}]`)
        : outage,
    ),
    ...(churn === undefined ? {} : { churn: withStateLost(churn, "environment.churn") }),
  };
}
