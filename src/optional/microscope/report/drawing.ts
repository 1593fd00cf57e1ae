/**
 * Draws a part of a trace: a lane for each node, an arrow for each message, a dot where a node learns something. Time
 * runs to the right, or down where there is no room. It draws on a canvas, and for a page without scripts into SVG.
 *
 * A "step" is any event of the trace. A `Line` is the arrow of one message. It runs from node `seen.from` at time
 * `seen.at` to node `target` at time `end`, where `seen` is the recorded message. Small unnamed numbers are in pixels.
 */
import { countBefore } from "../../../shared/bisect.js";
import type { SeenEvent } from "../records/record.js";
import { roundLog } from "../../../report/chart-axes.js";
import { isNode, rangesOf, toneOfNews, TONES, type Line, type Tone, type Trace } from "./trace.js";
import { shortTime } from "./words.js";

/** The part of a canvas context that is used here. */
export type Pen = Pick<
  CanvasRenderingContext2D,
  | "arc"
  | "beginPath"
  | "closePath"
  | "fill"
  | "fillRect"
  | "fillText"
  | "globalAlpha"
  | "lineTo"
  | "lineWidth"
  | "moveTo"
  | "setLineDash"
  | "stroke"
> & { fillStyle: unknown; strokeStyle: unknown; font: string; textAlign: string };

/** The page's colours. A `Tone` ("plain", "good", "doubt" or "bad") rates a node's state, or the news in a message. */
export interface Colours extends Readonly<Record<Tone, string>> {
  readonly ink: string;
  readonly muted: string;
  readonly rule: string;
  readonly paper: string;
  readonly panel: string;
  /** The colour of the current step. */
  readonly now: string;
  readonly font: string;
}

export interface Viewport {
  /** Whether time runs from top to bottom. */
  readonly isTall: boolean;
  /** The picture's size in pixels. */
  readonly width: number;
  readonly height: number;
  /** The scroll offset along time, and the length of a unit of time, in pixels. */
  readonly offset: number;
  readonly scale: number;
}

export interface Shown {
  /** For each kind of message, by its index in `Trace.kinds`: whether messages of that kind are drawn. */
  readonly kinds: readonly boolean[];
  /** Only messages from or to this node. */
  readonly node?: number;
  /** The index of the current step. */
  readonly step?: number;
  /** The IDs of the messages that caused the current step. */
  readonly causes?: ReadonlySet<number>;
}

/** Padding in pixels before the start of time, in the wide and the tall layout, and after its end. */
export const START = { wide: 40, tall: 32 } as const;
export const END = 16;
/** With this many visible messages or more, arrowheads and crosses would cover the lines. */
const DETAILED = 600;
/**
 * With more visible messages than this, labels are omitted: the few that fit would look like a deliberate selection.
 */
const LABELLED = 150;
/** The size of a label in pixels: its height, and the width of a letter. */
const LABEL = { height: 12, letter: 7 } as const;

/** An end angle above 2π, so that an arc closes despite rounding. */
const FULL_CIRCLE = 7;

type Point = readonly [x: number, y: number];

/** The centre and the width of a label, in pixels. */
interface LabelBox {
  readonly x: number;
  readonly y: number;
  readonly width: number;
}

interface ArrowLook {
  readonly width: number;
  readonly opacity: number;
  /** The size of the arrowhead. */
  readonly head?: number;
}

export class Drawing {
  readonly #pen: Pen;
  readonly #trace: Trace;
  readonly #viewport: Viewport;
  readonly #colours: Colours;
  /** The range of time that is visible. */
  readonly #from: number;
  readonly #until: number;
  /** Whether few enough messages are visible to draw arrowheads, crosses and numbered dots. */
  #isDetailed = true;

  constructor(pen: Pen, trace: Trace, viewport: Viewport, colours: Colours) {
    this.#pen = pen;
    this.#trace = trace;
    this.#viewport = viewport;
    this.#colours = colours;
    const { isTall, offset, scale, width, height } = viewport;
    const start = isTall ? START.tall : START.wide;
    this.#from = Math.max(0, (offset - start) / scale);
    this.#until = Math.min(trace.heading.until, (offset + (isTall ? height : width)) / scale);
  }

