/**
 * The thread that runs the trials of `hearsay views`; the main thread shows progress and handles
 * Ctrl-C.
 */
import { parentPort, workerData } from "node:worker_threads";
import { watchWaits } from "../../shared/core-wait.js";
import { InputError } from "../../shared/errors.js";
import { OVERLAYS, type OverlayName } from "../../library/views/presets.js";
import {
  runOverlay,
  warmUpOverlay,
  type OverlayPlan,
  type OverlayTrial,
} from "../../library/views/trial.js";
import type { ViewTrial } from "../../records/views/record.js";
import { NS_PER_MS } from "../../shared/units.js";

/** The thread's input: the overlays to simulate (`names`), and the settings of their trials. */
export interface ViewsWork extends Pick<
  OverlayPlan,
  "nodes" | "seed" | "rounds" | "crash" | "backends"
> {
  readonly names: readonly OverlayName[];
  /** The number of rounds after the crash. */
  readonly heal: number;
  /** The number of trials per overlay. */
  readonly trials: number;
}

/** A message to the main thread. `overlay` is an index into `ViewsWork.names`. */
export type ViewsMessage =
  // A step of a trial begins. `step` is the text for the progress display.
  | { readonly step: string; readonly overlay: number }
  // A trial has finished.
  | { readonly overlay: number; readonly trial: ViewTrial; readonly bytesPerNode: number }
  // The settings are invalid. `refused` is the error message.
  | { readonly refused: string };

async function runAllTrials({
  names,
  trials,
  seed,
  backends,
  heal,
  ...plan
}: ViewsWork): Promise<void> {
  const send = (message: ViewsMessage): void => parentPort!.postMessage(message);
  const now = (): number => performance.now();
  for (const [overlay, name] of names.entries()) {
    const common = { ...plan, settings: OVERLAYS[name], healRounds: heal, now };
    if (backends.length > 1) {
      send({ overlay, step: `${name}: warm-up` });
      await warmUpOverlay({ ...common, seed, backends });
    }
    for (let trialIndex = 0; trialIndex < trials; trialIndex++) {
      const trialSeed = (seed + trialIndex) >>> 0;
      const waitedShare = watchWaits(now);
      const result = runOverlay({
        ...common,
        seed: trialSeed,
        // Alternate the order of the backends, so that a drift in the machine's speed affects both equally.
        backends: trialIndex % 2 === 0 ? backends : backends.toReversed(),
        onStep: (backend, step) =>
          send({ overlay, step: `${name}: trial ${trialIndex + 1}, ${backend}, ${step}` }),
      });
      const trial = {
        ...recordedTrial(result, trialSeed, plan.nodes * plan.rounds),
        waitedShare: waitedShare(),
      };
      send({ overlay, trial, bytesPerNode: result.bytesPerNode });
    }
  }
}

/**
 * Converts a finished trial to its form in the record.
 * @param nodeRounds the number of nodes times the number of timed rounds, which are those before the crash
 */
function recordedTrial(finished: OverlayTrial, seed: number, nodeRounds: number): ViewTrial {
  const { arms: backendRuns, looks: measuresByRound, healing, survivors } = finished;
  const [, measuresBeforeCrash] = measuresByRound.at(-1)!;
  const recordedRuns = backendRuns.map(({ backend, digests, elapsedMs }) => ({
    backend,
    digests: [...digests] as [string, string],
    elapsedMs,
    nsPerNodeRound: (elapsedMs * NS_PER_MS) / Math.max(1, nodeRounds),
  }));
  // The record lists "wasm" before "ts", whichever ran first.
  recordedRuns.sort((a, b) => b.backend.localeCompare(a.backend));
  return {
    seed,
    arms: recordedRuns,
    // The shape of the overlay's graph at selected rounds before the crash.
    points: measuresByRound.map(([round, measures]) => ({
      round,
      inDegreeSd: measures.inDegree.sd,
      clustering: measures.clustering.mean,
      pathLength: measures.pathLength.mean,
      components: measures.components.count,
    })),
    inDegree: [...measuresBeforeCrash.inDegree.histogram],
    healing: healing.map(({ round, deadLinksPerNode, components }) => ({
      round,
      deadLinksPerNode,
      components: components.count,
      largestShare: components.largest / survivors,
    })),
  };
}

try {
  await runAllTrials(workerData as ViewsWork);
} catch (error) {
  if (!(error instanceof InputError)) throw error;
  parentPort!.postMessage({ refused: error.message } satisfies ViewsMessage);
}
