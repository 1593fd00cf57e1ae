/**
 * Paints one frame of a recorded trial (a Film) on a canvas: the map, the messages in flight and the nodes. A "dot" is
 * a drawn node, of which large networks have only a sample. Its position is `xy[2 * dot]`, `xy[2 * dot + 1]`.
 */
import { coastLines, type Line, type Size } from "../../../browser/map.js";
import { BACKGROUND, cssColour, pixel, rampColour, type Rgb } from "../../../browser/raster.js";
import { RAMP_FIRST, RAMP_STEPS, STATE, type Film, type Messages } from "./jobs.js";
import { mapPoint, positionsOf, type Positions } from "./positions.js";

/**
 * Colours indexed by STATE, the code for what a dot shows: `waiting` (nothing yet), `down` (crashed), `paused`, or a
 * protocol state such as alive (`good`), suspected (`doubt`) or dead (`bad`). The picture is dark in both themes.
 */
// prettier-ignore
const STATE_COLOURS: readonly Rgb[] = [
  [62, 71, 90], [255, 107, 92], [63, 195, 155], [255, 204, 77], [255, 128, 112],
  [108, 160, 230], [220, 143, 207], [111, 211, 223], [200, 205, 215], [160, 168, 177],
];
/** The colour of every code. Codes from RAMP_FIRST up show a numeric value, as a position on a colour gradient. */
const COLOURS = Array.from({ length: RAMP_FIRST + RAMP_STEPS }, (_, state) =>
  state < RAMP_FIRST
    ? (STATE_COLOURS[state] ?? BACKGROUND)
    : rampColour((state - RAMP_FIRST) / (RAMP_STEPS - 1)),
);
/** Colour for crashed nodes when there are many. It is dim, so that live nodes stand out. */
const MANY_DOWN_COLOUR: Rgb = [112, 48, 48];
export const TIMER_COLOUR = "#d5dbe3";
/** One colour per kind of message. All further kinds share the last colour. */
const KIND_COLOURS = ["#8ec5ff", "#ffd98a", "#e3a6e0", "#7fe3c4", "#ffab7a", "#c3b5ff", "#d5dbe3"];

/** Up to this many crashed nodes are drawn as large white crosses. */
const FEW_DOWN_MAX = 8;
/** Above this count, dots are drawn as raw pixels, because circles would take longer than a frame. */
const CIRCLES_MAX = 6000;
const MESSAGES_IN_SIGHT_MAX = 1500;
/** How long a node glows after a state change, as a fraction of the film's duration. */
const GLOW_SHARE = 0.035;
/** Minimum displayed flight time of a message, as a fraction of the film's duration. */
const FLIGHT_MIN_SHARE = 0.02;
/** Fade-out time of a message's trail, as a multiple of the minimum flight time. */
const FADE_OUT_FACTOR = 1.5;
/** The fraction of the way to its receiver at which a lost message stops. */
const LOST_AT_SHARE = 0.7;
/** Up to this many messages on screen are fully opaque. More are drawn fainter, so that they do not hide the nodes. */
const OPAQUE_MESSAGES_MAX = 64;
const NOTE_LINE_HEIGHT = 15;
/** Up to this many nodes, every pair is joined by a faint line (a chord of the ring that they form). */
const CHORDS_DOTS_MAX = 12;
/** `addShape` chooses the shape by state. Glows and message tips borrow the shapes of these states. */
const CIRCLE = STATE.good;
const CROSS = STATE.down;

export function colourOf(state: number): string {
  return cssColour(COLOURS[state]!);
}

export function kindColour(kind: number): string {
  return KIND_COLOURS[Math.min(kind, KIND_COLOURS.length - 1)]!;
}

/** The world's coastlines, decoded once for all painters. */
let coast: Promise<Line[]> | undefined;

