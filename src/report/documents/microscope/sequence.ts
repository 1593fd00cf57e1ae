/**
 * Renders the end of a trace as an SVG sequence diagram. Time runs down, with one row per event rather than to
 * scale, so that the order of near-simultaneous messages is clear. It needs no script, and fits any width.
 */
import type { SeenEvent, SeenMessage } from "../../../records/microscope/record.js";
import { withNodeNames } from "../../../shared/node-names.js";
import { escape } from "../../escape.js";
import type { Trace } from "./trace.js";
import { briefContent, knownText, stepText, timeText } from "./words.js";

/** Row heights in pixels: with a label, and for an unlabelled message arrival. */
const ROW = { labelled: 19, bare: 7 } as const;
/** In pixels. Earlier events are cut off, and can be seen on the microscope page. */
const HEIGHT_MAX = 1500;
/** The x positions of the first and last node, in per cent of the width. Timestamps go to their left. */
const LINES = { first: 21, last: 96 } as const;
const LABEL_CHARS_MAX = 44;

/** The start or the end of a fault that a recording has no event for. */
export interface FaultMark {
  readonly at: number;
  readonly label: string;
  readonly sentence: string;
  /** The nodes between which a link is cut from now on, if the fault changes that. */
  readonly unlinked?: readonly number[];
}

/**
 * What a row shows. Each kind is recognised by a field: `message` (a send), `knows` (a state change), `is` (a node goes
 * down, pauses or returns), `apart` (a partition), `broken` (a violation) or `label` (a fault mark).
 */
type Step = SeenEvent | FaultMark;

interface Placed {
  readonly step: Step;
  readonly y: number;
  /** Only the first message of a broadcast is labelled. */
  readonly isLabelled: boolean;
}

interface Layout {
  readonly placed: readonly Placed[];
  /** The y position of each arrival, by message ID. */
  readonly arrivals: ReadonlyMap<number, number>;
  /** The y position of the bottom of the diagram. */
  readonly end: number;
}

/**
 * Lays out the events, and gives each its arrow and label with the inner functions `arrowOf` and `labelOf`. Then adds
 * the node numbers, a vertical line (lane) per node, and the stretches of the lanes that a fault affects.
 */
