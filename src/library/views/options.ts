/** The options of the peer sampling service for each protocol: defaults, ranges and checks. */
import { checkChoice, checkNumber } from "../../shared/check.js";
import type { BackendName } from "../../kernels/backend/backend.js";
import { refuseUnknown } from "../misuse.js";

interface CommonOptions {
  /** Nodes at the start, 2 .. 2^26. */
  readonly nodes: number;
  /** The largest number of nodes, including later joins; default: `nodes`. */
  readonly nodesMax?: number;
  /** u32, default 1. */
  readonly seed?: number;
  readonly backend?: BackendName;
}

/**
 * The initial topology. Each node starts out knowing `view` random nodes ("random"), its successors on a ring
 * ("lattice"), or only node 0 ("star").
 */
export type ViewStart = "random" | "lattice" | "star";

export interface CyclonOptions extends CommonOptions {
  readonly protocol: "cyclon";
  /** View size, 1 .. 64; default 20. */
  readonly view?: number;
  /** Entries swapped, own descriptor included, 1 .. min(view, 32); default 8. */
  readonly shuffle?: number;
  /** Length of the random walks when a node joins, 1 .. 64; default 5. */
  readonly joinWalk?: number;
  readonly start?: ViewStart;
}

/** The generic peer sampling framework of Jelasity et al. 2007. The letters c, H and S are the paper's. */
export interface FrameworkOptions extends CommonOptions {
  readonly protocol: "framework";
  /** View size (c), 2 .. 64; default 30. */
  readonly view?: number;
  /** Whether to contact a random peer ("rand") or the oldest entry ("tail", the default). */
  readonly peerSelection?: "rand" | "tail";
  /** H: how many of the oldest entries are dropped first, 0 .. view / 2. Default: 1. */
  readonly healer?: number;
  /** S: how many of the sent entries are dropped next, 0 .. view / 2, rounded up. Default: view / 2 - H. */
  readonly swapper?: number;
  readonly exchange?: "push" | "push-pull";
  /**
   * Whether to keep or drop an unresponsive peer. The default is "keep" with "rand", as in the paper, and "drop" with
   * "tail", which would otherwise contact the same dead peer forever.
   */
  readonly timeout?: "keep" | "drop";
  readonly start?: ViewStart;
}

export interface NewscastOptions extends CommonOptions {
  readonly protocol: "newscast";
  /** View size, 1 .. 64; default 20. */
  readonly view?: number;
  readonly start?: ViewStart;
}

export interface ScampOptions extends CommonOptions {
  readonly protocol: "scamp";
  /** Extra subscription copies (c) that the contact node forwards, beyond one per peer, 0 .. 64. Default: 1. */
  readonly copies?: number;
  /** Rounds until a subscription expires and is renewed. Default: 0, which means never. */
  readonly leaseRounds?: number;
}

export interface HyParViewOptions extends CommonOptions {
  readonly protocol: "hyparview";
  /** Entries of the active view, 1 .. 32; default 5. */
  readonly active?: number;
  /** Entries of the passive view, 1 .. 64; default 30. */
  readonly passive?: number;
  /** Random walk length for joins and shuffles (ARWL), 1 .. 64. Default: 6. */
  readonly activeWalk?: number;
  /** Remaining walk length at which a joining node is added to a passive view (PRWL), 0 .. activeWalk; default 3. */
  readonly passiveWalk?: number;
  /** Active entries in a shuffle (ka), 0 .. active; default 3. */
  readonly shuffleActive?: number;
  /** Passive entries in a shuffle (kp), 0 .. passive; default 4. */
  readonly shufflePassive?: number;
}

export type PeerSamplingOptions =
  | CyclonOptions
  | FrameworkOptions
  | NewscastOptions
  | ScampOptions
  | HyParViewOptions;

export type ViewProtocol = PeerSamplingOptions["protocol"];

export const VIEW_PROTOCOLS = ["cyclon", "framework", "newscast", "scamp", "hyparview"] as const;

const COMMON = ["protocol", "nodes", "nodesMax", "seed", "backend"] as const;

/** Maximum view size. An exchange buffer is half a view, and must fit in a 32-bit mask. */
const VIEW_MAX = 64;
/** At 64 bytes per node, this many nodes fill WebAssembly's address space. The kernel joinRows relies on both limits. */
const NODES_MAX = 2 ** 26;

/** Validated options with defaults applied, in the form that assembly/views expects. */
export interface ViewSettings {
  readonly protocol: ViewProtocol;
  readonly nodes: number;
  readonly nodesMax: number;
  readonly seed: number;
  readonly backend: BackendName;
  /** Maximum number of entries of a view (in HyParView, of the active view). 0 means no limit. */
  readonly view: number;
  /** The initial topology, or null if nodes join one at a time. */
  readonly start: ViewStart | null;
  /** Words P0, P1 ... of the context: see the protocol's file in assembly/views. */
  readonly parameters: readonly number[];
}

