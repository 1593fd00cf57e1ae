/**
 * Types and parsing functions shared by the readers of stall files. A stall is a measured period in which a node did
 * not respond, such as a garbage collection pause or a slow disk write.
 */
import { shortUnitMs } from "../../../../shared/units.js";

/** A line without the space around it, and its "FILE:LINE". */
export interface Line {
  readonly text: string;
  readonly place: string;
}

/** A count of stalls within a range of durations. For an exact duration, both bounds are equal. */
export interface Bin {
  readonly fromMs: number;
  /** Infinity beyond the last bucket of a histogram. */
  readonly toMs: number;
  readonly count: number;
}

/** The stalls that a file contains, counted by duration. */
export interface Counted {
  readonly bins: readonly Bin[];
  /** The number of nodes whose stalls these are. */
  readonly nodes: number;
}

/** Labels and columns that name a node, also as Kubernetes, federation and OpenTelemetry write them. */
export const NODE_NAME =
  /^(?:(?:k8s|kubernetes|exported|service)[_.])?(?:instance|pod|node|host|server|member)[_. ]?(?:name|id|ip)?$/i;

/** Milliseconds per unit, for the unit at the end of a name: "pause_ms", "Pause (s)", "tookMs". */
export function unitOfName(name: string): number | undefined {
  const words = name.replace(/(?<=[a-z])(?=[A-Z])/g, " ").match(/[a-zµμ]+/gi);
  return shortUnitMs(words?.at(-1) ?? "");
}

/** Matches an unsigned decimal number. */
const ONLY_NUMBER = /^(?:\d+(?:\.\d*)?|\.\d+)(?:e[-+]?\d+)?$/i;

/** Parses an unsigned number. Returns undefined for other text, or on overflow. */
export function numberOf(text: string): number | undefined {
  return ONLY_NUMBER.test(text) && Number.isFinite(Number(text)) ? Number(text) : undefined;
}