  /** @returns the number of visible messages */
  draw(shown: Shown): number {
    const lines = this.#visibleLines(shown);
    this.#isDetailed = lines.length < DETAILED;
    this.#drawTimeAxis();
    this.#drawPartitions();
    this.#drawLanes();
    this.#drawMessages(lines);
    this.#drawChanges();
    this.#drawLabels(lines);
    this.#drawFailures();
    this.#drawCurrentStep(shown);
    this.#drawNodeNumbers();
    return lines.length;
  }

  #visibleLines({ kinds, node }: Shown): Line[] {
    const { lines, slowest } = this.#trace;
    // Lines are sorted by send time. One sent up to `slowest` (the longest delay) earlier may still be under way.
    const sendTime = ({ seen }: Line): number => seen.at;
    const startIndex = firstFrom(lines, this.#from - slowest, sendTime);
    const endIndex = firstFrom(lines, this.#until, sendTime, /* isAfter */ true);
    return lines.slice(startIndex, endIndex).filter(({ seen, kind, end: endTime }) => {
      if (kinds[kind] !== true || endTime < this.#from) return false;
      return node === undefined || seen.from === node || seen.to === node;
    });
  }

  // --- Positions

  /** The pixel position of a time on the time axis. */
  #along(time: number): number {
    const { isTall, scale, offset } = this.#viewport;
    return (isTall ? START.tall : START.wide) + time * scale - offset;
  }
  /** The pixel position of a node's lane on the other axis. A fractional `node` lies between two lanes. */
  #across(node: number): number {
    const { isTall, width, height } = this.#viewport;
    const firstLane = isTall ? 56 : 38;
    const lastLane = isTall ? width - 18 : height - 16;
    const { nodes } = this.#trace.heading;
    if (nodes === 1) return (firstLane + lastLane) / 2;
    return firstLane + ((lastLane - firstLane) * node) / (nodes - 1);
  }
  #pointAt(time: number, node: number): Point {
    return this.#viewport.isTall
      ? [this.#across(node), this.#along(time)]
      : [this.#along(time), this.#across(node)];
  }
  /** Pixels between two neighbouring lanes. */
  get #gap(): number {
    // The window may have no size while the page is laid out.
    return Math.max(1, this.#across(1) - this.#across(0));
  }

  // --- Parts

  /** Sets the pen's colour, line width and opacity, and starts a new path. */
  #begin(colour: string, width: number, opacity = 1): void {
    const pen = this.#pen;
    pen.strokeStyle = colour;
    pen.fillStyle = colour;
    pen.lineWidth = width;
    pen.globalAlpha = opacity;
    pen.beginPath();
  }
  #line(from: Point, to: Point): void {
    this.#pen.moveTo(...from);
    this.#pen.lineTo(...to);
  }

  #drawTimeAxis(): void {
    const { isTall, scale, width } = this.#viewport;
    const { unit, nodes } = this.#trace.heading;
    const minTickPixels = isTall ? 40 : 68;
    const minInterval = unit === "rounds" ? 1 : 0.001;
    // The time between two ticks, rounded up to a round number.
    const interval = roundLog(Math.max(minTickPixels / scale, minInterval), "up");
    const pen = this.#pen;
    pen.font = `12px ${this.#colours.font}`;
    pen.textAlign = "left";
    for (let tick = Math.ceil(this.#from / interval); tick * interval <= this.#until; tick++) {
      const time = tick * interval;
      this.#begin(this.#colours.rule, 1);
      // The grid line extends 0.4 of a gap beyond the first and the last node.
      this.#line(this.#pointAt(time, -0.4), this.#pointAt(time, nodes - 0.6));
      pen.stroke();
      pen.fillStyle = this.#colours.muted;
      // A tick is a round number, so more digits show only where neighbouring ticks differ in them.
      const text = unit === "rounds" ? String(time) : shortTime(time, unit, 12);
      const place = this.#along(time);
      if (isTall) pen.fillText(text, 4, place + 4);
      else if (place < width - 40) pen.fillText(text, place + 3, 14);
    }
  }

  /** Shades the nodes on one side of each partition. */
  #drawPartitions(): void {
    const { marks, heading } = this.#trace;
    // A partition event lists the nodes that are `apart` from the rest. It holds until the next such event.
    const partitions = marks.filter((mark) => "apart" in mark);
    for (const [index, { at, apart }] of partitions.entries()) {
      const until = partitions[index + 1]?.at ?? heading.until;
      // One rectangle covers each range of consecutive nodes, and almost half a gap on either side.
      for (const [first, last] of rangesOf(apart)) {
        const [x, y] = this.#pointAt(at, first - 0.45);
        const [right, bottom] = this.#pointAt(until, last + 0.45);
        this.#begin(this.#colours.doubt, 1, 0.13);
        this.#pen.fillRect(x, y, right - x, bottom - y);
      }
    }
  }

  /** Draws each node's lane, coloured by its state, dashed while the node is paused and missing while it is down. */
  #drawLanes(): void {
    for (const { node, from, until, tone, fate } of this.#trace.spans) {
      if (fate === "down" || until < this.#from || from > this.#until) continue;
      const first = this.#pointAt(Math.max(from, this.#from), node);
      const last = this.#pointAt(Math.min(until, this.#until), node);
      if (tone !== "plain") {
        this.#begin(this.#colours[tone], Math.min(5, this.#gap / 2), 0.3);
        this.#line(first, last);
        this.#pen.stroke();
      }
      this.#pen.setLineDash(fate === "paused" ? [2, 4] : []);
      this.#begin(this.#colours.muted, 1);
      this.#line(first, last);
      this.#pen.stroke();
      this.#pen.setLineDash([]);
    }
  }

  /** Draws the message arrows, batched into one path per colour, and a cross where a message was lost. */
  #drawMessages(lines: readonly Line[]): void {
    const { bad } = this.#colours;
    // `news` is the tone of what the receiver learned from the message, if it learned anything.
    const withoutNews = lines.filter(({ news }) => news === undefined);
    this.#arrows(withoutNews, this.#colours.muted, {
      width: 1,
      opacity: lines.length > DETAILED ? 0.3 : 0.5,
    });
    for (const tone of TONES) {
      this.#arrows(
        lines.filter(({ news }) => news === tone),
        this.#colours[tone === "plain" ? "good" : tone],
        { width: this.#isDetailed ? 1.8 : 1.2, opacity: 1 },
      );
    }
    if (!this.#isDetailed) return;
    this.#begin(bad, 1.6);
    for (const { seen, end, target } of lines) {
      if (seen.lost !== undefined) this.#cross(this.#pointAt(end, target), 3);
    }
    this.#pen.stroke();
  }

  #arrows(lines: readonly Line[], colour: string, { width, opacity, head = 5 }: ArrowLook): void {
    if (lines.length === 0) return;
    this.#begin(colour, width, opacity);
    for (const { seen, end, target } of lines) {
      this.#line(this.#pointAt(seen.at, seen.from), this.#pointAt(end, target));
    }
    this.#pen.stroke();
    if (!this.#isDetailed) return;
    this.#pen.beginPath();
    for (const { seen, end, target } of lines) {
      if (seen.lost === undefined)
        this.#arrowhead(this.#pointAt(seen.at, seen.from), this.#pointAt(end, target), head);
    }
    this.#pen.fill();
  }
  /** Adds a triangle with its tip at the second point. Its sides turn 0.4 radians away from the shaft. */
  #arrowhead([x0, y0]: Point, [x, y]: Point, size: number): void {
    const angle = Math.atan2(y - y0, x - x0);
    const corner = (turn: number): Point => [
      x - 1.4 * size * Math.cos(angle + turn),
      y - 1.4 * size * Math.sin(angle + turn),
    ];
    this.#pen.moveTo(x, y);
    this.#pen.lineTo(...corner(0.4));
    this.#pen.lineTo(...corner(-0.4));
  }
  #cross([x, y]: Point, size: number): void {
    this.#line([x - size, y - size], [x + size, y + size]);
    this.#line([x + size, y - size], [x - size, y + size]);
  }

  /** Draws a dot per state change. If the change concerns a particular node, the dot shows that node's ID. */
  #drawChanges(): void {
    const { changes } = this.#trace;
    const pen = this.#pen;
    // The time that 10 pixels stand for. A dot this far outside the visible range may still reach into it.
    const margin = 10 / this.#viewport.scale;
    const largeRadius = Math.min(7.5, this.#gap / 2);
    for (let i = firstFrom(changes, this.#from - margin, ({ at }) => at); i < changes.length; i++) {
      const step = changes[i]!;
      if (step.at > this.#until + margin) return;
      const tone = toneOfNews(step.knows);
      // `knows` holds the new values by name. A name may be a node's ID, as in { "5": "suspected" }.
      const about = Object.keys(step.knows).find(isNode);
      const isNumbered = about !== undefined && this.#isDetailed && largeRadius > 6;
      const [x, y] = this.#pointAt(step.at, step.node);
      this.#begin(this.#colours[tone], 1);
      pen.arc(x, y, isNumbered ? largeRadius : Math.min(3.5, largeRadius), 0, FULL_CIRCLE);
      pen.fill();
      if (!isNumbered) continue;
      this.#text(about, [x, y + 4], {
        colour: this.#colours.paper,
        size: about.length > 1 ? 9 : 11,
      });
    }
  }
  #text(text: string, [x, y]: Point, look: { colour: string; size: number; align?: string }): void {
    const pen = this.#pen;
    pen.globalAlpha = 1;
    pen.fillStyle = look.colour;
    pen.font = `600 ${look.size}px ${this.#colours.font}`;
    pen.textAlign = look.align ?? "center";
    pen.fillText(text, x, y);
  }

  /** Labels the arrows of real packets (messages with `bytes`) where there is room. Later packets take priority. */
  #drawLabels(lines: readonly Line[]): void {
    if (lines.length > LABELLED) return;
    const drawn: LabelBox[] = [];
    for (const line of lines.toReversed()) {
      const { bytes, kind } = line.seen;
      if (bytes === undefined) continue;
      // The kind "message" says nothing about a packet, so its label is its size.
      const text = kind === "message" ? `${bytes} B` : kind;
      const width = LABEL.letter * text.length;
      const candidates = this.#labelBoxes(line, width);
      const box = candidates.find((each) => drawn.every((other) => areApart(each, other)));
      if (box === undefined) continue;
      drawn.push(box);
      this.#begin(this.#colours.paper, 1, 0.85);
      this.#pen.fillRect(box.x - width / 2, box.y - LABEL.height / 2, width, LABEL.height);
      this.#text(text, [box.x, box.y + 4], { colour: this.#colours.ink, size: 11 });
    }
  }
  /** The possible places of an arrow's label: the middle of each gap that it crosses, starting at the receiver. */
  #labelBoxes({ seen, end, target }: Line, width: number): LabelBox[] {
    const gapsCrossed = Math.max(1, Math.ceil(Math.abs(target - seen.from)));
    return Array.from({ length: gapsCrossed }, (_, gap) => {
      const shareOfArrow = 1 - (gap + 0.5) / gapsCrossed;
      const [x, y] = this.#pointAt(
        seen.at + shareOfArrow * (end - seen.at),
        seen.from + shareOfArrow * (target - seen.from),
      );
      return { x, y, width };
    });
  }

  /** Draws a cross and a word at each crash (`is: "down"`) and each violated invariant (`broken`). */
  #drawFailures(): void {
    const colour = this.#colours.bad;
    for (const step of this.#trace.marks) {
      const isBad = "broken" in step || ("is" in step && step.is === "down");
      if (!isBad || step.at < this.#from || step.at > this.#until) continue;
      // The violation of a cluster-wide invariant has no `node`, and gets a cross on every lane.
      const allNodes = this.#trace.first.keys();
      const nodes = step.node === undefined ? allNodes : [step.node];
      const [x, y] = this.#pointAt(step.at, step.node ?? 0);
      this.#begin(colour, 3);
      for (const node of nodes)
        this.#cross(this.#pointAt(step.at, node), Math.min(6, this.#gap / 2));
      this.#pen.stroke();
      if (this.#gap < 12) continue;
      const isNearRightEdge = x > this.#viewport.width - 90;
      const place: Point = [
        isNearRightEdge ? x - 10 : x + 10,
        y + (this.#viewport.isTall ? 4 : -7),
      ];
      const look = { colour, size: 12, align: isNearRightEdge ? "right" : "left" };
      this.#text("broken" in step ? "violation" : "down", place, look);
    }
  }

  /** Draws the current step and its causes. */
  #drawCurrentStep({ step: index, causes }: Shown): void {
    const { steps, heading } = this.#trace;
    const step = index === undefined ? undefined : steps[index];
    if (step === undefined) return;
    const { now } = this.#colours;
    const causingLines = [...(causes ?? [])].map((message) => this.#lineOf(message));
    this.#arrows(causingLines, now, { width: 2.2, opacity: 0.75 });
    this.#begin(now, 1.5, 0.7);
    this.#line(this.#pointAt(step.at, -0.5), this.#pointAt(step.at, heading.nodes - 0.5));
    this.#pen.stroke();
    this.#highlightStep(step, now);
  }
  /** Message IDs start at 1. */
  #lineOf(messageId: number): Line {
    return this.#trace.lines[messageId - 1]!;
  }
  /** Draws a bold arrow if the step is a message, and a ring if it is an event at one node. */
  #highlightStep(step: SeenEvent, colour: string): void {
    if ("message" in step)
      this.#arrows([this.#lineOf(step.message)], colour, { width: 3.5, opacity: 1, head: 8 });
    if (!("node" in step) || step.node === undefined) return;
    this.#begin(colour, 2.5);
    this.#pen.arc(...this.#pointAt(step.at, step.node), 11, 0, FULL_CIRCLE);
    this.#pen.stroke();
  }

  /** Draws the nodes' numbers, which do not scroll. */
  #drawNodeNumbers(): void {
    const { width, height, isTall } = this.#viewport;
    const { nodes } = this.#trace.heading;
    this.#begin(this.#colours.paper, 1);
    if (isTall) this.#pen.fillRect(0, 0, width, 22);
    else this.#pen.fillRect(0, 22, 26, height);
    // Where the numbers would overlap, only every nth node gets one.
    const pixelsPerNumber = isTall ? 22 : 14;
    const stride = nodes === 1 ? 1 : Math.ceil(pixelsPerNumber / this.#gap);
    for (let node = 0; node < nodes; node += stride) {
      const place: Point = isTall ? [this.#across(node), 16] : [13, this.#across(node) + 5];
      this.#text(String(node), place, { colour: this.#colours.ink, size: 13 });
    }
  }
}

function areApart(one: LabelBox, other: LabelBox): boolean {
  const areSideBySide = Math.abs(one.x - other.x) > (one.width + other.width) / 2;
  return areSideBySide || Math.abs(one.y - other.y) > LABEL.height;
}

/**
 * The index of the first item at or after `time`, in a list that is sorted by time.
 * @param of gives the time of an item
 * @param isAfter skip items exactly at `time`
 */
export function firstFrom<T>(
  list: readonly T[],
  time: number,
  of: (each: T) => number,
  isAfter = false,
): number {
  return countBefore(list, (each) => (isAfter ? of(each) <= time : of(each) < time));
}