/** @throws InputError that names the first option that cannot be used */
export function checkOptions(options: PeerSamplingOptions): ViewSettings {
  const protocol = checkChoice("protocol", options.protocol, VIEW_PROTOCOLS);
  const nodes = checkWhole("nodes", options.nodes, 2, NODES_MAX);
  const shared = {
    protocol,
    nodes,
    nodesMax: checkWhole("nodesMax", options.nodesMax ?? nodes, nodes, NODES_MAX),
    seed: checkWhole("seed", options.seed ?? 1, 0, 2 ** 32 - 1),
    backend: checkChoice("backend", options.backend ?? "wasm", ["wasm", "ts"] as const),
  };
  const callee = `PeerSamplingService (${protocol})`;
  switch (options.protocol) {
    case "cyclon":
      refuseUnknown(callee, options, [...COMMON, "view", "shuffle", "joinWalk", "start"]);
      return { ...shared, ...cyclon(options) };
    case "framework":
      refuseUnknown(callee, options, [
        ...COMMON,
        "view",
        "peerSelection",
        "healer",
        "swapper",
        "exchange",
        "timeout",
        "start",
      ]);
      return { ...shared, ...framework(options) };
    case "newscast":
      refuseUnknown(callee, options, [...COMMON, "view", "start"]);
      return {
        ...shared,
        ...initialView(options, { defaultSize: 20, sizeMin: 1 }),
        parameters: [],
      };
    case "scamp":
      refuseUnknown(callee, options, [...COMMON, "copies", "leaseRounds"]);
      return { ...shared, ...scamp(options) };
    case "hyparview":
      refuseUnknown(callee, options, [
        ...COMMON,
        "active",
        "passive",
        "activeWalk",
        "passiveWalk",
        "shuffleActive",
        "shufflePassive",
      ]);
      return { ...shared, ...hyparview(options) };
  }
}

type ProtocolViewSettings = Pick<ViewSettings, "view" | "start" | "parameters">;

function cyclon(options: CyclonOptions): ProtocolViewSettings {
  const { view, start } = initialView(options, { defaultSize: 20, sizeMin: 1 });
  const shuffle = checkWhole(
    "shuffle",
    options.shuffle ?? Math.min(8, view),
    1,
    Math.min(view, 32),
  );
  return {
    view,
    start,
    parameters: [shuffle, checkWhole("joinWalk", options.joinWalk ?? 5, 1, 64)],
  };
}

function framework(options: FrameworkOptions): ProtocolViewSettings {
  const { view, start } = initialView(options, { defaultSize: 30, sizeMin: 2 });
  const half = Math.floor(view / 2);
  const healer = checkWhole("healer", options.healer ?? Math.min(1, half), 0, half);
  const swapper = checkWhole("swapper", options.swapper ?? half - healer, 0, Math.ceil(view / 2));
  const selection = checkChoice("peerSelection", options.peerSelection ?? "tail", [
    "rand",
    "tail",
  ] as const);
  const isTail = selection === "tail";
  const timeout = options.timeout ?? (isTail ? "drop" : "keep");
  const isDropping = checkChoice("timeout", timeout, ["keep", "drop"] as const) === "drop";
  const exchange = options.exchange ?? "push-pull";
  const isPull = checkChoice("exchange", exchange, ["push", "push-pull"] as const) === "push-pull";
  const words = [Number(isTail), Number(isDropping), healer, swapper, Number(isPull)];
  return { view, start, parameters: words };
}

function scamp(options: ScampOptions): ProtocolViewSettings {
  const copies = checkWhole("copies", options.copies ?? 1, 0, 64);
  const leaseRounds = checkWhole("leaseRounds", options.leaseRounds ?? 0, 0, 65_535);
  return { view: 0, start: null, parameters: [copies, leaseRounds] };
}

function hyparview(options: HyParViewOptions): ProtocolViewSettings {
  const active = checkWhole("active", options.active ?? 5, 1, 32);
  const passive = checkWhole("passive", options.passive ?? 30, 1, VIEW_MAX);
  const activeWalk = checkWhole("activeWalk", options.activeWalk ?? 6, 1, 64);
  const parameters = [
    active,
    passive,
    activeWalk,
    checkWhole("passiveWalk", options.passiveWalk ?? Math.min(3, activeWalk), 0, activeWalk),
    checkWhole("shuffleActive", options.shuffleActive ?? Math.min(3, active), 0, active),
    checkWhole("shufflePassive", options.shufflePassive ?? Math.min(4, passive), 0, passive),
  ];
  return { view: active, start: null, parameters };
}

/** Checks `view` and `start`. The number of other nodes caps the view's size, and also its default and minimum. */
function initialView(
  options: { readonly nodes: number; readonly view?: number; readonly start?: ViewStart },
  { defaultSize, sizeMin }: { readonly defaultSize: number; readonly sizeMin: number },
): { readonly view: number; readonly start: ViewStart } {
  const start = checkChoice("start", options.start ?? "random", [
    "random",
    "lattice",
    "star",
  ] as const);
  const sizeMax = Math.min(VIEW_MAX, options.nodes - 1);
  const view = checkWhole(
    "view",
    options.view ?? Math.min(defaultSize, sizeMax),
    Math.min(sizeMin, sizeMax),
    sizeMax,
  );
  return { view, start };
}

function checkWhole(field: string, value: unknown, min: number, max: number): number {
  return checkNumber(field, value, { min, max, integer: true });
}
