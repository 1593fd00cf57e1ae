/** The pushes with which a filter is checked before its first trial: those of the scenario, at a few nodes. */
import { mixed } from "../../../shared/seeded.js";

/** What a scenario asks of a filter. */
export interface Load {
  readonly nodes: number;
  readonly bits: number;
  readonly rowBytes: number;
  readonly updates: number;
  readonly updatesPerRound: number;
}

export interface Batch {
  readonly round: number;
  readonly nodes: readonly number[];
  readonly ids: readonly number[];
}

/** The longest batch of replica-sync. */
export const BATCH = 512;
/** A node gets each update again, this many updates later. */
const COPY_LAGS = [0, 0, 3];
/** The check takes some milliseconds with this many first copies, and has full batches unless there are many updates. */
const FIRST_COPIES = 2 ** 14;
const NODES = { min: 8, max: 200 };

/** Only every third node gets pushes, beginning with node 1. So a write beside a filter changes an idle one. */
export const isActive = (node: number): boolean => node % 3 === 1;

export function sampleLoad(
  { updates, updatesPerRound }: Load,
  wantedNodes = NODES.max,
): {
  nodes: number;
  batches: Batch[];
} {
  const affordable = Math.min(NODES.max, wantedNodes, Math.floor(FIRST_COPIES / updates));
  const active = Math.max(NODES.min, affordable);
  const batches: Batch[] = [];
  for (let update = 0; update < updates; update++) {
    const nodes: number[] = [];
    const ids: number[] = [];
    for (let node = 1; node < 3 * active; node += 3) {
      for (const lag of COPY_LAGS.filter((each) => each <= update)) {
        nodes.push(node);
        ids.push(mixed(mixed(node) + update - lag) >>> 0);
      }
    }
    const round = Math.floor(update / updatesPerRound);
    // The first batch of an update has 1 to 7 pushes, so that every remainder of an unrolled loop occurs.
    for (let first = 0, end = 1 + (update % 7); first < nodes.length; first = end, end += BATCH)
      batches.push({ round, nodes: nodes.slice(first, end), ids: ids.slice(first, end) });
  }
  return { nodes: 3 * active, batches };
}