export function sequenceMarkup(trace: Trace, marks: readonly FaultMark[]): string {
  const { nodes, unit } = trace.heading;
  const { placed, arrivals, end } = layoutOf(eventsOf(trace, marks));
  // The y position of the first row that fits within HEIGHT_MAX. Everything above it is cut off.
  const top = placed.find(({ y }) => y > end - HEIGHT_MAX)?.y ?? 0;
  const screenY = (y: number): number => y - top + ROW.labelled / 2;
  const screenX = (node: number): string =>
    `${(LINES.first + ((LINES.last - LINES.first) * node) / Math.max(1, nodes - 1)).toFixed(2)}%`;
  const line = (cssClass: string, from: number, y1: number, to: number, y2: number): string =>
    `<line class="${cssClass}" x1="${screenX(from)}" y1="${screenY(y1)}" x2="${screenX(to)}" y2="${screenY(y2)}"/>`;
  const arrows: string[] = [];
  const labels: string[] = [];
  let lastTime = "";
  for (const { step, y, isLabelled } of placed) {
    if ("message" in step && (arrivals.get(step.message) ?? y) >= top)
      arrows.push(arrowOf(step, y, arrivals.get(step.message)));
    if (y < top || !isLabelled) continue;
    const time = timeText(step.at, unit);
    if (time !== lastTime)
      labels.push(`<text class="time" x="0" y="${screenY(y) + 4}">${time}</text>`);
    lastTime = time;
    labels.push(labelOf(step, y));
  }

  function arrowOf(step: SeenMessage, y: number, arrival: number | undefined): string {
    const { from, to, lost } = step;
    const neverArrives = arrival === undefined;
    // The arrow of a message that never arrives stops a little short of the receiver's line.
    const [target, last] = neverArrives
      ? [to + 0.35 * Math.sign(from - to), y + ROW.labelled / 2]
      : [to, arrival];
    const cssClass = lost !== undefined ? "lost" : neverArrives ? "late" : "arrow";
    return `<g><title>${escape(stepText(trace, step))}</title>${line(cssClass, from, y, target, last)}</g>`;
  }

  function labelOf(step: Step, y: number): string {
    const node = "message" in step ? step.from : "node" in step ? step.node : undefined;
    // Labels point inwards: a node in the right half has its label on the left.
    const isLeft = (node ?? 0) > (nodes - 1) / 2;
    const [cssClass, name, rest = ""] = wordsOf(step);
    const whole = rest === "" ? name : `${name} ${withNodeNames(rest, nodes)}`;
    const shortened =
      whole.length > LABEL_CHARS_MAX ? `${whole.slice(0, LABEL_CHARS_MAX - 1)}…` : whole;
    const place = `x="${screenX(node ?? 0)}" y="${screenY(y) + 4}" dx="${isLeft ? -8 : 8}"${isLeft ? ' text-anchor="end"' : ""}`;
    // An event of the whole cluster gets a rule across all nodes instead of a dot.
    const dot =
      node === undefined
        ? line("bad", -0.1, y - 9, nodes - 0.9, y - 9)
        : `<circle class="${cssClass}" cx="${screenX(node)}" cy="${screenY(y)}" r="${"message" in step ? 2 : 4}"/>`;
    const title = "label" in step ? step.sentence : stepText(trace, step);
    return `<g><title>${escape(title)}</title>${dot}<text class="${cssClass}" ${place}>${escape(shortened.slice(0, name.length))}<tspan>${escape(shortened.slice(name.length))}</tspan></text></g>`;
  }

  const nodeIds = Array.from({ length: nodes }, (_, node) => node);
  const labelStride = Math.ceil(nodes / 12);
  const names = nodeIds
    .filter((node) => node % labelStride === 0)
    .map((node) => `<text x="${screenX(node)}" y="14" text-anchor="middle">${node}</text>`);
  const lanes = nodeIds.map((node) => line("lane", node, top - ROW.labelled, node, end));
  const faults = faultSpans(placed, nodes, end)
    .filter(({ until }) => until > top)
    .map(({ cssClass, node, from, until }) =>
      line(cssClass, node, Math.max(from, top - ROW.labelled), node, until),
    );
  return `<div class="sequence" tabindex="0" role="group" aria-label="The last messages and changes"><div>
<svg class="names" width="100%" height="20" aria-hidden="true"><text class="time" x="0" y="14">node</text>${names.join("")}</svg>
<svg width="100%" height="${screenY(end)}">${[...lanes, ...faults, ...arrows, ...labels].join("")}</svg>
</div></div>`;
}

/** Arrowhead definitions, shared by all diagrams on a page. */
export const SEQUENCE_MARKERS = `<svg class="markers" width="0" height="0" aria-hidden="true"><defs>
<marker id="arrives" markerWidth="8" markerHeight="8" refX="8" refY="4" orient="auto" markerUnits="userSpaceOnUse"><path d="M0 1L8 4L0 7z"/></marker>
<marker id="is-lost" markerWidth="10" markerHeight="10" refX="5" refY="5" markerUnits="userSpaceOnUse"><path d="M1.5 1.5l7 7m0-7l-7 7"/></marker>
</defs></svg>`;

/**
 * The events to draw, in order of time. They end at the first death of a node, which is an event with a `cause`.
 *
 * A cluster-wide invariant is checked only after the simulation has advanced, so messages may lie between a violation
 * and the last change. They played no part in it, and are left out unless they would fill half of the diagram.
 */
function eventsOf({ steps, heading }: Trace, marks: readonly FaultMark[]): Step[] {
  const all = [
    ...marks.filter(({ at }) => at <= heading.until),
    ...steps.filter((step) => !("log" in step)),
  ].sort((one, other) => one.at - other.at);
  const death = all.findIndex((step) => "cause" in step);
  if (death >= 0) return all.slice(0, death + 1);
  const last = all.at(-1);
  const lastChange = all.findLastIndex((step) => !("message" in step || "broken" in step));
  // There is nothing to leave out unless the trace ends with a violation that follows some change.
  if (last === undefined || !("broken" in last) || lastChange < 0) return all;
  const isClusterWide = last.node === undefined;
  const halfOfVisibleRows = HEIGHT_MAX / ROW.labelled / 2;
  const dropsLastMessages = isClusterWide && all.length - lastChange < halfOfVisibleRows;
  return dropsLastMessages ? [...all.slice(0, lastChange + 1), last] : all;
}

