/**
 * Builds an overlay for use as a run's network. It runs the overlay's protocol for some rounds, then returns the views
 * and the state from which a trial continues.
 */
import { NO_PEER } from "../../../assembly/views/context.js";
import {
  HYPARVIEW_HEADER_BYTES,
  listIds,
  meanViewSize,
  rowLayout,
  rowWords,
  type ContextWords,
} from "./memory.js";
import {
  checkOptions,
  type PeerSamplingOptions,
  type ViewProtocol,
  type ViewSettings,
} from "./options.js";
import { OVERLAYS, type OverlayName } from "./presets.js";
import { PeerSamplingService } from "./service.js";

/** The views and protocol settings that a trial needs to keep the overlay running. */
export interface LiveViews {
  readonly protocol: Exclude<ViewProtocol, "scamp">;
  /** The kernels' settings: the row layout and the protocol's parameters. See assembly/views/context.ts. */
  readonly words: ContextWords;
  readonly rowBytes: number;
  /** Maximum number of peers that a node can have. */
  readonly view: number;
  /** Rounds that were run. */
  readonly rounds: number;
  /** Bytes on the wire per message header and per view entry. */
  readonly wire: { readonly message: number; readonly entry: number };
  /** The raw view memory, `rowBytes` per node. */
  readonly rows: Uint32Array;
}

/** What is known of the views before they are built. */
export type ViewRules = Omit<LiveViews, "rows">;

export interface BuiltOverlay {
  /** The peers of node v are targets[offsets[v] .. offsets[v + 1]). */
  readonly offsets: Uint32Array;
  readonly targets: Uint32Array;
  /** undefined for SCAMP, whose views do not change while no node joins or leaves. */
  readonly live: LiveViews | undefined;
}

/** After this many rounds degrees no longer change (measured: bench/published/views.ts). */
const ROUNDS = 20;
/**
 * Wire sizes in bytes: IPv4 and UDP headers per message; address, port and age per entry. HyParView uses TCP and has no
 * ages.
 */
const UDP_WIRE_BYTES = { message: 28, entry: 8 };
const TCP_WIRE_BYTES = { message: 40, entry: 6 };

/** Progress callback, called before each round while the overlay is being built. */
export type OnRound = (round: number, rounds: number) => void;

/**
 * @param view maximum peers per node. Default: the protocol's published value, reduced for small networks
 * @throws InputError if the overlay needs more than 4 GiB
 */
export function buildOverlay(
  name: OverlayName,
  nodes: number,
  seed: number,
  view: number | undefined,
  onRound?: OnRound,
): BuiltOverlay {
  const options = { ...resizePreset(name, nodes, view), nodes, seed } as PeerSamplingOptions;
  const service = new PeerSamplingService(options);
  try {
    for (let round = 0; round < ROUNDS; round++) {
      onRound?.(round, ROUNDS);
      service.run(1);
    }
    const rules = viewRules(name, nodes, view);
    if (rules === undefined) return { ...service.links(), live: undefined };
    return overlayOf({ ...rules, rows: service.rows() });
  } finally {
    service.dispose();
  }
}

/** Undefined for SCAMP. */
export function viewRules(
  name: OverlayName,
  nodes: number,
  view: number | undefined,
): ViewRules | undefined {
  const settings = settingsOf(name, nodes, view);
  const { protocol } = settings;
  if (protocol === "scamp") return undefined;
  return {
    protocol,
    words: rowWords(settings),
    rowBytes: rowLayout(settings).rowBytes,
    view: settings.view,
    rounds: ROUNDS,
    wire: protocol === "hyparview" ? TCP_WIRE_BYTES : UDP_WIRE_BYTES,
  };
}

/** The expected bytes of all rows, of SCAMP's lists, and of the graph that the views form. */
export function overlayBytes(
  name: OverlayName,
  nodes: number,
  view: number | undefined,
): { readonly rows: number; readonly lists: number; readonly graph: number } {
  const settings = settingsOf(name, nodes, view);
  const idBytes = Uint32Array.BYTES_PER_ELEMENT;
  return {
    rows: nodes * rowLayout(settings).rowBytes,
    lists: idBytes * listIds(settings),
    graph: idBytes * nodes * (meanViewSize(settings) + 1),
  };
}

function settingsOf(name: OverlayName, nodes: number, view: number | undefined): ViewSettings {
  return checkOptions({ ...resizePreset(name, nodes, view), nodes } as PeerSamplingOptions);
}

/** Adds the graph that the views form. */
export function overlayOf(live: LiveViews): BuiltOverlay {
  const { protocol, rows, rowBytes, view } = live;
  const nodes = rows.byteLength / rowBytes;
  const headerBytes = protocol === "hyparview" ? HYPARVIEW_HEADER_BYTES : 0;
  const offsets = new Uint32Array(nodes + 1);
  const targets = new Uint32Array(nodes * view);
  let entries = 0;
  for (let node = 0; node < nodes; node++) {
    const first = (node * rowBytes + headerBytes) >>> 2;
    for (let at = first; at < first + view && rows[at] !== NO_PEER; at++)
      targets[entries++] = rows[at]!;
    offsets[node + 1] = entries;
  }
  return { offsets, targets: targets.subarray(0, entries), live };
}

/** Adapts a preset to a view size, including the parameters that depend on that size. */
function resizePreset(name: OverlayName, nodes: number, view: number | undefined): object {
  const preset: Readonly<Record<string, unknown>> = OVERLAYS[name];
  const { protocol } = preset;
  if (protocol === "scamp") return preset;
  if (protocol === "hyparview") return view === undefined ? preset : { ...preset, active: view };
  const viewSize = view ?? Math.min(Number(preset["view"] ?? 20), nodes - 1);
  if (protocol !== "framework") return { ...preset, view: viewSize };
  const half = Math.floor(viewSize / 2);
  // In the presets, `healer` and `swapper` are either 0 or half a view.
  const scaleToView = (field: "healer" | "swapper"): number => (preset[field] === 0 ? 0 : half);
  return {
    ...preset,
    view: viewSize,
    healer: scaleToView("healer"),
    swapper: scaleToView("swapper"),
  };
}