export class Painter {
  messages: Messages | undefined;
  /** The dot under the pointer or the keyboard's cursor. */
  marked: number | undefined;
  readonly film: Film;
  readonly #canvas: HTMLCanvasElement;
  readonly #ctx: CanvasRenderingContext2D;
  #coast: readonly Line[] = [];
  #layoutCache: { key: string; positions: Positions; background: ImageData } | undefined;
  #time = 0;

  constructor(canvas: HTMLCanvasElement, film: Film) {
    this.film = film;
    this.#canvas = canvas;
    this.#ctx = canvas.getContext("2d")!;
    if (film.layout.kind !== "map") return;
    void (coast ??= coastLines()).then((lines) => {
      this.#coast = lines;
      if (this.#layoutCache !== undefined) this.paint(this.#time);
    });
  }

  get #duration(): number {
    return this.film.until - this.film.from;
  }

  /**
   * A good moment for a still image: when the last kind of message to appear is first in flight or, if no messages
   * were recorded, when enough nodes have reached their final state: 80 % in a layout of zones, else 20 %. A map
   * without messages is shown at its end.
   */
  get liveliest(): number {
    const { states, times, layout, until } = this.film;
    const { sent = [], kinds = [] } = this.messages ?? {};
    const firstOfLastKind = sent.find(({ kind }) => kind === kinds.length - 1);
    if (firstOfLastKind !== undefined) {
      // A little more than halfway through the shortest flight that is displayed.
      const timeToMidFlight = 0.6 * FLIGHT_MIN_SHARE * this.#duration;
      return firstOfLastKind.at + timeToMidFlight;
    }
    if (layout.kind === "map") return until;
    const finalStates = states.at(-1)!;
    const finalShareNeeded = layout.kind === "zones" ? 0.8 : 0.2;
    const hasEnoughFinal = (frame: Uint8Array): boolean =>
      frame.filter((state, dot) => state === finalStates[dot]).length >
      finalShareNeeded * frame.length;
    const lastEarlyFrame = states.findLastIndex((frame) => !hasEnoughFinal(frame));
    return times[lastEarlyFrame + 1]!;
  }

  statesAt(time: number): Uint8Array {
    return this.film.states[this.#frameAt(time)]!;
  }

  #frameAt(time: number): number {
    const frame = this.film.times.findLastIndex((each) => each <= time);
    return Math.max(0, frame);
  }

  /** The dot nearest to (x, y), if it is within touch distance. */
  dotAt(x: number, y: number): number | undefined {
    const { xy, radius } = this.#layOut().positions;
    let found = undefined as number | undefined;
    let nearestSquare = (radius + 16) ** 2;
    for (let dot = 0; 2 * dot < xy.length; dot++) {
      const square = (xy[2 * dot]! - x) ** 2 + (xy[2 * dot + 1]! - y) ** 2;
      if (square < nearestSquare) [found, nearestSquare] = [dot, square];
    }
    return found;
  }

