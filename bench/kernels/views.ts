/**
 * Benches of view exchanges: Cyclon, the generic framework as swapper and as healer, Newscast. A run is
 * the next turns of a round of the whole population; results are compared after the first run.
 */
import type { BackendName } from "../../src/kernels/backend/backend.js";
import type { PeerSamplingOptions } from "../../src/library/views/options.js";
import { PeerSamplingService } from "../../src/library/views/service.js";
import { isWanted, type KernelVariant, type KernelBench, type Prepared } from "./bench.js";
import { PlainViews, type PlainProtocol, type PlainShape } from "./views-plain.js";

/** A round of a million nodes is too long for one run. */
const TURNS_MAX = 20_000;
const SIZES = [1000, 10_000, 100_000, 1_000_000];

/** The options that are specific to each protocol. bench/native/views.c has the same values. */
type Setting<O = PeerSamplingOptions> = O extends PeerSamplingOptions
  ? Omit<O, "nodes" | "backend" | "seed">
  : never;

function variant(
  setting: Setting,
  backend: BackendName,
  nodes: number,
  turns: number,
): KernelVariant {
  const service = new PeerSamplingService({ ...setting, nodes, backend });
  let digest: string | undefined;
  return {
    name: backend,
    run: () => service.runTurns(turns),
    // Timing runs further rounds, so the result is that of the first run.
    digest: () => (digest ??= service.digest()),
    dispose: () => service.dispose(),
  };
}

function plainVariant(
  protocol: PlainProtocol,
  shape: PlainShape,
  nodes: number,
  turns: number,
): KernelVariant {
  const views = new PlainViews(protocol, shape, nodes);
  return { name: "plain", run: () => views.runTurns(turns), check: () => views.check() };
}

function bench(
  protocol: PlainProtocol,
  title: string,
  setting: Setting,
  shape: PlainShape,
): KernelBench {
  return {
    id: `views/${protocol}`,
    title,
    scope: "compute",
    operation: "exchange",
    sizes: SIZES,
    headlineSize: 1_000_000,
    ...(protocol === "newscast" ? {} : { native: { source: "views.c", kernel: protocol } }),
    prepare(nodes, only): Promise<Prepared> {
      const turns = Math.min(nodes, TURNS_MAX);
      const rowBytes = 4 * Math.ceil(shape.view / 4) * 4 + 2 * Math.ceil(shape.view / 8) * 8;
      // A million views take a second to fill.
      const makers = {
        wasm: () => variant(setting, "wasm", nodes, turns),
        ts: () => variant(setting, "ts", nodes, turns),
        plain: () => plainVariant(protocol, shape, nodes, turns),
      };
      const chosen = Object.entries(makers).filter(([name]) => isWanted(name, only));
      return Promise.resolve({
        arms: chosen.map(([, make]) => make()),
        operations: turns,
        workingSetBytes: nodes * rowBytes,
      });
    },
  };
}

const CYCLON: PlainShape = { view: 20, shuffle: 8, healer: 0, swapper: 0 };
const SWAPPER: PlainShape = { view: 30, shuffle: 0, healer: 1, swapper: 14 };
const HEALER: PlainShape = { view: 30, shuffle: 0, healer: 15, swapper: 0 };
const NEWSCAST: PlainShape = { view: 20, shuffle: 0, healer: 0, swapper: 0 };

export const viewsBenches: readonly KernelBench[] = [
  bench("cyclon", "Cyclon, 20 entries, 8 swapped", { protocol: "cyclon" }, CYCLON),
  bench(
    "framework",
    "Generic framework, 30 entries, H 1, S 14",
    { protocol: "framework", healer: 1, swapper: 14 },
    SWAPPER,
  ),
  bench(
    "healer",
    "Generic framework, 30 entries, H 15, S 0",
    { protocol: "framework", healer: 15, swapper: 0 },
    HEALER,
  ),
  bench("newscast", "Newscast, 20 entries", { protocol: "newscast" }, NEWSCAST),
];
