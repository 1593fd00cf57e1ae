/** What one real node pays at a load, as opposed to what simulating all of them costs. */
import { capitalised } from "../../../../shared/capital.js";
import { mean, sum } from "../../../../shared/statistics/sum.js";
import { formatBytes, MS_PER_S, trimmed } from "../../../../shared/units.js";
import { listInWords } from "../../../../shared/words.js";
import { fileRoundMs } from "../../../../shared/filter-file.js";
import type { Fact } from "../../../facts.js";
import { formatValue } from "../../../format.js";
import { unitText } from "../../../measure-words.js";
import { NO_VALUE, withoutEmpty, type Table } from "../../../table.js";
import type { Setting } from "../../results.js";
import { meanOf } from "../../run/values.js";
import { backendOf } from "./comparisons.js";
import { figure, keyedTable } from "./tables.js";
import { meanNs, nodesOf, type Timed } from "./timed.js";

/** Each figure is undefined if the model lacks it. A burst has totals, and any other load has rates. */
function costOf(timed: Timed) {
  const { record, span, trials, pieces } = timed;
  const periodMs = fileRoundMs(record.scenario.clock);
  const loaded = trials.flatMap((trial) => trial.loaded ?? []);
  const total = meanOf(timed, "bytesPerNode");
  const rate = meanOf(timed, "bytesPerNodeSecond");
  const liveShare = mean(trials, (trial) => trial.liveShare ?? 1);
  const bytes = {
    "loaded round": () => mean(loaded, ({ bytesPerNode }) => bytesPerNode),
    "mean round": () =>
      rate === null ? total! / meanOf(timed, "rounds")! / liveShare : (rate * periodMs) / MS_PER_S,
    trial: () => (total! + (meanOf(timed, "viewBytesPerNode") ?? 0)) / liveShare,
  }[span];
  const perSecond = span === "trial" ? 1 : MS_PER_S / periodMs;
  const kernels = pieces.filter((piece) => piece !== "model" && piece !== "whole");
  // A kernel's time is the mean of the workers, which run at the same time.
  const kernelNs =
    (sum(kernels, (part) => meanNs(timed, part)) * timed.variant!.workers) /
    (liveShare * nodesOf(timed));
  const memory = ["filterBytesPerNode", "treeBytesPerNode"].map(
    (name) => meanOf(timed, name) ?? NaN,
  );
  return {
    periodMs,
    sent: total === null ? undefined : bytes() * perSecond,
    memory: Number.isFinite(sum(memory)) ? sum(memory) : undefined,
    kernelNs: kernels.length === 0 ? undefined : kernelNs * perSecond,
  };
}

const unitOf = ({ span }: Timed) => (span === "trial" ? "bytes" : "bytes/s");

function costTexts(timed: Timed) {
  const { sent, memory, kernelNs } = costOf(timed);
  return {
    sent: sent === undefined ? undefined : unitText({ unit: unitOf(timed) }, sent),
    memory: memory === undefined ? undefined : formatBytes(memory),
    kernels:
      kernelNs === undefined
        ? undefined
        : formatValue(kernelNs, "nanoseconds") + (timed.span === "trial" ? "" : "/s"),
  };
}

/** "at 20 updates a second". A round clock has no seconds, so the text says how long a round is taken to be. */
function loadText(all: readonly Timed[]): string {
  const texts = all.map((timed) => {
    const { parameters, clock } = timed.record.scenario;
    const { periodMs } = costOf(timed);
    if (timed.span === "trial") return "in the whole trial";
    const rate = parameters["updatesPerRound"];
    const updates = rate
      ? `at ${trimmed((Number(rate) * MS_PER_S) / periodMs)} updates a second`
      : "";
    return [updates, clock.kind === "round" && `in rounds of ${periodMs} ms`]
      .filter(Boolean)
      .join(" ");
  });
  return new Set(texts).size === 1 ? texts[0]! : "";
}

/** Empty if the model has none of the figures, or the record is from before 4.0 and so has no loaded rounds. */
export function costSentence(timed: Timed): string {
  const { sent, memory, kernels } = costTexts(timed);
  const clauses = [
    sent && `sends ${sent}`,
    memory && `keeps ${memory} of filter and tree`,
    kernels && `spends ${kernels} in the kernels on ${backendOf(timed)}`,
  ].flatMap((clause) => clause || []);
  if (clauses.length === 0 || !hasCost(timed)) return "";
  const sentence = [loadText([timed]), `a node ${listInWords(clauses)}.`]
    .filter(Boolean)
    .join(", ");
  return capitalised(sentence);
}

/** The mean round of a whole trial is typical only of periodic traffic. */
const hasCost = ({ span, pieces }: Timed): boolean => span !== "mean round" || pieces.length === 1;

export function costFacts(timed: Timed): Fact[] {
  const { sent } = costOf(timed);
  return sent === undefined || !hasCost(timed)
    ? []
    : [{ name: "A node sends", unit: unitOf(timed), value: sent }];
}

export function costTable(settings: readonly Setting[], all: readonly Timed[]): Table | undefined {
  if (!all.every(hasCost)) return undefined;
  const column = (title: string, name: keyof ReturnType<typeof costTexts>) =>
    figure(title, (timed) => costTexts(timed)[name] ?? NO_VALUE);
  return withoutEmpty(
    keyedTable(`What one node pays ${loadText(all)}`.trim(), settings, all, [
      column("Sends", "sent"),
      column("Filter and tree", "memory"),
      column(`Kernels on ${backendOf(all[0]!)}`, "kernels"),
    ]),
  );
}
