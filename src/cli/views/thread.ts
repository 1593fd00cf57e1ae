/**
 * The thread that runs the trials of `hearsay views`; the main thread shows progress and handles
 * Ctrl-C.
 */
import { parentPort, workerData } from "node:worker_threads";
import { InputError } from "../../shared/errors.js";
import { OVERLAYS, type OverlayName } from "../../library/views/presets.js";
import { runOverlay, type OverlayPlan, type OverlayTrial } from "../../library/views/trial.js";
import type { ViewTrial } from "../../records/views/record.js";

/** All trials of a command. */
export interface ViewsWork extends Pick<
  OverlayPlan,
  "nodes" | "seed" | "rounds" | "crash" | "backends"
> {
  readonly names: readonly OverlayName[];
  /** The number of rounds after the crash. */
  readonly heal: number;
  readonly trials: number;
}

/** A step begins, a trial has finished, or the settings are refused. `overlay` is an index into `names`. */
export type ViewsMessage =
  | { readonly step: string; readonly overlay: number }
  | { readonly overlay: number; readonly trial: ViewTrial; readonly bytesPerNode: number }
  | { readonly refused: string };

const NS_PER_MS = 1e6;

function runAllTrials({ names, trials, seed, backends, heal, ...plan }: ViewsWork): void {
  const send = (message: ViewsMessage): void => parentPort!.postMessage(message);
  for (const [overlay, name] of names.entries()) {
    for (let trial = 0; trial < trials; trial++) {
      const trialSeed = (seed + trial) >>> 0;
      const result = runOverlay({
        ...plan,
        settings: OVERLAYS[name],
        seed: trialSeed,
        healRounds: heal,
        // Alternate the order of the backends, so that a drift in the machine's speed affects both equally.
        backends: trial % 2 === 0 ? backends : backends.toReversed(),
        now: () => performance.now(),
        onStep: (backend, step) =>
          send({ overlay, step: `${name}: trial ${trial + 1}, ${backend}, ${step}` }),
      });
      const { bytesPerNode } = result;
      send({ overlay, trial: trialOf(result, trialSeed, plan.nodes * plan.rounds), bytesPerNode });
    }
  }
}

/** Converts a finished trial to its form in the record. */
function trialOf(finished: OverlayTrial, seed: number, nodeRounds: number): ViewTrial {
  // `arms` has one result per backend. `looks` has the graph's measures at selected rounds before the crash.
  const { arms, looks, healing, survivors } = finished;
  const [, measuresBeforeCrash] = looks.at(-1)!;
  return {
    seed,
    arms: arms
      .map(({ backend, digests, elapsedMs }) => ({
        backend,
        digests: [...digests] as [string, string],
        elapsedMs,
        nsPerNodeRound: (elapsedMs * NS_PER_MS) / Math.max(1, nodeRounds),
      }))
      .sort((a, b) => b.backend.localeCompare(a.backend)),
    points: looks.map(([round, measures]) => ({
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
  runAllTrials(workerData as ViewsWork);
} catch (error) {
  if (!(error instanceof InputError)) throw error;
  parentPort!.postMessage({ refused: error.message } satisfies ViewsMessage);
}
