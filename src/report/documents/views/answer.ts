/**
 * The headline of a peer sampling report: the overlay that drops links to crashed nodes fastest or, if there was
 * no crash, the one with the most even in-degrees.
 */
import { meanInterval } from "../../../shared/statistics/interval.js";
import type { PageContent } from "../../content.js";
import { FACTS_MAX, readingText, type Fact } from "../../facts.js";
import { asSentence, plural } from "../../format.js";
import type { LabelledOverlay } from "./charts.js";
import { healedRound } from "./tables.js";

function readingOf(values: readonly number[]): Pick<Fact, "value" | "ci95"> {
  const { mean, ci95 } = meanInterval(values);
  return { value: mean, ci95 };
}

/** The time to remove all dead links. The value is null if any trial ends with one left. */
function healingFact({ label, overlay: { trials } }: LabelledOverlay): Fact {
  const rounds = trials.flatMap((trial) => healedRound(trial) ?? []);
  const end = Math.max(...trials.map(({ healing }) => healing.at(-1)?.round ?? 0));
  const reading =
    rounds.length === trials.length
      ? readingOf(rounds)
      : { value: null, cutShortAt: plural(end, "round") };
  return { name: "Time to remove all dead links", unit: "rounds", of: label, ...reading };
}

function evennessFact({ label, overlay: { trials } }: LabelledOverlay): Fact {
  const reading = readingOf(trials.map(({ points }) => points.at(-1)!.inDegreeSd));
  return { name: "Standard deviation of in-degrees", unit: "number", of: label, ...reading };
}

export function answerOf(
  overlays: readonly LabelledOverlay[],
): Pick<PageContent, "answer" | "facts" | "notes"> {
  if (overlays.length === 0) return { answer: "No overlay was run.", notes: [] };
  const hasCrash = overlays.every(({ overlay }) =>
    overlay.trials.every(({ healing }) => healing.length > 0),
  );
  const score = ({ value }: Fact): number => Number(value ?? Infinity);
  const facts = overlays
    .map(hasCrash ? healingFact : evennessFact)
    .sort((a, b) => score(a) - score(b) || 0);
  const [best, ...others] = facts as [Fact, ...Fact[]];
  // The best overlay is clearly ahead if its whole interval lies below those of all the others.
  const isAhead =
    others.length > 0 &&
    others.every(
      ({ value, ci95 }) => value === null || (best.ci95?.[1] ?? Infinity) < (ci95?.[0] ?? 0),
    );
  const value = readingText(best.unit, best);
  const evennessText = isAhead
    ? `the in-degrees of ${best.of} are the most even of ${facts.length} overlays`
    : `the in-degrees of ${best.of} have a standard deviation of ${value}`;
  const healingText =
    best.value === null
      ? `dead links remain ${best.cutShortAt} after the crash${others.length > 0 ? ", in all overlays" : ""}`
      : `${best.of} ${isAhead ? "is the first to remove all dead links," : "removes all dead links"} ${value} after the crash`;
  const unhealed = best.value === null ? 0 : others.filter((each) => each.value === null).length;
  return {
    answer: asSentence(`${hasCrash ? healingText : evennessText}.`),
    facts: [
      ...facts,
      ...(hasCrash && others.length === 0 ? [evennessFact(overlays[0]!)] : []),
    ].slice(0, FACTS_MAX),
    notes: unhealed === 0 ? [] : [`Dead links remain in ${unhealed} of ${facts.length} overlays.`],
  };
}
