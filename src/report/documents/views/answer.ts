/**
 * The headline of a peer sampling report. An overlay is the graph of which nodes know which, as one protocol builds it.
 * A trial may end with a crash of many nodes, which leaves dead links to them. The headline names the overlay that
 * removes these links fastest or, if there was no crash, the one with the most even in-degrees.
 */
import { mean } from "../../../shared/statistics/sum.js";
import { busyNotes } from "../../busy.js";
import { meanInterval } from "../../../shared/statistics/interval.js";
import type { PageContent } from "../../content.js";
import { FACTS_MAX, readingText, type Fact } from "../../facts.js";
import { asSentence, plural } from "../../format.js";
import type { LabelledOverlay } from "./charts.js";
import { healedRound } from "./tables.js";

/** One fact (key figure) per overlay, the best first. The field `of` of a fact holds the overlay's label. */
type Ranking = readonly [best: Fact, ...others: Fact[]];

export function answerOf(
  overlays: readonly LabelledOverlay[],
): Pick<PageContent, "answer" | "facts" | "notes"> {
  if (overlays.length === 0) return { answer: "No overlay was run.", notes: [] };
  // `healing` holds a trial's measurements after the crash.
  const hasCrash = overlays.every(({ overlay }) =>
    overlay.trials.every(({ healing }) => healing.length > 0),
  );
  const ranking = rankingOf(overlays.map(hasCrash ? healingFact : evennessFact));
  const facts = [...ranking];
  if (hasCrash && overlays.length === 1) facts.push(evennessFact(overlays[0]!));
  return {
    answer: asSentence(`${hasCrash ? healingText(ranking) : evennessText(ranking)}.`),
    facts: facts.slice(0, FACTS_MAX),
    notes: [...unhealedNotes(ranking), ...busyNotes(overlays.map(waitOf), "overlay")],
  };
}

function waitOf({ overlay: { trials } }: LabelledOverlay): { waitedShare: number } {
  return { waitedShare: mean(trials.map(({ waitedShare = 0 }) => waitedShare)) };
}

/** The mean time to remove all dead links. If a trial never gets there, the value is null. */
function healingFact({ label, overlay: { trials } }: LabelledOverlay): Fact {
  const fact = { name: "Time to remove all dead links", unit: "rounds", of: label } as const;
  const healedRounds = trials.flatMap((trial) => healedRound(trial) ?? []);
  if (healedRounds.length === trials.length) return { ...fact, ...meanOf(healedRounds) };
  const lastRound = Math.max(...trials.map(({ healing }) => healing.at(-1)?.round ?? 0));
  return { ...fact, value: null, cutShortAt: plural(lastRound, "round") };
}

/** How much the in-degrees vary at the last of `points`, which are a trial's measurements before any crash. */
function evennessFact({ label, overlay: { trials } }: LabelledOverlay): Fact {
  const mean = meanOf(trials.map(({ points }) => points.at(-1)!.inDegreeSd));
  return { name: "Standard deviation of in-degrees", unit: "number", of: label, ...mean };
}

function meanOf(values: readonly number[]): Pick<Fact, "value" | "ci95"> {
  const { mean, ci95 } = meanInterval(values);
  return { value: mean, ci95 };
}

/** A lower value is better. Facts without a value come last. */
function rankingOf(facts: readonly Fact[]): Ranking {
  const score = ({ value }: Fact): number => Number(value ?? Infinity);
  const [best, ...others] = facts.toSorted((a, b) => score(a) - score(b));
  return [best!, ...others];
}

/** Whether the whole confidence interval of the best overlay lies below those of all others that have a value. */
function isClearlyAhead([best, ...others]: Ranking): boolean {
  if (others.length === 0) return false;
  const bestUpperBound = best.ci95?.[1] ?? Infinity;
  return others.every(({ value, ci95 }) => value === null || bestUpperBound < (ci95?.[0] ?? 0));
}

function healingText(ranking: Ranking): string {
  const [best] = ranking;
  if (best.value === null) {
    return `dead links remain ${best.cutShortAt} after the crash${ranking.length > 1 ? ", in all overlays" : ""}`;
  }
  const claim = isClearlyAhead(ranking)
    ? "is the first to remove all dead links,"
    : "removes all dead links";
  return `${best.of} ${claim} ${readingText(best.unit, best)} after the crash`;
}

function evennessText(ranking: Ranking): string {
  const [best] = ranking;
  return isClearlyAhead(ranking)
    ? `the in-degrees of ${best.of} are the most even of ${ranking.length} overlays`
    : `the in-degrees of ${best.of} have a standard deviation of ${readingText(best.unit, best)}`;
}

/** A note on how many overlays kept dead links. If even the best did, the headline says so already. */
function unhealedNotes(ranking: Ranking): string[] {
  const [best] = ranking;
  const unhealed = ranking.filter(({ value }) => value === null).length;
  if (unhealed === 0 || best.value === null) return [];
  return [`Dead links remain in ${unhealed} of ${ranking.length} overlays.`];
}
