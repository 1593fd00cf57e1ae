/** The entry point of a thread that helps to build an overlay; see overlay-pool.ts. */
import { workerData } from "piscina";
import { inSlices } from "../library/views/turns.js";
import type { ViewRules } from "../library/views/overlay.js";
import { compileWasm, wasmBackend } from "../kernels/backend/wasm.js";
import { ViewRounds, type ViewSetup } from "../simulator/engine/bits/view-rounds.js";
import { ownRange } from "../simulator/engine/plan/shards.js";
import { Team } from "../simulator/engine/team.js";

export interface OverlayWork extends Pick<ViewSetup, "nodes" | "seed" | "fields"> {
  readonly views: ViewRules;
  readonly workers: number;
  readonly memory: WebAssembly.Memory;
}

const work = workerData as OverlayWork;
const { views, nodes, fields, workers, memory } = work;
const { kernels } = wasmBackend(compileWasm(), memory);
const now = (): number => performance.now();

/** This thread's share of a round. Round 0 first fills the views, as the constructor of PeerSamplingService does. */
export function runRound({ thread, round }: { thread: number; round: number }): void {
  const team = new Team(memory.buffer, fields.control!.at, workers, now);
  const rounds = new ViewRounds({
    ...work,
    team,
    now,
    kernels,
    words: new Uint32Array(memory.buffer),
  });
  const { contexts } = rounds;
  const startRandom = team.define((worker) =>
    inSlices(...ownRange(nodes, worker, workers), (first, end) => {
      kernels.clearRows(contexts[worker]!, first, end);
      kernels.startRandom(contexts[worker]!, nodes, views.view, first, end);
    }),
  );
  if (thread !== 0) return team.serve(thread);
  team.lead(() => {
    if (round === 0) {
      rounds.open();
      if (views.protocol !== "hyparview") startRandom();
      else inSlices(0, nodes, (first, end) => kernels.hyparviewJoin(contexts[0]!, first, end));
    }
    rounds.run(round);
  });
}