/** Gives each step and each arrival a y position. An arrival shares the row of the first step that it causes. */
function layoutOf(steps: readonly Step[]): Layout {
  const placed: Placed[] = [];
  const arrivals = new Map<number, number>();
  let inFlight: SeenMessage[] = [];
  let y = 0;
  for (const step of steps) {
    // The ID of the message whose arrival triggered this step, if there is one.
    const cause = "after" in step ? step.after : undefined;
    // 1. Find the messages that arrive before the step. Of those that arrive at the same instant, only the cause does.
    // For a step without a cause all of them do, because `cause ?? message` then matches every message.
    const hasArrived = ({ arrives, message }: SeenMessage): boolean =>
      arrives! < step.at || (arrives === step.at && (cause ?? message) === message);
    const arrived = inFlight.filter(hasArrived).sort((a, b) => a.arrives! - b.arrives!);
    if (arrived.length > 0) inFlight = inFlight.filter((each) => !hasArrived(each));
    // 2. Move y down by a narrow row for each arrival, except for the cause, which is placed below.
    for (const { message } of arrived)
      if (message !== cause) arrivals.set(message, (y += ROW.bare));
    // 3. Give the step a row, unless it continues a broadcast. The arrow of its cause ends in that row.
    const isLabelled = arrived.length > 0 || !isSameSend(placed.at(-1)?.step, step);
    if (isLabelled) y += ROW.labelled;
    if (cause !== undefined && !arrivals.has(cause)) arrivals.set(cause, y);
    placed.push({ step, y, isLabelled });
    if ("message" in step && step.arrives !== undefined) inFlight.push(step);
  }
  return { placed, arrivals, end: y + ROW.labelled / 2 };
}

function isSameSend(last: Step | undefined, step: Step): boolean {
  if (last === undefined || !("message" in last) || !("message" in step)) return false;
  const sendKey = ({ at, from, kind, json, text, hex }: SeenMessage): string =>
    JSON.stringify([at, from, kind, json, text, hex]);
  return sendKey(last) === sendKey(step);
}

/** @returns the event's CSS class, label and optional detail */
function wordsOf(step: Step): [cssClass: string, name: string, rest?: string] {
  if ("label" in step) return ["bad", step.label];
  if ("message" in step) return ["sent", step.kind, briefContent(step)];
  if ("knows" in step) return ["change", knownText(step.knows)];
  if ("apart" in step)
    return [
      "bad",
      step.apart.length === 0 ? "the partition heals" : `cut off: ${step.apart.join(", ")}`,
    ];
  if ("is" in step)
    return [step.is === "up" ? "change" : "bad", step.cause === undefined ? step.is : "dies"];
  return ["bad", "the invariant is violated"];
}

/** The rows in which a node is down, paused or cut off. */
function faultSpans(placed: readonly Placed[], nodes: number, end: number) {
  const spans: { cssClass: string; node: number; from: number; until: number }[] = [];
  const open = new Map<string, (typeof spans)[number]>();
  // Opens a span when a node's condition begins, and closes it when the condition ends.
  const setCondition = (cssClass: string, node: number, isOn: boolean, y: number): void => {
    const key = `${cssClass} ${node}`;
    const span = open.get(key);
    if (isOn && span === undefined) open.set(key, { cssClass, node, from: y, until: end });
    if (isOn || span === undefined) return;
    spans.push({ ...span, until: y });
    open.delete(key);
  };
  for (const { step, y } of placed) {
    if ("is" in step) setCondition("off", step.node, step.is !== "up", y);
    if ("apart" in step)
      for (let node = 0; node < nodes; node++)
        setCondition("cut", node, step.apart.includes(node), y);
    if ("unlinked" in step)
      for (let node = 0; node < nodes; node++)
        setCondition("cut partial", node, step.unlinked.includes(node), y);
  }
  return [...spans, ...open.values()];
}
