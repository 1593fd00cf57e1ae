/**
 * Times a benchmark whose call is a whole simulation trial on worker threads. The trials run in pairs, one of the base
 * (A) and one of the head (B). A quad is two pairs in opposite order: ABBA or BAAB.
 *
 * If the trials are long, a pair runs in lockstep: the two trials take short turns, so
 * that drift in the machine's speed affects both equally. A turn is `roundsPerTurn` rounds of the simulated protocol.
 * Otherwise whole trials run one after the other.
 */
import type { MeasuredRound, Quad } from "../../../records/timing/record.js";
import { TRIAL_USAGE_NAMES } from "../../../records/timing/usage.js";
import { turnLength } from "../../../shared/lockstep.js";
import { median } from "../../../shared/statistics/quantile.js";
import { mean } from "../../../shared/statistics/sum.js";
import { NS_PER_MS } from "../../../shared/units.js";
import type { TrialReply, VariantSource } from "../../tasks/processes/messages.js";
import type { VariantProcess } from "../../tasks/processes/variant-process.js";
import type { Sides } from "../../project/names.js";

type Processes = Sides<Pick<VariantProcess, "ask">>;
type SideName = keyof Processes;

interface TrialRoundPlan {
  readonly quadsMax: number;
  readonly random: () => number;
  readonly now: () => number;
  readonly allowsOtherResults?: boolean | undefined;
}

/** No further quad begins after this time. */
const QUADS_MS = 1000;
/** The minimum number of quads without lockstep, where pairs of trials vary about twice as much. */
const WHOLE_QUADS_MIN = 2;
/**
 * A side that keeps a core busy while it is paused slows the other side as much as itself, which hides its cost. Above
 * this share of a core, whole trials alternate instead.
 */
const PAUSED_CPU_SHARE_MAX = 0.25;

/** The base cannot start a trial that the head runs, such as one of a new model. */
export class BaseLacksTrial extends Error {}

/** @returns no quads when the digests of the sides differ, and the plan does not allow that */
export async function timeTrials(
  processes: Processes,
  sources: Sides<VariantSource>,
  plan: TrialRoundPlan,
) {
  // Opening a trial warms it up. The reply describes the last trial of that warm-up.
  const open = (side: SideName) =>
    processes[side].ask({ ask: "open-trial", source: sources[side] });
  const [base, head] = await Promise.all([
    open("base").catch((error: Error) => error),
    open("head"),
  ]);
  if (base instanceof Error) throw new BaseLacksTrial(base.message);
  const digests = { base: base.trial!.digest, head: head.trial!.digest };
  const warmUp = { base: base.warmUp!, head: head.warmUp! };
  if (digests.base !== digests.head && !plan.allowsOtherResults)
    return { digests, warmUp, quads: [] };

  // `turnLength` gives undefined, and so rules out lockstep, if the trial is short.
  const roundsPerTurn = turnLength(base.trial!);
  return { digests, warmUp, ...(await timeQuads(processes, digests, roundsPerTurn, plan)) };
}

/** @param roundsPerTurn undefined to run one whole trial after the other */
async function timeQuads(
  processes: Processes,
  digests: Sides<string>,
  roundsPerTurn: number | undefined,
  plan: TrialRoundPlan,
): Promise<Pick<MeasuredRound, "quads" | "waited" | "usage">> {
  const { quadsMax, random, now } = plan;
  const quadsMin = roundsPerTurn === undefined ? WHOLE_QUADS_MIN : 1;
  const quads: Quad[] = [];
  const waitedShares: number[] = [];
  const finished: Sides<TrialReply[]> = { base: [], head: [] };
  const start = now();
  const hasTimeLeft = (): boolean => now() - start < QUADS_MS;
  while (quads.length < quadsMax && (quads.length < quadsMin || hasTimeLeft())) {
    const order = random() < 0.5 ? "ABBA" : "BAAB";
    const sides: SideName[] = order === "ABBA" ? ["base", "head"] : ["head", "base"];
    const replies = [
      ...(await runPair(processes, sides, roundsPerTurn)),
      ...(await runPair(processes, sides.toReversed(), roundsPerTurn)),
    ];
    const trials = replies.map(({ trial }) => trial!);
    if (trials.some(({ digest }, at) => digest !== digests[order[at] === "A" ? "base" : "head"]))
      throw new Error("a repeated trial gave a different digest");
    // If a paused side kept using the CPU, discard the quads and start again without lockstep.
    if (replies.some(({ pausedCpuShare = 0 }) => pausedCpuShare > PAUSED_CPU_SHARE_MAX))
      return timeQuads(processes, digests, undefined, plan);
    quads.push({ order, ns: trials.map(({ elapsedMs }) => elapsedMs * NS_PER_MS) as Quad["ns"] });
    waitedShares.push(...replies.flatMap(({ waitedShare }) => waitedShare ?? []));
    replies.forEach((reply, at) => finished[order[at] === "A" ? "base" : "head"].push(reply));
  }
  const waited = waitedShares.length > 0 && { waited: mean(waitedShares) };
  return { quads, ...waited, usage: usageOf(finished) };
}

/** The median of each figure that both sides have. */
function usageOf(finished: Sides<readonly TrialReply[]>): MeasuredRound["usage"] {
  const entries = TRIAL_USAGE_NAMES.flatMap((name) => {
    const valuesOf = (side: SideName) => finished[side].flatMap(({ usage }) => usage?.[name] ?? []);
    const base = valuesOf("base");
    const head = valuesOf("head");
    if (base.length === 0 || head.length === 0) return [];
    return [[name, { base: median(base), head: median(head) }] as const];
  });
  return Object.fromEntries(entries);
}

/**
 * Runs one trial on each side. A step runs a trial up to its next pause, or to its end without `roundsPerTurn`.
 * The sides also take turns for setup and digest, whose times are judged.
 * @returns the reply to each side's last step, which describes the finished trial
 */
async function runPair(
  processes: Processes,
  order: readonly SideName[],
  roundsPerTurn: number | undefined,
): Promise<TrialReply[]> {
  const lastReplies: TrialReply[] = [];
  const isRunning = (_: SideName, at: number): boolean => lastReplies[at]?.next !== "done";
  while (order.some(isRunning)) {
    for (const [at, side] of order.entries()) {
      if (isRunning(side, at))
        lastReplies[at] = await processes[side].ask({ ask: "step-trial", roundsPerTurn });
    }
  }
  return lastReplies;
}
