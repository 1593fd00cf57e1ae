/**
 * Renders the end of a trace as an SVG sequence diagram. Time runs down, with one row per event rather than to
 * scale, so that the order of near-simultaneous messages is clear. Each node has a vertical line, its "lane".
 * The diagram needs no script, and fits any width.
 */
import type { SeenEvent, SeenMessage } from "../records/record.js";
import { withNodeNames } from "../../../shared/node-names.js";
import { escape } from "../../../report/escape.js";
import type { Trace } from "./trace.js";
import { briefContent, knownText, stepText, timeText } from "./words.js";

/** Row heights in pixels: with a label, and for an unlabelled message arrival. */
const ROW = { labelled: 19, bare: 7 } as const;
/** In pixels. Earlier events are cut off, and can be seen on the microscope page. */
const HEIGHT_MAX = 1500;
/** The x positions of the first and last lane, in per cent of the width. Timestamps go to their left. */
const LANES = { first: 21, last: 96 } as const;
const LABEL_CHARS_MAX = 44;
/** At most this many lanes have their node's number above them. */
const NODE_NUMBERS_MAX = 12;

/** The start or the end of a fault that a recording has no event for. */
export interface FaultMark {
  readonly at: number;
  readonly label: string;
  readonly sentence: string;
  /** The nodes between which a link is cut from now on, if the fault changes that. */
  readonly unlinked?: readonly number[];
}

/**
 * The event that a row shows. Each kind is recognised by a field: `message` (a send, with the message's ID), `knows`
 * (a state change), `is` (a node goes down, pauses or returns), `apart` (the nodes on one side of a partition),
 * `broken` (a violated invariant) or `label` (a fault mark).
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

export function sequenceMarkup(trace: Trace, marks: readonly FaultMark[]): string {
  return new Diagram(trace, layoutOf(stepsOf(trace, marks))).markup();
}

/** Turns a layout into SVG. Its methods take positions as a node number and a y of the layout. */
class Diagram {
  readonly #trace: Trace;
  readonly #layout: Layout;
  readonly #nodeIds: readonly number[];
  /** The y position of the first row that fits within HEIGHT_MAX. Everything above it is cut off. */
  readonly #top: number;

  constructor(trace: Trace, layout: Layout) {
    this.#trace = trace;
    this.#layout = layout;
    this.#nodeIds = Array.from({ length: trace.heading.nodes }, (_, node) => node);
    this.#top = layout.placed.find(({ y }) => y > layout.end - HEIGHT_MAX)?.y ?? 0;
  }

