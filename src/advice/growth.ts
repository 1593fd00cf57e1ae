/** Projects the results to 2, 4 and 10 times the cluster size, and lists the limits exceeded at each size. */
import type { Growth } from "../records/advice/record.js";
import { formatDuration } from "../shared/units.js";
import { holds } from "../simulator/metrics/goal-statistics.js";
import { profileOf } from "./profiles.js";
import type { Question, Study } from "./study.js";

const FACTORS = [1, 2, 4, 10];
/** The gossip traffic limit per node and second: 10 Mbit/s, which is 1 % of a gigabit link. */
const BYTES_MAX = 1_250_000;

interface Figures extends Omit<Growth, "crosses"> {
  /** Texts of the goals that are missed. */
  readonly missed: readonly string[];
}

/** @param studyAt returns the study of the same values at another size */
export async function growthOf(
  { configuration, pauseMs }: Question,
  base: Study,
  studyAt: (nodes: number) => Study,
): Promise<Growth[]> {
  const profile = profileOf(configuration);
  const sizes = FACTORS.map((factor) => factor * base.cluster.nodes);
  const studies = [
    base,
    ...sizes
      .slice(1)
      .filter((nodes) => nodes <= profile.simulatedMax)
      .map(studyAt),
  ];
  // Sizes that are too large to simulate are extrapolated from the largest study.
  const largest = studies.at(-1)!;
  const rows = await Promise.all([
    ...studies.map((study) => figuresOf(study, study.cluster.nodes)),
    ...sizes
      .slice(studies.length)
      .map((nodes) => figuresOf(largest, nodes, profile.grows(largest.cluster, nodes))),
  ]);
  // A row's `crosses` lists the goals and limits that its size violates. Each is listed only at the first such size.
  const alreadyListed = new Set<string>();
  return rows.map(({ missed, ...row }, index) => {
    const missesPause = pauseMs !== undefined && (row.longestPauseMs ?? Infinity) < pauseMs;
    const goals = [
      ...missed.map((text) => `the goal ${text} is missed`),
      ...(missesPause ? [`a node does not survive a pause of ${formatDuration(pauseMs)}`] : []),
    ];
    // Goals that are already missed at the current size are not caused by growth.
    if (index === 0) for (const text of goals) alreadyListed.add(text);
    const crosses = [
      ...goals,
      ...profile.limits({ ...base.cluster, nodes: row.nodes }, configuration.system.name),
      row.bytesPerNodeSecond > BYTES_MAX && "each node sends more than 10 Mbit/s of gossip",
    ].filter((text): text is string => text !== false && !alreadyListed.has(text));
    for (const text of crosses) alreadyListed.add(text);
    return { ...row, crosses };
  });
}

/** The extrapolation for a size that was simulated: no added time, and traffic times 1. */
const NOT_EXTRAPOLATED = { ms: 0, pauseMs: 0, bytes: 1 };

/** @param extrapolation the added times and the traffic factor, from the study's own size to `nodes` */
async function figuresOf(
  study: Study,
  nodes: number,
  extrapolation = NOT_EXTRAPOLATED,
): Promise<Figures> {
  const pending = [study.times(), study.longestPause(), study.bytes(), study.goals()] as const;
  const [times, longestPauseMs, bytes, goals] = await Promise.all(pending);
  const missed = goals.filter((goal) => {
    if (extrapolation === NOT_EXTRAPOLATED || goal.value === null) return goal.state === "missed";
    const isTime = times.some(({ measure }) => measure === goal.measure);
    const factor = goal.measure === "bytesPerNodeSecond" ? extrapolation.bytes : 1;
    return !holds(goal, goal.value * factor + (isTime ? extrapolation.ms : 0));
  });
  // The first time is the headline result. It is reported only if every crash trial measured it.
  const { mean, count } = times[0]!.ms;
  return {
    nodes,
    by: extrapolation === NOT_EXTRAPOLATED ? "trials" : "formula",
    ms: mean === null || count < study.effort.crashes ? null : mean + extrapolation.ms,
    longestPauseMs: longestPauseMs === null ? null : longestPauseMs + extrapolation.pauseMs,
    pauseTrials: study.effort.start,
    bytesPerNodeSecond: bytes * extrapolation.bytes,
    missed: missed.map(({ text }) => text),
  };
}
