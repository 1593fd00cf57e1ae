/**
 * Lists the properties ("laws") that a protocol declares, in one common form, and the kinds of fault that do not apply
 * to it. ../watch checks the properties during a trial.
 *
 * A protocol consists either of steps or of a `program`, which is a WebAssembly module or a TypeScript node.
 */
import { isTypeScriptNode } from "../../protocols/shared/kinds.js";
import { lastSpan } from "../network/batches.js";
import { inClockUnit, roundLength } from "../network/duration.js";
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
  /** The names of the invariants. */
  readonly always: readonly string[];
  /** The names of the liveness properties. */
  readonly eventually: readonly string[];
  /** The subset of `eventually` that must also stay true. */
  readonly staying: readonly string[];
  /** The names of the properties that should hold at least once. */
  readonly sometimes: readonly string[];
  /** The time after the last fault in which each `eventually` must come true. */
  readonly within: number;
  /** The `within` period begins no earlier than this: when the rumor starts, or the model's last write or block. */
  readonly from: number;
  /** Kinds of faults that the protocol does not claim to survive, or that cannot affect it. */
  readonly excludedFaults: readonly string[];
}

export function lawsOf(
  scenario: Pick<Scenario, "protocol" | "parameters" | "nodes" | "network" | "clock">,
): DeclaredLaws {
  const { protocol, parameters, clock } = scenario;
  const { program, excludedFaults = [] } = protocol;
  // A TypeScript node declares its properties in advance. A WebAssembly program does not.
  const nodeDeclaration = program?.declared;
  const isWasmProgram = program !== undefined && nodeDeclaration === undefined;
  const timePerRound = roundLength(clock);
  const { within: withinRounds, from: fromRound } = lawRounds(scenario);
  const declaredExclusions = checkFaultKinds(
    "excludedFaults",
    nodeDeclaration?.excludedFaults ?? excludedFaults,
  );
  // For a WebAssembly program, only the running trial shows which properties apply.
  const laws = isWasmProgram ? [] : declaredLaws(protocol, parameters);
  const namesOfKind = (wanted: LawKind): string[] =>
    laws.flatMap(({ kind, name }) => (kind === wanted ? name : []));
  // A client workload has its own invariants, on the replies that the clients get.
  const workloadInvariants = nodeDeclaration?.workload?.laws ?? [];
  return {
    always: [...namesOfKind("always"), ...workloadInvariants],
    eventually: [...namesOfKind("eventually"), ...namesOfKind("eventuallyAlways")],
    staying: namesOfKind("eventuallyAlways"),
    sometimes: namesOfKind("sometimes"),
    within: nodeDeclaration?.withinMs ?? ceilIgnoringFloatError(withinRounds * timePerRound),
    from: program?.rumorAtMs ?? Math.ceil(fromRound * timePerRound),
    excludedFaults: [
      ...new Set([
        ...declaredExclusions,
        ...variantsOf(declaredExclusions),
        ...ineffectiveFaults(scenario),
      ]),
    ],
  };
}

/** Some kinds of fault are variants of a crash or a partition, and so are excluded together with it. */
function variantsOf(excluded: readonly string[]): FaultKind[] {
  return FAULT_KINDS.filter((kind) => {
    const { excludedWith } = FAULTS[faultName(kind)];
    return excluded.some((each) => each === excludedWith);
  });
}

/** The kinds of fault that cannot affect this protocol on this clock. */
function ineffectiveFaults(
  scenario: Pick<Scenario, "protocol" | "parameters" | "clock">,
): string[] {
  const { protocol, parameters, clock } = scenario;
  // Start with the kinds that have an unmet requirement, such as an event clock.
  const kinds: string[] = FAULT_KINDS.filter((kind) => lackedBy(scenario, kind) !== undefined);
  // `connectedKinds` is true if all messages go over connections, false if none does, or else a list of those that do.
  const usesOnlyConnections =
    protocol.program === undefined && connectedKinds(protocol, parameters) === true;
  if (usesOnlyConnections) {
    // Connections hide duplicates. On a round clock they also hide loss, by resending within the round.
    kinds.push("duplicates");
    if (clock.kind === "round") kinds.push("loss");
  }
  return kinds;
}

function ceilIgnoringFloatError(value: number): number {
  return Math.ceil(Number(value.toFixed(6)));
}

/**
 * What the scenario lacks for a kind of fault.
 * @returns the unmet requirement, such as "an event clock"; undefined if the kind has no requirement, or if it is met
 */
export function lackedBy(
  { protocol: { program }, clock }: Pick<Scenario, "protocol" | "clock">,
  kind: FaultKind,
): string | undefined {
  const { needs } = FAULTS[faultName(kind)];
  const isMet = {
    "a TypeScript node": isTypeScriptNode(program),
    "a program or a TypeScript node": program !== undefined,
    "an event clock": clock.kind === "event",
  };
  return needs === undefined || isMet[needs] ? undefined : needs;
}

/** The time at which the last fault starts or ends, including faults from the user's settings. */
export function lastFault(scenario: Scenario): number {
  const { outages = [], partitions = [] } = scenario.network.environment ?? {};
  const times = [...outages, ...partitions].map(lastSpan).map(({ from, until }) => until ?? from);
  return Math.max(0, ...times.map((time) => inClockUnit(time, scenario.clock)));
}