  markup(): string {
    const shapes = [...this.#lanes(), ...this.#arrows(), ...this.#labels()];
    return `<div class="sequence" tabindex="0" role="group" aria-label="The last messages and changes"><div>
<svg class="names" width="100%" height="20" aria-hidden="true"><text class="time" x="0" y="14">node</text>${this.#nodeNumbers().join("")}</svg>
<svg width="100%" height="${this.#screenY(this.#layout.end)}">${shapes.join("")}</svg>
</div></div>`;
  }

  #nodeNumbers(): string[] {
    const stride = Math.ceil(this.#nodeIds.length / NODE_NUMBERS_MAX);
    return this.#nodeIds
      .filter((node) => node % stride === 0)
      .map((node) => `<text x="${this.#screenX(node)}" y="14" text-anchor="middle">${node}</text>`);
  }

  /** The lanes, and on top of them the stretches that a fault affects. */
  #lanes(): string[] {
    const { placed, end } = this.#layout;
    const laneTop = this.#top - ROW.labelled;
    const lanes = this.#nodeIds.map((node) => this.#line("lane", node, laneTop, node, end));
    const faults = faultSpans(placed, this.#nodeIds.length, end)
      .filter(({ until }) => until > this.#top)
      .map(({ cssClass, node, from, until }) =>
        this.#line(cssClass, node, Math.max(from, laneTop), node, until),
      );
    return [...lanes, ...faults];
  }

  /** An arrow for each message that reaches into the visible rows. */
  #arrows(): string[] {
    const arrows: string[] = [];
    for (const { step, y } of this.#layout.placed) {
      if (!("message" in step)) continue;
      const arrivalY = this.#layout.arrivals.get(step.message);
      if ((arrivalY ?? y) < this.#top) continue;
      const arrow = this.#arrow(step, y, arrivalY);
      arrows.push(`<g><title>${escape(stepText(this.#trace, step))}</title>${arrow}</g>`);
    }
    return arrows;
  }

  #arrow({ from, to, lost }: SeenMessage, sendY: number, arrivalY: number | undefined): string {
    const isLost = lost !== undefined;
    if (arrivalY !== undefined)
      return this.#line(isLost ? "lost" : "arrow", from, sendY, to, arrivalY);
    // Without an arrival, the message was lost in transit or is still under way ("late") when the diagram ends.
    const shortOfReceiver = to + 0.35 * Math.sign(from - to);
    const halfRowLower = sendY + ROW.labelled / 2;
    return this.#line(isLost ? "lost" : "late", from, sendY, shortOfReceiver, halfRowLower);
  }

  /** The label of each visible row, and its time if that differs from the row above. */
  #labels(): string[] {
    const labels: string[] = [];
    let previousTime: string | undefined;
    for (const { step, y, isLabelled } of this.#layout.placed) {
      if (y < this.#top || !isLabelled) continue;
      const time = timeText(step.at, this.#trace.heading.unit);
      if (time !== previousTime)
        labels.push(`<text class="time" x="0" y="${this.#screenY(y) + 4}">${time}</text>`);
      previousTime = time;
      const title = "label" in step ? step.sentence : stepText(this.#trace, step);
      labels.push(
        `<g><title>${escape(title)}</title>${this.#symbol(step, y)}${this.#labelText(step, y)}</g>`,
      );
    }
    return labels;
  }

  /** A dot on the lane of the step's node. A step of the whole cluster gets a rule above its label instead. */
  #symbol(step: Step, y: number): string {
    const node = nodeOf(step);
    if (node === undefined) {
      // The rule extends a tenth of the lanes' spacing beyond the first and the last lane.
      const ruleY = y - 9;
      return this.#line("bad", -0.1, ruleY, this.#nodeIds.length - 0.9, ruleY);
    }
    const { cssClass } = labelOf(step);
    return `<circle class="${cssClass}" cx="${this.#screenX(node)}" cy="${this.#screenY(y)}" r="${"message" in step ? 2 : 4}"/>`;
  }

  /** The label's name, followed by its detail in a `tspan`. Together they are cut to LABEL_CHARS_MAX. */
  #labelText(step: Step, y: number): string {
    const { nodes } = this.#trace.heading;
    const { cssClass, name, detail = "" } = labelOf(step);
    const whole = detail === "" ? name : `${name} ${withNodeNames(detail, nodes)}`;
    const shortened =
      whole.length > LABEL_CHARS_MAX ? `${whole.slice(0, LABEL_CHARS_MAX - 1)}…` : whole;
    const node = nodeOf(step) ?? 0;
    // Labels point inwards: a node in the right half has its label on the left.
    const isLeft = node > (nodes - 1) / 2;
    const side = isLeft ? 'dx="-8" text-anchor="end"' : 'dx="8"';
    const place = `x="${this.#screenX(node)}" y="${this.#screenY(y) + 4}" ${side}`;
    return `<text class="${cssClass}" ${place}>${escape(shortened.slice(0, name.length))}<tspan>${escape(shortened.slice(name.length))}</tspan></text>`;
  }

  #line(cssClass: string, node1: number, y1: number, node2: number, y2: number): string {
    return `<line class="${cssClass}" x1="${this.#screenX(node1)}" y1="${this.#screenY(y1)}" x2="${this.#screenX(node2)}" y2="${this.#screenY(y2)}"/>`;
  }

  /** A fractional `node` lies between two lanes. */
  #screenX(node: number): string {
    const gaps = Math.max(1, this.#nodeIds.length - 1);
    return `${(LANES.first + ((LANES.last - LANES.first) * node) / gaps).toFixed(2)}%`;
  }

  #screenY(y: number): number {
    return y - this.#top + ROW.labelled / 2;
  }
}

/** Arrowhead definitions, shared by all diagrams on a page. */
export const SEQUENCE_MARKERS = `<svg class="markers" width="0" height="0" aria-hidden="true"><defs>
<marker id="arrives" markerWidth="8" markerHeight="8" refX="8" refY="4" orient="auto" markerUnits="userSpaceOnUse"><path d="M0 1L8 4L0 7z"/></marker>
<marker id="is-lost" markerWidth="10" markerHeight="10" refX="5" refY="5" markerUnits="userSpaceOnUse"><path d="M1.5 1.5l7 7m0-7l-7 7"/></marker>
</defs></svg>`;

