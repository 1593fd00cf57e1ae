/**
 * Lists the properties that a model, protocol, program or TypeScript node declares, in one common
 * form. ../watch checks them during a trial.
 */
import { roundLength } from "../network/duration.js";
import type { LawKind } from "../../protocols/laws.js";
import { connectedKinds } from "../../protocols/protocol.js";
import { declaredLaws } from "../../protocols/shared/declared-laws.js";
import {
  checkFaultKinds,
  FAULT_KINDS,
  faultName,
  FAULTS,
  type FaultKind,
} from "../../shared/fault-kinds.js";
import { lawRounds } from "./length.js";
import type { Scenario } from "./scenario.js";

/**
 * Times are ms on an event clock, and rounds on a round clock. A WebAssembly program names its
 * invariants only while it runs.
 */
export interface DeclaredLaws {
  readonly always: readonly string[];
  readonly eventually: readonly string[];
  /** The liveness properties that must stay true. */
  readonly staying: readonly string[];
  readonly sometimes: readonly string[];
  /** The time after the last fault in which each `eventually` must come true. */
  readonly within: number;
  /**
   * The earliest start of that deadline: the start of a rumor, or of the last work that a model
   * plans.
   */
  readonly from: number;
  /** Kinds of faults that the protocol does not claim to survive, or that cannot affect it. */
  readonly excludedFaults: readonly string[];
}

export function lawsOf(
  scenario: Pick<Scenario, "protocol" | "parameters" | "nodes" | "network" | "clock">,
): DeclaredLaws {
  const { protocol, parameters, clock } = scenario;
  const { program, excludedFaults = [] } = protocol;
  const declared = program?.declared;
  const isModule = program !== undefined && declared === undefined;
  const isConnected = program === undefined && connectedKinds(protocol, parameters) === true;
  const unit = roundLength(clock);
  const { within, from } = lawRounds(scenario);
  const excluded = checkFaultKinds("excludedFaults", declared?.excludedFaults ?? excludedFaults);
  // Membership properties apply only to programs that report their view of the members.
  const laws = isModule ? [] : declaredLaws(protocol, parameters);
  const named = (wanted: LawKind): string[] =>
    laws.flatMap(({ kind, name }) => (kind === wanted ? name : []));
  return {
    always: [...named("always"), ...(declared?.workload?.laws ?? [])],
    eventually: [...named("eventually"), ...named("eventuallyAlways")],
    staying: named("eventuallyAlways"),
    sometimes: named("sometimes"),
    within: declared?.withinMs ?? Math.ceil(Number((within * unit).toFixed(6))),
    from: program?.rumorAtMs ?? Math.ceil(from * unit),
    excludedFaults: [
      ...new Set([
        ...excluded,
        ...FAULT_KINDS.filter((kind) =>
          excluded.some((each) => each === FAULTS[faultName(kind)].excludedWith),
        ),
        ...FAULT_KINDS.filter((kind) => lackedBy(scenario, kind) !== undefined),
        // Connections hide duplicates. On a round clock they also hide loss, by resending within the round.
        ...(isConnected ? ["duplicates"] : []),
        ...(isConnected && clock.kind === "round" ? ["loss"] : []),
      ]),
    ],
  };
}

/** The requirement of a fault kind that the subject or its clock does not meet, if any. */
export function lackedBy(
  { protocol: { program }, clock }: Pick<Scenario, "protocol" | "clock">,
  kind: FaultKind,
): string | undefined {
  const { needs } = FAULTS[faultName(kind)];
  const has = {
    "a TypeScript node": program?.declared !== undefined,
    "a program or a TypeScript node": program !== undefined,
    "an event clock": clock.kind === "event",
  };
  return needs === undefined || has[needs] ? undefined : needs;
}
