/**
 * Notes for results that depend on an engine limit: a truncated latency tail, or the length of a
 * trial.
 */
import { lettersOf } from "../../protocols/model.js";
import { connectedKinds } from "../../protocols/protocol.js";
import { formatCount, trimmed } from "../../shared/units.js";
import { hiddenMeasures } from "../metrics/answer.js";
import { whyAbsent } from "../metrics/measures.js";
import { DELAY_TICKS_MAX, shareAbove } from "../network/latency.js";
import type { Scenario } from "../scenario/scenario.js";

/** Truncating a smaller share of latencies needs no note, because few trials send enough messages to notice. */
const CUT_SHARE_MAX = 1e-7;

/** Returns one sentence per caveat. A run shows them with its headline, and a sweep prints them before it starts. */
export function caveatsOf(scenario: Scenario): string[] {
  return [...latencyCapNotes(scenario), ...changingCoverageNotes(scenario)];
}

/** Notes for the two caps on latency: one for connections, and the engine's longest delay for any message. */
function latencyCapNotes(scenario: Scenario): string[] {
  const { network, clock, hasShippedTimes } = scenario;
  const { latency } = network;
  if (latency.kind !== "quantiles" && latency.kind !== "zones") return [];
  // The tables of the latency distribution's tail. Zones have two (within and across); plain quantiles have one.
  const tails = latency.kind === "zones" ? latency.tailsMs : latency.tailMs && [latency.tailMs];
  if (tails === undefined || clock.kind === "round") return [];
  const notes: string[] = [];
  const usesPresetTimes = hasShippedTimes === true;
  if (hasDriftingLatency(scenario) && !usesPresetTimes) {
    const longest = (latency.kind === "zones" ? latency.acrossMs : latency.quantilesMs).at(-1)!;
    notes.push(
      `connection latencies omit the extreme tail: they are capped at ${msText(longest)}, their 99.95th percentile`,
    );
  }
  const delayMaxMs = DELAY_TICKS_MAX * clock.tickMs;
  const cutShare = Math.max(...tails.map((tailMs) => shareAbove(tailMs, delayMaxMs)));
  if (cutShare > CUT_SHARE_MAX) {
    notes.push(
      `1 in ${formatCount(Number((1 / cutShare).toPrecision(2)))} latencies is cut off at ${msText(delayMaxMs)}, ` +
        `because delays are limited to ${formatCount(DELAY_TICKS_MAX)} ticks; a longer clock.tickMs keeps more of the tail`,
    );
  }
  return notes;
}

const msText = (ms: number): string => `${trimmed(Number(ms.toPrecision(3)))} ms`;

/** Whether any messages use driftingDelay (assembly/runtime/network/delay.ts). Messages over links never do. */
function hasDriftingLatency({ protocol, parameters }: Scenario): boolean {
  const { inOrder, linkWords, model } = protocol;
  if (inOrder !== undefined || connectedKinds(protocol, parameters) === false) return false;
  const usesLinks = linkWords !== undefined;
  if (model === undefined) return !usesLinks;
  // A model's "letters" are its kinds of messages and timers.
  return lettersOf(model).some(({ isTimer, isOverLink }) => !isTimer && !isOverLink);
}

/** Churn and repeating faults never end, so coverage depends on when the trial stops. */
function changingCoverageNotes(scenario: Scenario): string[] {
  const { churn, outages = [] } = scenario.network.environment ?? {};
  // `down` is the time until a node returns, and `every` is the period of an outage. Null means never.
  const churnedNodesReturn = churn !== undefined && (churn.kind === "trace" || churn.down !== null);
  const losesStateRepeatedly = outages.some(({ stateLost, every }) => stateLost && every !== null);
  const keepsChanging = churnedNodesReturn || losesStateRepeatedly;
  if (scenario.protocol.endless === true || !keepsChanging) return [];
  const showsCoverage =
    whyAbsent("coverage", scenario) === undefined && !hiddenMeasures(scenario).includes("coverage");
  if (!showsCoverage) return [];
  const cause = churnedNodesReturn
    ? "under churn, coverage counts only the nodes that are up when a trial ends"
    : "nodes would lose their state again if the trial continued";
  return [`${cause}, so a longer trial (--min-rounds) can give a different result`];
}
