/** Projects the results to 2, 4 and 10 times the cluster size, and lists the limits exceeded at each size. */
import type { Growth } from "../records/record.js";
import { formatDuration } from "../../../shared/units.js";
import { holds } from "../../../simulator/metrics/goal-statistics.js";
import { profileOf, type Profile } from "./profiles.js";
import type { Question, Study } from "./study.js";

const FACTORS = [2, 4, 10];
/** The gossip traffic limit per node and second: 10 Mbit/s, which is 1 % of a gigabit link. */
const BYTES_MAX = 1_250_000;

/** How to adjust the results of a study to a larger size. */
type Extrapolation = ReturnType<Profile["grows"]>;
/** The extrapolation for a size that was simulated: no added time, and traffic times 1. */
const NOT_EXTRAPOLATED: Extrapolation = { ms: 0, pauseMs: 0, bytes: 1 };

/** The results at one size. */
interface Figures extends Omit<Growth, "crosses"> {
  /** Texts of the goals that are missed. */
  readonly missed: readonly string[];
}

/**
 * Returns one row per size. A row's `crosses` lists the goals and limits that its size is the first to violate.
 * @param base the study (the set of trials) of the user's settings at the current size
 * @param studyAt returns the study of the same settings at another size
 */
export async function growthOf(
  { configuration, pauseMs }: Question,
  base: Study,
  studyAt: (nodes: number) => Study,
): Promise<Growth[]> {
  const profile = profileOf(configuration);
  const figuresBySize = await figuresAtAllSizes(profile, base, studyAt);
  // Goals that are already missed at the current size are not caused by growth, so no row lists them.
  const knownProblems = new Set(missedGoalsOf(figuresBySize[0]!, pauseMs));
  const rows: Growth[] = [];
  for (const figures of figuresBySize) {
    const { missed: _missed, ...row } = figures;
    const cluster = { ...base.cluster, nodes: row.nodes };
    const problems = [
      ...missedGoalsOf(figures, pauseMs),
      ...profile.limits(cluster, configuration.system.name).filter((text) => text !== false),
    ];
    if (row.bytesPerNodeSecond > BYTES_MAX)
      problems.push("each node sends more than 10 Mbit/s of gossip");
    const crosses = problems.filter((text) => !knownProblems.has(text));
    for (const text of crosses) knownProblems.add(text);
    rows.push({ ...row, crosses });
  }
  return rows;
}

/** Simulates each size up to the system's `simulatedMax`, and extrapolates the others from the largest study. */
function figuresAtAllSizes(
  profile: Profile,
  base: Study,
  studyAt: (nodes: number) => Study,
): Promise<Figures[]> {
  const largerSizes = FACTORS.map((factor) => factor * base.cluster.nodes);
  const simulatedSizes = largerSizes.filter((nodes) => nodes <= profile.simulatedMax);
  const extrapolatedSizes = largerSizes.filter((nodes) => nodes > profile.simulatedMax);
  const studies = [base, ...simulatedSizes.map(studyAt)];
  const largest = studies.at(-1)!;
  return Promise.all([
    ...studies.map((study) => figuresOf(study, study.cluster.nodes)),
    ...extrapolatedSizes.map((nodes) =>
      figuresOf(largest, nodes, profile.grows(largest.cluster, nodes)),
    ),
  ]);
}

/** @param pauseMs the goal for how long a node may freeze without being taken for dead, if the user has set one */
function missedGoalsOf({ missed, longestPauseMs }: Figures, pauseMs: number | undefined): string[] {
  const texts = missed.map((text) => `the goal ${text} is missed`);
  if (pauseMs !== undefined && (longestPauseMs ?? Infinity) < pauseMs)
    texts.push(`a node does not survive a pause of ${formatDuration(pauseMs)}`);
  return texts;
}

/** The results of `study`, adjusted from its own size to `nodes`. */
async function figuresOf(
  study: Study,
  nodes: number,
  extrapolation = NOT_EXTRAPOLATED,
): Promise<Figures> {
  const isSimulated = extrapolation === NOT_EXTRAPOLATED;
  const { ms: addedReactionMs, pauseMs: addedPauseMs, bytes: trafficFactor } = extrapolation;
  const pending = [study.times(), study.longestPause(), study.bytes(), study.goals()] as const;
  const [reactionTimes, longestPauseMs, bytes, goals] = await Promise.all(pending);
  const missed = goals.filter((goal) => {
    if (isSimulated || goal.value === null) return goal.state === "missed";
    const isReactionTime = reactionTimes.some(({ measure }) => measure === goal.measure);
    const factor = goal.measure === "bytesPerNodeSecond" ? trafficFactor : 1;
    return !holds(goal, goal.value * factor + (isReactionTime ? addedReactionMs : 0));
  });
  // A reaction time runs from a crash to an event, such as its detection. The first one is the headline result. It is
  // reported only if its event happened in every crash trial.
  const { mean, count } = reactionTimes[0]!.ms;
  return {
    nodes,
    by: isSimulated ? "trials" : "formula",
    ms: mean === null || count < study.effort.crashes ? null : mean + addedReactionMs,
    longestPauseMs: longestPauseMs === null ? null : longestPauseMs + addedPauseMs,
    pauseTrials: study.effort.start,
    bytesPerNodeSecond: bytes * trafficFactor,
    missed: missed.map(({ text }) => text),
  };
}
