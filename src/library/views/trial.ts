/**
 * Runs an overlay from start-up through a crash, once on each backend. Each such run is a "variant". Only the first
 * variant measures the graph; the others run so that digests (hashes of all views) and times can be compared.
 */
import type { BackendName } from "../../kernels/backend/backend.js";
import { warmUpTrials } from "../../shared/statistics/steady.js";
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

/** What one variant found. `measurements` and `healing` are empty if it did not measure the graph. */
interface VariantResult extends OverlayVariant {
  readonly measurements: OverlayTrial["looks"];
  readonly healing: readonly HealingStep[];
  readonly survivors: number;
  readonly bytesPerNode: number;
}

/** Maximum number of measured rounds. It is lower above MANY_NODES, where each measurement takes seconds. */
const MEASUREMENTS_MAX = 30;
const LARGE_MEASUREMENTS_MAX = 12;
const MANY_NODES = 200_000;
/** Smaller overlays also warm up the measurements, because compiling those would disturb their short rounds. */
const FEW_NODES = 5000;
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
  const results = plan.backends.map((backend, index) =>
    runVariant(plan, backend, { measuresGraph: index === 0 }),
  );
  const [first] = results;
  return {
    arms: results.map(({ backend, digests, elapsedMs }) => ({ backend, digests, elapsedMs })),
    looks: first?.measurements ?? [],
    healing: first?.healing ?? [],
    survivors: first?.survivors ?? 0,
    bytesPerNode: first?.bytesPerNode ?? 0,
  };
}

/** Repeats the trial on each backend until its speed has settled. */
export async function warmUpOverlay(plan: OverlayPlan): Promise<void> {
  for (const backend of plan.backends) {
    const measuresGraph = backend === plan.backends[0] && plan.nodes < FEW_NODES;
    const runTrial = () => Promise.resolve(runVariant(plan, backend, { measuresGraph }));
    await warmUpTrials(runTrial, backend, plan.now);
  }
}

/** A variant in progress. */
interface RunningVariant {
  readonly service: PeerSamplingService;
  readonly measuresGraph: boolean;
  /** Announces the next step to the plan's `onStep`. */
  readonly report: (step: string) => void;
}

function runVariant(
  plan: OverlayPlan,
  backend: BackendName,
  { measuresGraph }: { readonly measuresGraph: boolean },
): VariantResult {
  const { settings, nodes, seed } = plan;
  const report = (step: string): void => plan.onStep?.(backend, step);
  report("start");
  const service = new PeerSamplingService({ ...settings, nodes, seed, backend });
  try {
    const variant = { service, measuresGraph, report };
    const { elapsedMs, measurements } = runUntilCrash(plan, variant);
    const digestBeforeCrash = service.digest();
    const healing = plan.crash > 0 ? crashAndHeal(plan, variant) : [];
    return {
      backend,
      digests: [digestBeforeCrash, service.digest()],
      elapsedMs,
      measurements,
      healing,
      survivors: service.liveNodes,
      bytesPerNode: service.bytesPerNode,
    };
  } finally {
    service.dispose();
  }
}

/** Times the rounds before the crash, and measures the graph between them. */
function runUntilCrash(
  { nodes, rounds, now }: OverlayPlan,
  { service, measuresGraph, report }: RunningVariant,
): Pick<VariantResult, "elapsedMs" | "measurements"> {
  const measuredRounds = new Set(
    roundsToMeasure(rounds, nodes > MANY_NODES ? LARGE_MEASUREMENTS_MAX : MEASUREMENTS_MAX),
  );
  const measurements: [number, ViewMeasures][] = [];
  const measureAfter = (round: number): void => {
    if (!measuresGraph || !measuredRounds.has(round)) return;
    report(`measures after round ${round}`);
    measurements.push([round, service.measures({ pathSources: pathSourcesOf(nodes) })]);
  };
  let elapsedMs = 0;
  measureAfter(0);
  for (let round = 1; round <= rounds; round++) {
    report(`round ${round} of ${rounds}`);
    const start = now();
    service.run(1);
    elapsedMs += now() - start;
    measureAfter(round);
  }
  return { elapsedMs, measurements };
}

/** Crashes a share of the nodes and runs the healing rounds. Returns the state of the links after each, if measured. */
function crashAndHeal(
  { crash, healRounds }: OverlayPlan,
  { service, measuresGraph, report }: RunningVariant,
): HealingStep[] {
  const reportHealing = (round: number): void => report(`crash, round ${round} of ${healRounds}`);
  if (measuresGraph) return service.healing(crash, healRounds, reportHealing);
  // This kills the same nodes and runs the same rounds as `service.healing`, without its measurements.
  service.kill(crash);
  for (let round = 1; round <= healRounds; round++) {
    reportHealing(round);
    service.run(1);
  }
  return [];
}