/**
 * The steps to draw, in order of time. They end at the first death of a node, which is a step with a `cause` of death.
 *
 * A cluster-wide invariant is checked only after the simulation has advanced, so messages may lie between a violation
 * and the last change. They played no part in it, and are left out unless they would fill half of the diagram.
 */
function stepsOf({ steps, heading }: Trace, marks: readonly FaultMark[]): Step[] {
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

/** Gives each step and each arrival a y position. An arrival shares the row of the first step that it triggers. */
function layoutOf(steps: readonly Step[]): Layout {
  const placed: Placed[] = [];
  const arrivals = new Map<number, number>();
  let inFlight: SeenMessage[] = [];
  let y = 0;
  for (const step of steps) {
    // The ID of the message whose arrival triggered this step, if there is one.
    const trigger = "after" in step ? step.after : undefined;
    // 1. Find the messages that have arrived since the previous step.
    const hasArrived = (message: SeenMessage): boolean => arrivesBefore(message, step.at, trigger);
    const arrived = inFlight.filter(hasArrived).sort((a, b) => a.arrives! - b.arrives!);
    if (arrived.length > 0) inFlight = inFlight.filter((each) => !hasArrived(each));
    // 2. Give each of them a narrow row, except for the trigger.
    for (const { message } of arrived) {
      if (message === trigger) continue;
      y += ROW.bare;
      arrivals.set(message, y);
    }
    // 3. Give the step a row, unless it continues a broadcast. The arrow of its trigger ends in that row.
    const isLabelled = arrived.length > 0 || !isSameSend(placed.at(-1)?.step, step);
    if (isLabelled) y += ROW.labelled;
    if (trigger !== undefined && !arrivals.has(trigger)) arrivals.set(trigger, y);
    placed.push({ step, y, isLabelled });
    if ("message" in step && step.arrives !== undefined) inFlight.push(step);
  }
  return { placed, arrivals, end: y + ROW.labelled / 2 };
}

/** Whether a message arrives before a step at `stepTime`. In a tie it does, unless another one is the trigger. */
function arrivesBefore(
  { arrives, message }: SeenMessage,
  stepTime: number,
  trigger: number | undefined,
): boolean {
  if (arrives === stepTime) return trigger === undefined || trigger === message;
  return arrives! < stepTime;
}

/** Whether both steps belong to one broadcast: the same node sends the same content at the same time. */
function isSameSend(last: Step | undefined, step: Step): boolean {
  if (last === undefined || !("message" in last) || !("message" in step)) return false;
  const sendKey = ({ at, from, kind, json, text, hex }: SeenMessage): string =>
    JSON.stringify([at, from, kind, json, text, hex]);
  return sendKey(last) === sendKey(step);
}

/** The node on whose lane a step is drawn. Undefined for a step of the whole cluster. */
function nodeOf(step: Step): number | undefined {
  if ("message" in step) return step.from;
  return "node" in step ? step.node : undefined;
}

function labelOf(step: Step): { cssClass: string; name: string; detail?: string } {
  if ("label" in step) return { cssClass: "bad", name: step.label };
  if ("message" in step) return { cssClass: "sent", name: step.kind, detail: briefContent(step) };
  if ("knows" in step) return { cssClass: "change", name: knownText(step.knows) };
  if ("apart" in step) {
    const name =
      step.apart.length === 0 ? "the partition heals" : `cut off: ${step.apart.join(", ")}`;
    return { cssClass: "bad", name };
  }
  if ("is" in step) {
    const name = step.cause === undefined ? step.is : "dies";
    return { cssClass: step.is === "up" ? "change" : "bad", name };
  }
  return { cssClass: "bad", name: "the property is violated" };
}

/** A stretch of a node's lane, between two y positions. */
interface FaultSpan {
  readonly cssClass: string;
  readonly node: number;
  readonly from: number;
  readonly until: number;
}

/** The stretches in which a node is down or paused ("off"), partitioned ("cut") or has a cut link ("cut partial"). */
function faultSpans(placed: readonly Placed[], nodes: number, end: number): FaultSpan[] {
  const spans: FaultSpan[] = [];
  const open = new Map<string, FaultSpan>();
  // Opens a span when a node's condition begins, and closes it when the condition ends.
  const setCondition = (cssClass: string, node: number, isOn: boolean, y: number): void => {
    const key = `${cssClass} ${node}`;
    const span = open.get(key);
    if (isOn && span === undefined) {
      open.set(key, { cssClass, node, from: y, until: end });
    } else if (!isOn && span !== undefined) {
      spans.push({ ...span, until: y });
      open.delete(key);
    }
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
