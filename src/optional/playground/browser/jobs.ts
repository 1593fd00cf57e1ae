/** Types of the messages between the playground page and its workers (src/optional/playground/worker). */
import type { ParameterSpec } from "../../../protocols/protocol.js";
import type { RunRecord } from "../../../records/run/record.js";
import type { Command } from "../../../report/playground/address.js";

/** WASM modules, compiled once by the page: the built-in kernels, and user protocols keyed by id. */
export interface Modules {
  readonly kernels: WebAssembly.Module;
  readonly own: Readonly<Record<string, WebAssembly.Module>>;
}

export interface Job {
  /** What to run, as arguments of `hearsay run`. */
  readonly command: Command;
  /** The animation and the results ("all"), only the first trial's animation ("picture"), or only the results. */
  readonly wants: "all" | "picture" | "record";
  /** Whether to start even a large run without asking for confirmation. */
  readonly isAllowed: boolean;
}

/** A worker also lists the models, and parses the arguments of `hearsay run`. */
export type Request =
  | Job
  | { readonly wants: "models" }
  | { readonly wants: "command"; readonly words: readonly string[] };

export type Reply =
  | { readonly kind: "command"; readonly command: Command }
  | { readonly kind: "models"; readonly models: readonly Model[] }
  | { readonly kind: "described"; readonly description: Description }
  /** Completed trials, plus the completed fraction of the current one. */
  | { readonly kind: "progress"; readonly trials: number }
  | { readonly kind: "film"; readonly film: Film }
  | { readonly kind: "messages"; readonly messages: Messages }
  /** Sent after each trial, with all trials so far. */
  | { readonly kind: "record"; readonly record: RunRecord }
  | End;

/** The last reply to a job. "waiting" means that the run continues only if the reader confirms it. */
export type End =
  | { readonly kind: "done" }
  | { readonly kind: "waiting" | "failed"; readonly text: string };

/** Something that the playground can run, as listed in its search box. */
export interface Model {
  readonly group: "Your protocols" | "Systems" | "Protocols" | "Scenarios";
  readonly name: string;
  readonly title: string;
  /** A node count that runs quickly; undefined if the scenario sets its own size. */
  readonly nodes: number | undefined;
}

/** A run with all defaults filled in. */
export interface Description {
  readonly title: string;
  readonly protocol: string;
  /** The runs of a multi-run built-in scenario. `part` is the selected one. */
  readonly parts: readonly string[];
  readonly part: string;
  readonly nodes: number;
  readonly loss: number;
  readonly seed: number;
  readonly trials: number;
  readonly parameters: readonly Parameter[];
  readonly notes: readonly string[];
}

export interface Parameter extends ParameterSpec {
  readonly name: string;
  readonly value: number;
  /** Whether the parameter configures the workload rather than the protocol. */
  readonly isWorkload: boolean;
  /** The value in the run's preset, if the preset sets one. */
  readonly ofPreset: number | undefined;
}

/** The codes that select the colour of a dot, which is the drawing of one node. */
export const STATE = {
  /** The node has nothing to show yet: for example, it has not heard the rumor. */
  waiting: 0,
  /** The node has crashed. */
  down: 1,
  /** A protocol state such as "alive" or "leader". */
  good: 2,
  /** A protocol state such as "suspected" or "candidate". */
  doubt: 3,
  /** A protocol state such as "dead". */
  bad: 4,
  /** The first of the codes 5 to 8, which are spare colours for other protocol states. */
  other: 5,
  paused: 9,
} as const;
/** The RAMP_STEPS codes from RAMP_FIRST up select a position on a colour ramp, which shows a numeric value. */
export const RAMP_FIRST = 16;
export const RAMP_STEPS = 64;

/** The animation data: snapshots (frames) of the node states during the first trial. */
export interface Film {
  readonly unit: "ms" | "rounds";
  /** Frame times, in ascending order. */
  readonly times: readonly number[];
  /** The playback range. It may start after 0, to skip a model's setup phase. */
  readonly from: number;
  readonly until: number;
  readonly nodes: number;
  /** The node id of each dot, in ascending order. In a large network, only a sample of the nodes get a dot. */
  readonly ids: Uint32Array;
  /** `states[frame][dot]` is a code from STATE or from the colour ramp. */
  readonly states: readonly Uint8Array[];
  /** A caption per frame and dot, such as "term 2". Small networks only. */
  readonly notes?: readonly (readonly string[])[];
  /** The timer deadline per frame and dot, or Infinity if no timer is set. Small networks only. */
  readonly timers?: readonly (readonly number[])[];
  readonly layout: Layout;
  readonly caption: string;
  readonly legend: readonly (readonly [state: number, name: string])[];
  /** Labels for the two ends of the colour ramp, if it is used. */
  readonly ramp?: readonly [string, string];
}

/** How the dots are arranged. */
export type Layout =
  /** The network has no geometry to show. */
  | { readonly kind: "plain" }
  /** A grid network. */
  | { readonly kind: "square"; readonly columns: number }
  /** Data centres of this many nodes. */
  | { readonly kind: "zones"; readonly nodes: number; readonly positions?: Uint32Array }
  /** A world map. `places` has two numbers per dot: the latitude and longitude of its city. */
  | { readonly kind: "map"; readonly places: Float32Array };

export interface Messages {
  readonly kinds: readonly string[];
  /** The messages, in the order in which they were sent. */
  readonly sent: readonly Message[];
  /** The time at which recording stopped, if there were too many messages to store. */
  readonly cutAt: number | undefined;
}

interface Message {
  /** The times of sending and of arrival. */
  readonly at: number;
  readonly arrives: number;
  /** The node ids of the sender and the receiver. */
  readonly from: number;
  readonly to: number;
  /** Index in `kinds`. */
  readonly kind: number;
  readonly isLost: boolean;
}
