/**
 * Notes for results that are easy to misread: they depend on a truncated latency tail or on the length of a trial, or
 * the model has a note on one of its measures.
 */
import { lettersOf } from "../protocols/model.js";
import { connectedKinds } from "../protocols/protocol.js";
import { fileRoundMs } from "../shared/filter-file.js";
import { formatCount, trimmed } from "../shared/units.js";
import { hiddenMeasures } from "../simulator/metrics/answer.js";
import { whyAbsent } from "../simulator/metrics/measures.js";
import { DELAY_TICKS_MAX, shareAbove } from "../simulator/network/latency.js";
import type { Scenario } from "../simulator/scenario/scenario.js";
import { pathLabel } from "../shared/text/file.js";

/** Truncating a smaller share of latencies needs no note, because few trials send enough messages to notice. */
const CUT_SHARE_MAX = 1e-7;

/** Returns one sentence per caveat. They become warnings of each trial. */
export function caveatsOf(scenario: Scenario): string[] {
  return [
    ...latencyCapNotes(scenario),
    ...changingCoverageNotes(scenario),
    ...measureNotes(scenario),
    ...samplerNotes(scenario),
  ];
}

/** Whether a node may come back without its state. */
export function losesState({ environment }: Scenario["network"]): boolean {
  const { churn, outages = [] } = environment ?? {};
  return (
    outages.some(({ stateLost, until }) => stateLost && until !== null) ||
    (churn?.stateLost === true && (churn.kind === "trace" || churn.down !== null))
  );
}

/** A sampler may have no state for each node, so these are no reasons to refuse it. */
function samplerNotes({ samplerFile, filterFile, network }: Scenario): string[] {
  if (samplerFile === undefined) return [];
  const file = pathLabel(samplerFile.file);
  const notes: string[] = [];
  if (losesState(network) && !samplerFile.canClear)
    notes.push(
      `${file} exports no clear(node), so what it stores for a node survives that node's loss of state`,
    );
  if (filterFile?.form === "own-state" && typeof filterFile.code === "string")
    notes.push(
      `the filter's memory is measured on the heap, so it may be too low if ${file} grows during a trial`,
    );
  return notes;
}

/** The model's notes on its own measures, and those on a user's kernel files. */
function measureNotes(scenario: Scenario): string[] {
  const { protocol, parameters, network, goals = [] } = scenario;
  const measures = goals.map(({ measure }) => measure);
  const ofModel =
    protocol.measures?.notes?.(parameters, measures, losesState(network), scenario.clock.kind) ??
    [];
  return [...ofModel, ...fileNotes(scenario)];
}

function fileNotes({ filterFile, samplerFile, clock, backends }: Scenario): string[] {
  const files = [filterFile, samplerFile].filter((file) => file !== undefined);
  const notes: string[] = [];
  if (files.some(({ code }) => typeof code === "string"))
    notes.push(`on a file's clocks and timers, a round lasts ${trimmed(fileRoundMs(clock))} ms`);
  if (files.length > 0 && backends.length > 1)
    notes.push(
      "both backends call the same file, so its part has no speed-up, and brings that of the whole round closer to 1",
    );
  return notes;
}

/**
 * Notes for the two caps on a latency distribution without an upper limit. Such a distribution is stored as a main
 * table of quantiles, plus a finer table for its "tail", the rare longest latencies.
 */
function latencyCapNotes(scenario: Scenario): string[] {
  const { network, clock, hasShippedTimes } = scenario;
  const { latency } = network;
  if (latency.kind !== "quantiles" && latency.kind !== "zones") return [];
  const tails = tailTablesOf(latency);
  if (tails === undefined || clock.kind === "round") return [];
  const notes: string[] = [];

  // First cap: a drifting latency uses only the main table. Built-in scenarios and presets are known to suit their
  // model, so only latencies that the user chose get this note.
  const isUsersLatency = hasShippedTimes !== true;
  if (hasDriftingLatency(scenario) && isUsersLatency) {
    const mainTable = latency.kind === "zones" ? latency.acrossMs : latency.quantilesMs;
    const longest = mainTable.at(-1)!;
    notes.push(
      `connection latencies omit the extreme tail: they are capped at ${msText(longest)}, their 99.95th percentile`,
    );
  }

  // Second cap: the engine cannot delay any message by more than DELAY_TICKS_MAX.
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

/** "zones" has one distribution within a data centre and one across data centres. "quantiles" has one for all. */
type TabulatedLatency = Extract<Scenario["network"]["latency"], { kind: "quantiles" | "zones" }>;

/** The tail table of each distribution; undefined if the latency has an upper limit, and so no tail. */
function tailTablesOf(latency: TabulatedLatency): readonly Float64Array[] | undefined {
  if (latency.kind === "zones") return latency.tailsMs;
  return latency.tailMs === undefined ? undefined : [latency.tailMs];
}

/**
 * Whether any connection has a drifting latency, which varies over time without reordering messages. That is the
 * default for connections (`driftingDelay` in assembly/runtime/network/delay.ts). There are two exceptions: a protocol
 * that chooses another latency rule with `inOrder`, and messages over "links", the edges of a protocol's overlay.
 */
function hasDriftingLatency({ protocol, parameters }: Scenario): boolean {
  const { inOrder, linkWords, model } = protocol;
  if (inOrder !== undefined) return false;
  const hasNoConnections = connectedKinds(protocol, parameters) === false;
  if (hasNoConnections) return false;
  const usesLinks = linkWords !== undefined;
  if (model === undefined) return !usesLinks;
  // `lettersOf` lists the model's kinds of messages and timers. Look for a message that does not go over a link.
  return lettersOf(model).some(({ isTimer, isOverLink }) => !isTimer && !isOverLink);
}

/**
 * A note if the coverage (the share of nodes that know the rumor) depends on when the trial stops. That is so under
 * churn and repeating faults, because they never end.
 */
function changingCoverageNotes(scenario: Scenario): string[] {
  const { churn, outages = [] } = scenario.network.environment ?? {};
  // `down` is the time until a node returns, and `every` is the period of an outage. Null means never.
  const churnedNodesReturn = churn !== undefined && (churn.kind === "trace" || churn.down !== null);
  const losesStateRepeatedly = outages.some(({ stateLost, every }) => stateLost && every !== null);
  const keepsChanging = churnedNodesReturn || losesStateRepeatedly;
  const alwaysRunsToRoundLimit = scenario.protocol.endless === true;
  if (alwaysRunsToRoundLimit || !keepsChanging) return [];
  const showsCoverage =
    whyAbsent("coverage", scenario) === undefined && !hiddenMeasures(scenario).includes("coverage");
  if (!showsCoverage) return [];
  const cause = churnedNodesReturn
    ? "under churn, coverage counts only the nodes that are up when a trial ends"
    : "nodes would lose their state again if the trial continued";
  return [`${cause}, so a longer trial (--min-rounds) can give a different result`];
}
