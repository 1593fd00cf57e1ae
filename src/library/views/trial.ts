/**
 * Runs an overlay from start-up through a crash, once on each backend. Each such run is a "variant". Only the first
 * variant measures the graph; the others run so that digests (hashes of all views) and times can be compared.
 */
import type { BackendName } from "../../shared/kernels/backend.js";
import { PeerSamplingService, type HealingStep, type ViewMeasures } from "./service.js";
import type { OverlaySettings } from "./presets.js";

export interface OverlayPlan {
  readonly settings: OverlaySettings;
  readonly nodes: number;
  readonly seed: number;
  readonly rounds: number;
  /** Share of the nodes that die after `rounds`. */
  readonly crash: number;
  readonly healRounds: number;
  readonly backends: readonly BackendName[];
  /** Milliseconds, monotonic. */
  readonly now: () => number;
  /** Called before each step with its name. */
  readonly onStep?: (backend: BackendName, step: string) => void;
}

interface OverlayVariant {
  readonly backend: BackendName;
  /** The digests before the crash and at the end. */
  readonly digests: readonly [string, string];
  /** Wall-clock time of the rounds before the crash, excluding graph measurements. */
  readonly elapsedMs: number;
}

export interface OverlayTrial {
  /** The variants, in the order of the plan's backends. */
  readonly arms: readonly OverlayVariant[];
  /** The graph measurements at selected rounds before the crash. */
  readonly looks: readonly (readonly [round: number, measures: ViewMeasures])[];
  readonly healing: readonly HealingStep[];
  /** The number of live nodes at the end. */
  readonly survivors: number;
  readonly bytesPerNode: number;
}

/** Maximum number of measured rounds. It is lower above MANY_NODES, where each measurement takes seconds. */
const MEASUREMENTS_MAX = 30;
const LARGE_MEASUREMENTS_MAX = 12;
const MANY_NODES = 200_000;
/** Number of source nodes for path lengths. Large overlays get fewer, to limit the nodes visited. */
const SOURCES = { min: 2, max: 20, visits: 2_000_000 };

/** Chooses about `most` rounds to measure: every early round, then evenly spaced rounds up to the last. */
export function roundsToMeasure(rounds: number, most: number = MEASUREMENTS_MAX): number[] {
  const lastEarlyRound = Math.floor(most / 3);
  const stride = Math.max(1, Math.ceil((rounds - lastEarlyRound) / (most - lastEarlyRound)));
  const all = Array.from({ length: rounds + 1 }, (_, round) => round);
  return all.filter((round) => round <= lastEarlyRound || (rounds - round) % stride === 0);
}

/** The number of source nodes to use when measuring path lengths. */
export function pathSourcesOf(nodes: number): number {
  return Math.max(SOURCES.min, Math.min(SOURCES.max, Math.floor(SOURCES.visits / nodes)));
}

/** @throws InputError for settings that the service refuses */
export function runOverlay(plan: OverlayPlan): OverlayTrial {
  const { settings, nodes, seed } = plan;
  // The first variant fills in these four results. The others add only their digests and times.
  const measurements: [number, ViewMeasures][] = [];
  const healing: HealingStep[] = [];
  let bytesPerNode = 0;
  let survivors = 0;
  const variants = plan.backends.map((backend, index) => {
    const report = (step: string): void => plan.onStep?.(backend, step);
    const isMeasured = index === 0;
    report("start");
    const service = new PeerSamplingService({ ...settings, nodes, seed, backend });
    try {
      const variant = runVariant(plan, service, report, isMeasured ? measurements : undefined);
      if (isMeasured) {
        healing.push(...variant.healing);
        // The nodes that are still live after the crash are the survivors.
        ({ bytesPerNode, liveNodes: survivors } = service);
      }
      return { backend, digests: variant.digests, elapsedMs: variant.elapsedMs };
    } finally {
      service.dispose();
    }
  });
  return { arms: variants, looks: measurements, healing, survivors, bytesPerNode };
}

/**
 * Runs the rounds, the crash and the healing rounds on one backend.
 * @param measurements the list to which the graph measurements before the crash are appended. Pass undefined for a
 * variant that does not measure the graph; the returned `healing` is then empty too.
 */
function runVariant(
  { nodes, rounds, crash, healRounds, now }: OverlayPlan,
  service: PeerSamplingService,
  report: (step: string) => void,
  measurements: [number, ViewMeasures][] | undefined,
): Omit<OverlayVariant, "backend"> & { readonly healing: readonly HealingStep[] } {
  const measuredRounds = new Set(
    roundsToMeasure(rounds, nodes > MANY_NODES ? LARGE_MEASUREMENTS_MAX : MEASUREMENTS_MAX),
  );
  const measureAfter = (round: number): void => {
    if (measurements === undefined || !measuredRounds.has(round)) return;
    report(`measures after round ${round}`);
    measurements.push([round, service.measures({ pathSources: pathSourcesOf(nodes) })]);
  };
  // Before the crash: time the rounds, and measure the graph between them.
  let elapsedMs = 0;
  measureAfter(0);
  for (let round = 1; round <= rounds; round++) {
    report(`round ${round} of ${rounds}`);
    const start = now();
    service.run(1);
    elapsedMs += now() - start;
    measureAfter(round);
  }
  const digestBeforeCrash = service.digest();
  const reportHealing = (round: number): void => report(`crash, round ${round} of ${healRounds}`);
  let healing: readonly HealingStep[] = [];
  // Both branches crash the same nodes and run the same rounds. Only the first measures how the links heal.
  if (crash > 0 && measurements !== undefined) {
    healing = service.healing(crash, healRounds, reportHealing);
  } else if (crash > 0) {
    service.kill(crash);
    for (let round = 1; round <= healRounds; round++) {
      reportHealing(round);
      service.run(1);
    }
  }
  return { digests: [digestBeforeCrash, service.digest()], elapsedMs, healing };
}
