/**
 * The answer of a page, made from the measures that the scenario names: one sentence, and what qualifies it. Nothing
 * is claimed that the intervals do not carry.
 */
import { formatCount, trimmed } from "../../../shared/units.js";
import { reliabilityChart } from "./charts/reliability.js";
import { asSentence, formatValue } from "../../format.js";
import { goalsOf } from "../../goals.js";
import { decimals, growthOf, slopeText, type Growth } from "./growth.js";
import { detects, speedupOf, spreadsNothing, type Run } from "./runs.js";
import { sweepsOf } from "./sweeps.js";
import { answerNames, valueOf } from "./values.js";
import type { Answer } from "./certainty.js";
import { judgedAnswer, rankedAnswer } from "./best.js";
import { clauseOf, unseenNote } from "./clause.js";
import { pairsAnswer } from "./pairs.js";
import { roundLimitNotes } from "./round-limit.js";

export function answerOf(all: readonly Run[]): Answer {
  const runs = all.filter(({ trials }) => trials.length > 0);
  const first = runs[0];
  if (first === undefined) {
    return { sentence: "No trial was finished, so there is nothing to report yet.", notes: [] };
  }
  const isJudged = runs.length > 1 && runs.some(({ record }) => goalsOf(record).length > 0);
  const found = isJudged
    ? judgedAnswer(runs)
    : (pairsAnswer(runs) ??
      sweptAnswer(runs) ??
      (runs.length === 1 ? oneAnswer(first) : rankedAnswer(runs)));
  const speed = speedNote(runs);
  const notes = [
    ...found.notes,
    ...roundLimitNotes(runs),
    speed,
    trackedNote(runs),
    found.left ?? "",
  ];
  return {
    ...found,
    sentence: asSentence(`${found.sentence}.`),
    notes: notes.filter((note) => note !== "").map((note) => asSentence(`${note}.`)),
  };
}

function oneAnswer(run: Run): Answer {
  const names = answerNames(run);
  const [main] = names;
  const isMissing = main === undefined || valueOf(run, main)?.mean === null;
  if (run.record.status === "partial" && isMissing) {
    const sentence = "the run was cut short before there was an answer";
    return { sentence, notes: ["The same command gives the answer when it is not interrupted"] };
  }
  const lone =
    run.trials.length === 1
      ? ["One trial gives no interval. With --trials 5 the page shows how certain this is"]
      : [];
  return { sentence: clauseOf(run, names), notes: [...unseenNote(run, names), ...lone] };
}

/** A large group is judged by few of its nodes. */
function trackedNote(runs: readonly Run[]): string {
  const [count, ...others] = new Set(
    runs.filter(detects).map(({ record: { scenario } }) => {
      const subjects = Number(scenario.parameters["subjects"]);
      return subjects < scenario.nodes
        ? `${formatCount(subjects)} of the ${formatCount(scenario.nodes)} nodes are tracked: times and rates are theirs`
        : "";
    }),
  );
  return others.length > 0 ? "" : (count ?? "");
}

/** Runs that differ in one number: how rounds grow with nodes, what each 9 of reliability costs. */
function sweptAnswer(all: readonly Run[]): Answer | undefined {
  const runs = all.filter((run) => !spreadsNothing(run));
  const sweeps = sweepsOf(runs);
  const growths = (["round", "event"] as const).flatMap((clock) => growthOf(sweeps, clock));
  if (growths.length > 0) return { sentence: growthClause(growths), notes: [] };
  const asksForReliability = runs.some(({ record }) => record.scenario.answer?.[0] === "residue");
  const reliability = asksForReliability ? reliabilityChart(sweeps) : undefined;
  if (reliability === undefined) return undefined;
  return { sentence: reliability.model.summary.replace(/\.$/, ""), notes: [] };
}

/** What a doubling of the nodes costs each protocol; the first says the unit and how far it was tried. */
function growthClause(growths: readonly Growth[]): string {
  const [first, ...others] = growths;
  const sizes = growths.flatMap(({ points }) => points.map(({ nodes }) => nodes));
  const [least, most] = [Math.min(...sizes), Math.max(...sizes)].map(formatCount);
  const rest = others.map((growth) =>
    growth.clock === first!.clock
      ? `${growth.label} ${decimals(growth.line.slope)}`
      : `${growth.label} ${slopeText(growth)}`,
  );
  const range = `from ${least} to ${most} nodes ${first!.label} takes ${slopeText(first!)}`;
  return [range, ...rest].join("; ");
}

/** How much faster WASM simulated it, where the interval decides that. */
function speedNote(runs: readonly Run[]): string {
  const timed = runs.flatMap((run) => {
    const speedup = speedupOf(run);
    return speedup === null ? [] : [{ run, speedup }];
  });
  const sure = timed.filter(({ speedup: { ci95 } }) => {
    const [low, high] = ci95;
    return low !== null && high !== null && (low > 1 || high < 1);
  });
  const [first] = sure;
  if (first === undefined) {
    return timed.length === 0
      ? ""
      : "Too few trials to decide whether WebAssembly or TypeScript simulates this faster";
  }
  const { run, speedup } = first;
  const [low, high] = speedup.ci95 as [number, number];
  const name = runs.length === 1 ? "it" : run.label;
  return `WebAssembly simulates ${name} ${formatValue(speedup.ratio, "number")} times as fast as TypeScript (95 % interval ${trimmed(low)} to ${trimmed(high)})`;
}