  paint(time: number): void {
    this.#time = time;
    if (this.#canvas.clientWidth === 0) return;
    const { positions, background } = this.#layOut();
    const { xy, radius, labels } = positions;
    const ctx = this.#ctx;
    const states = this.statesAt(time);
    const isMany = states.length > CIRCLES_MAX;
    ctx.putImageData(isMany ? this.#withPixels(background, positions, states) : background, 0, 0);
    ctx.textAlign = "center";
    ctx.textBaseline = "middle";
    const isOver = time >= this.film.until;
    if (!isOver) this.#paintMessages(time, positions);
    // A dot glows if its state differs from this slightly earlier one.
    const before = isOver ? states : this.statesAt(time - GLOW_SHARE * this.#duration);
    // Among pixels, a few crashed nodes still get their crosses.
    const shaped = [...states.keys()].filter((dot) => !isMany || states[dot] === STATE.down);
    if (!isMany || shaped.length <= FEW_DOWN_MAX)
      this.#paintShapes(positions, shaped, states, before);
    ctx.font = "12px system-ui, sans-serif";
    ctx.fillStyle = "#a0a8b1";
    for (const { text, x, y } of labels) ctx.fillText(text, x, y);
    this.#paintNotes(time, positions);
    this.#paintTimers(time, positions, states);
    if (this.marked === undefined) return;
    ctx.beginPath();
    ctx.arc(xy[2 * this.marked]!, xy[2 * this.marked + 1]!, radius + 4, 0, 2 * Math.PI);
    ctx.strokeStyle = "#fff";
    ctx.lineWidth = 2;
    ctx.stroke();
  }

  /** Draws each node's timer as a shrinking arc. A full circle stands for the longest timer in the recording. */
  #paintTimers(time: number, { xy, radius }: Positions, states: Uint8Array): void {
    const { timers = [], times } = this.film;
    const ctx = this.#ctx;
    // `timers[frame][dot]` is the time at which the dot's timer ends, or Infinity if none is set.
    const timesLeft = timers.flatMap((ends, frame) => ends.map((end) => end - times[frame]!));
    const longest = Math.max(0, ...timesLeft.filter(Number.isFinite));
    ctx.strokeStyle = TIMER_COLOUR;
    ctx.lineWidth = 3;
    ctx.lineCap = "butt";
    for (const [dot, end] of (timers[this.#frameAt(time)] ?? []).entries()) {
      if (states[dot] === STATE.down || end === Infinity || end <= time) continue;
      const top = -Math.PI / 2;
      const turn = 2 * Math.PI * Math.min(1, (end - time) / longest);
      ctx.beginPath();
      ctx.arc(xy[2 * dot]!, xy[2 * dot + 1]!, radius + 5, top, top + turn);
      ctx.stroke();
    }
  }

  /** Draws each node's note, such as "term 2". Only the plain layout shows notes: outside its ring of nodes. */
  #paintNotes(time: number, { xy, radius }: Positions): void {
    const ctx = this.#ctx;
    if (this.film.layout.kind !== "plain") return;
    const width = this.#canvas.clientWidth;
    for (const [dot, note] of (this.film.notes?.[this.#frameAt(time)] ?? []).entries()) {
      const x = xy[2 * dot]!;
      const y = xy[2 * dot + 1]!;
      const lines = note.split("\n");
      const widthNeeded =
        radius + 14 + Math.max(...lines.map((line) => ctx.measureText(line).width));
      const isInRightHalf = x >= width / 2 - 1;
      const fitsOnRight = x + widthNeeded < width;
      const overflowsOnLeft = x - widthNeeded < 0;
      // A note moves to the inside of the ring if it does not fit outside, as on a narrow screen.
      const goesOnRight = isInRightHalf ? fitsOnRight : overflowsOnLeft;
      ctx.textAlign = goesOnRight ? "left" : "right";
      const textX = x + (goesOnRight ? 1 : -1) * (radius + 12);
      const middleRow = (lines.length - 1) / 2;
      for (const [row, line] of lines.entries()) {
        ctx.fillText(line, textX, y + NOTE_LINE_HEIGHT * (row - middleRow));
      }
    }
  }

  /** The positions and the background image. If the canvas size has changed, resizes its bitmap and rebuilds both. */
  #layOut(): { positions: Positions; background: ImageData } {
    const { clientWidth: width, clientHeight: height } = this.#canvas;
    const scale = Math.min(2, devicePixelRatio);
    const key = [width, height, scale, this.#coast.length].join();
    if (this.#layoutCache?.key === key) return this.#layoutCache;
    this.#canvas.width = Math.round(width * scale);
    this.#canvas.height = Math.round(height * scale);
    this.#ctx.scale(scale, scale);
    const positions = positionsOf(this.film, { width, height });
    const background = this.#drawBackground(positions, { width, height }, scale);
    this.#layoutCache = { key, background, positions };
    return this.#layoutCache;
  }

  /** Draws what is the same in every frame: the land of a map, or the chords of a small ring. */
  #drawBackground(positions: Positions, size: Size, scale: number): ImageData {
    const offscreen = new OffscreenCanvas(this.#canvas.width, this.#canvas.height).getContext(
      "2d",
    )!;
    offscreen.scale(scale, scale);
    for (const ring of this.#coast) {
      for (const [index, [lat, lon]] of ring.entries()) {
        offscreen[index === 0 ? "moveTo" : "lineTo"](...mapPoint(lat, lon, size));
      }
    }
    offscreen.fillStyle = "#202736";
    // Lakes are rings inside land rings, and the even-odd rule leaves them unfilled.
    offscreen.fill("evenodd");
    offscreen.strokeStyle = "#252d3d";
    offscreen.stroke(chordsOf(this.film, positions));
    return offscreen.getImageData(0, 0, this.#canvas.width, this.#canvas.height);
  }

  /** A copy of the background with one square of pixels per dot. */
  #withPixels(background: ImageData, { xy, radius }: Positions, states: Uint8Array): ImageData {
    const { width, height } = background;
    const image = new ImageData(background.data.slice(), width, height);
    const pixels = new Uint32Array(image.data.buffer);
    const palette = Uint32Array.from(COLOURS.with(STATE.down, MANY_DOWN_COLOUR), pixel);
    const scale = width / this.#canvas.clientWidth;
    const side = Math.max(1, Math.round(1.8 * radius * scale));
    // Waiting dots are painted in a first pass, so that the others cover them where they overlap.
    for (const isWaiting of [true, false]) {
      for (let dot = 0; dot < states.length; dot++) {
        if ((states[dot] === STATE.waiting) !== isWaiting) continue;
        const left = Math.round(xy[2 * dot]! * scale - side / 2);
        const top = Math.round(xy[2 * dot + 1]! * scale - side / 2);
        if (left < 0 || left + side > width) continue;
        const colour = palette[states[dot]!]!;
        for (let y = top; y < top + side; y++) {
          for (let x = left; x < left + side; x++) pixels[y * width + x] = colour;
        }
      }
    }
    return image;
  }

  /** Shapes encode state as well as colours: a ring for suspicion, a diamond for a bad state, a cross for a crash. */
  #paintShapes(
    { xy, radius }: Positions,
    shaped: number[],
    states: Uint8Array,
    before: Uint8Array,
  ): void {
    const ctx = this.#ctx;
    const isNumbered = radius >= 9 && states.length <= 100;
    const byState = Map.groupBy(shaped, (dot) => states[dot]!);
    for (const [state, dots] of [...byState].sort(([one], [other]) => one - other)) {
      const isFewDown = state === STATE.down && dots.length <= FEW_DOWN_MAX;
      const shapes = new Path2D();
      const glows = new Path2D();
      for (const dot of dots) {
        const x = xy[2 * dot]!;
        const y = xy[2 * dot + 1]!;
        addShape(shapes, state, x, y, isFewDown ? Math.max(5, radius) : radius);
        if (before[dot] !== state)
          addShape(glows, CIRCLE, x, y, radius + Math.min(9, radius * 0.6));
      }
      // Crashed nodes are white. If there are many, their crosses are dimmed and only their glow stays white.
      ctx.fillStyle = ctx.strokeStyle = state === STATE.down ? "#fff" : colourOf(state);
      if (state === STATE.down && !isFewDown) ctx.strokeStyle = cssColour(MANY_DOWN_COLOUR);
      ctx.globalAlpha = 0.22;
      ctx.fill(glows);
      ctx.globalAlpha = 1;
      ctx.lineWidth = Math.min(4, Math.max(1, radius * 0.45));
      ctx.lineCap = "round";
      const isOutline = state === STATE.down || state === STATE.doubt || state === STATE.paused;
      if (isOutline) ctx.stroke(shapes);
      else ctx.fill(shapes);
      if (!isNumbered || state === STATE.down) continue;
      ctx.font = `600 ${Math.min(15, radius)}px system-ui, sans-serif`;
      ctx.fillStyle = isOutline || state === STATE.waiting ? "#e6e8ea" : "#10141c";
      for (const dot of dots) ctx.fillText(String(dot), xy[2 * dot]!, xy[2 * dot + 1]! + 0.5);
    }
  }

  /**
   * Draws each message as a streak that leaves its sender at time `at`, grows until it `arrives`, and then fades.
   * A lost message stops partway, at a cross.
   */
  #paintMessages(time: number, { xy, radius }: Positions): void {
    const ctx = this.#ctx;
    const flightMin = FLIGHT_MIN_SHARE * this.#duration;
    const visible = (this.messages?.sent ?? [])
      .filter(
        ({ at, arrives }) =>
          at <= time && time <= Math.max(arrives, at + flightMin) + FADE_OUT_FACTOR * flightMin,
      )
      .slice(-MESSAGES_IN_SIGHT_MAX);
    const tipRadius = Math.min(3.5, Math.max(1.4, radius / 4));
    const crowdOpacity = Math.sqrt(OPAQUE_MESSAGES_MAX) / Math.sqrt(visible.length);
    const opacity = Math.min(1, Math.max(0.3, crowdOpacity));
    for (const { at, arrives, from, to, kind, isLost } of visible) {
      const flight = Math.max(arrives - at, flightMin);
      const shareFlown = Math.min(1, (time - at) / flight) * (isLost ? LOST_AT_SHARE : 1);
      const timeSinceLanding = Math.max(0, time - at - flight);
      const fading = 1 - timeSinceLanding / (FADE_OUT_FACTOR * flightMin);
      const pointAt = (share: number): [number, number] => [
        xy[2 * from]! + share * (xy[2 * to]! - xy[2 * from]!),
        xy[2 * from + 1]! + share * (xy[2 * to + 1]! - xy[2 * from + 1]!),
      ];
      const line = new Path2D();
      const tip = new Path2D();
      line.moveTo(...pointAt(0));
      line.lineTo(...pointAt(shareFlown));
      addShape(
        tip,
        isLost ? CROSS : CIRCLE,
        ...pointAt(shareFlown),
        tipRadius * (isLost ? 1.5 : 1),
      );
      ctx.fillStyle = ctx.strokeStyle = isLost ? colourOf(STATE.down) : kindColour(kind);
      ctx.lineWidth = tipRadius / 2;
      ctx.globalAlpha = 0.55 * opacity * fading;
      ctx.stroke(line);
      ctx.globalAlpha = opacity * fading;
      if (isLost) ctx.stroke(tip);
      else if (shareFlown < 1) ctx.fill(tip);
    }
    ctx.globalAlpha = 1;
  }
}

function chordsOf({ ids, layout }: Film, { xy }: Positions): Path2D {
  const path = new Path2D();
  if (layout.kind !== "plain" || ids.length > CHORDS_DOTS_MAX) return path;
  for (let one = 0; one < xy.length; one += 2) {
    for (let other = 0; other < one; other += 2) {
      path.moveTo(xy[one]!, xy[one + 1]!);
      path.lineTo(xy[other]!, xy[other + 1]!);
    }
  }
  return path;
}

function addShape(path: Path2D, state: number, x: number, y: number, radius: number): void {
  if (state === STATE.down) {
    const arm = radius * 0.75;
    for (const side of [-arm, arm]) {
      path.moveTo(x - arm, y - side);
      path.lineTo(x + arm, y + side);
    }
  } else if (state === STATE.bad) {
    const extent = radius * 1.2;
    path.moveTo(x, y - extent);
    path.lineTo(x + extent, y);
    path.lineTo(x, y + extent);
    path.lineTo(x - extent, y);
  } else {
    const extent = state === STATE.doubt ? radius * 0.85 : radius;
    path.moveTo(x + extent, y);
    path.arc(x, y, extent, 0, 2 * Math.PI);
  }
}
