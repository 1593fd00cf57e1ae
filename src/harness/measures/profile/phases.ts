/**
 * Divides the samples of a trial's thread into rounds, set-up, digest and waiting, by the engine's functions on each
 * stack. The gate applies this to older commits too, so a renamed function needs both of its names here.
 */
import type { Profiler } from "node:inspector";
import { isMeasuredSource } from "../../../shared/measured-sources.js";
import { PHASES, type PhaseName } from "../../../shared/trial-phases.js";
import { pathsOf, type Frame, type Locate, type Stack } from "./stacks.js";

const ENGINE = "src/simulator/engine/";
const TEAM = `${ENGINE}team.ts`;

/** The first phase that has a function on the stack applies. The rest of a trial is set-up. */
const MARKERS: readonly (readonly [PhaseName, readonly string[]])[] = [
  // A thread that wakes another often loses its core to it.
  [PHASES.waiting, ["#waitForChange", "#addAndWake"]],
  [PHASES.digest, ["digest"]],
  [PHASES.setUp, ["prepareMemory", "startNodes", "finishTrial", "open"]],
  // A helper thread has only the function of its job on the stack.
  [PHASES.setUp, ["clearState", "prepareContext", "startShards"]],
  [PHASES.rounds, ["runTicks", "runRounds", "serve"]],
];
/** V8 keeps only the innermost 255 frames of a stack. */
const CUT_STACK_FRAMES = 250;

/** One sample, and the time at which it was taken. */
export type Sample = Stack<Frame> & { readonly atUs: number };

/**
 * The samples during trials, in their order, weighted in microseconds. A stack starts with its phase, and goes on with
 * the functions of the job. So it is the same on the leading thread as on a helper.
 */
export function trialSamples(profile: Profiler.Profile, locate: Locate): Sample[] {
  const located = profile.nodes.map(({ callFrame }) => locate(callFrame));
  const paths = pathsOf(profile, located);
  const stacks = new Map<string, readonly Frame[]>();
  const phases = new Map([...paths].map(([id, path]) => [id, phaseOf(path)]));
  let phase: PhaseName | "idle" = "idle";
  let atUs = profile.startTime;
  return (profile.samples ?? []).flatMap((id, at) => {
    atUs += profile.timeDeltas![at]!;
    phase = phases.get(id) ?? phase;
    if (phase === "idle") return [];
    const key = `${phase} ${id}`;
    const root = { name: phase, file: "", line: null, url: "" };
    const frames = stacks.getOrInsertComputed(key, () => [root, ...withinJob(paths.get(id)!)]);
    return { frames, weight: Math.max(0, profile.timeDeltas![at]!), atUs };
  });
}

/** @returns undefined if the stack does not tell, as for the garbage collector. The phase then goes on. */
function phaseOf(path: readonly Frame[]): PhaseName | "idle" | undefined {
  const names = path.filter(({ file }) => file.startsWith(ENGINE)).map(({ name }) => name);
  const leaf = path.at(-1);
  const has = (name: string, file: string): boolean =>
    path.some((frame) => frame.name === name && frame.file.endsWith(file));
  // V8 may charge the inlined waiting to its caller.
  if (leaf?.file === TEAM && leaf.name === "serve") return PHASES.waiting;
  if (has("clear", `${ENGINE}trial-run.ts`) || has("sortPhases", ".ts")) return PHASES.setUp;
  // The stopwatch is paused while the host reads the nodes' state for a measure.
  if (path.some(({ file }) => file === `${ENGINE}results/inspection.ts`)) return PHASES.setUp;
  const marked = MARKERS.find(([, markers]) => markers.some((name) => names.includes(name)));
  if (marked !== undefined) return marked[0];
  if (path.length >= CUT_STACK_FRAMES) return undefined;
  if (path.some(({ file }) => isMeasuredSource(file))) return PHASES.setUp;
  return leaf?.name === "(idle)" || path.some(({ file }) => file !== "") ? "idle" : undefined;
}

/** Removes the frames that hand out jobs. */
function withinJob(frames: readonly Frame[]): readonly Frame[] {
  const lastOfTeam = frames.findLastIndex(({ file }) => file === TEAM || file.includes("piscina/"));
  const first = frames.findIndex(({ name }, at) => at > lastOfTeam && name !== "");
  return frames.slice(first < 0 ? -1 : first);
}
