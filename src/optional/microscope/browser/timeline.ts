/**
 * The message timeline, drawn on a virtually scrolled canvas. The canvas fills the viewport, and an empty element
 * behind it sets the scroll length. Only the visible part is rendered, so long recordings draw as fast as short ones.
 * Each message is an arrow. Time runs downwards on phones ("tall") and to the right elsewhere ("wide").
 *
 * The Trace is the recorded trial. Its `steps` are all events, and its `lines` are the arrows: each runs from the send
 * time `seen.at` to the time `end`. The recording ends at the time `heading.until`.
 */
import type { Line, Trace } from "../report/trace.js";
import {
  Drawing,
  END as END_MARGIN,
  START as START_MARGIN,
  type Colours,
  type Shown,
  type Viewport,
} from "../report/drawing.js";
import { byId, make } from "../../../browser/dom.js";
import { saveBlob, saveCanvas } from "../../../browser/download.js";
import { SvgContext } from "../../../report/svg-context.js";

/** Rendering more messages than this takes longer than a frame. */
const VISIBLE_MESSAGES_MAX = 2000;
/** The average number of visible messages at the default zoom, which `open` then adjusts. */
const VISIBLE_DEFAULT = { tall: 40, wide: 80 } as const;
/** `open` zooms out until at least this many messages are visible. */
const VISIBLE_MIN = 16;
/** For a failed trial, the initial view shows this many messages leading up to the failure. */
const VISIBLE_BEFORE_FAILURE = 24;
/** The initial zoom aims for a typical message to span this many pixels in time, so that its arrow visibly slants. */
const SLANT_PIXELS = 6;
const ZOOM_MAX = 400;
/** Fraction of the viewport shown before the current step. */
const SHARE_BEFORE_STEP = 0.35;
/** `follow` scrolls when the current step is within this many pixels of an edge of the viewport. */
const NEAR_EDGE_PIXELS = { tallStart: 50, wideStart: 60, end: 60 } as const;
/** `open` shows this multiple of the time span that it needs, so that no message sits at the very edge. */
const SPAN_HEADROOM = 1.2;
/** With more nodes than this, the scroll frame is taller. */
const CROWDED_NODES = 40;

export class Timeline {
  /** Called with the simulated time at the clicked position. */
  onPick: (time: number) => void = () => undefined;
  readonly #scrollFrame: HTMLElement;
  readonly #spacer: HTMLElement;
  readonly #canvas: HTMLCanvasElement;
  readonly #trace: Trace;
  readonly #phone = matchMedia("(max-width: 40rem)");
  #colours!: Colours;
  /** The filters and the current step of the last `draw`, kept for redrawing. */
  #shown: Shown = { kinds: [] };
  /** At a zoom of 1, the whole trial is visible. */
  #zoom = 1;
  /** The time that was last drawn where `#scrollTo` puts it. A new size keeps it there. */
  #timeInView = 0;
  /** The id of the requested redraw, or 0 if there is none. */
  #pendingRedraw = 0;

  constructor(frame: HTMLElement, space: HTMLElement, canvas: HTMLElement, trace: Trace) {
    this.#scrollFrame = frame;
    this.#spacer = space;
    this.#canvas = canvas as HTMLCanvasElement;
    this.#trace = trace;
    frame.classList.toggle("crowded", trace.heading.nodes > CROWDED_NODES);
    this.resize();
    this.#zoom = this.#defaultZoom();
    this.#sizeScrollArea();
    new ResizeObserver(() => this.resize()).observe(frame);
    frame.onscroll = () => {
      this.#pendingRedraw ||= requestAnimationFrame(() => {
        this.#pendingRedraw = 0;
        this.draw(this.#shown);
      });
    };
    canvas.onclick = ({ offsetX, offsetY }) => {
      const { isTall, offset, scale } = this.#viewport;
      const pixelsFromTimeZero =
        (isTall ? offsetY - START_MARGIN.tall : offsetX - START_MARGIN.wide) + offset;
      this.onPick(pixelsFromTimeZero / scale);
    };
    byId("save-png").onclick = () => this.#savePng();
    byId("save-svg").onclick = () => this.#saveSvg();
  }

  /** `offset` is the scroll position along the time axis, in pixels. `scale` is in pixels per unit of time. */
  get #viewport(): Viewport {
    const { clientWidth: width, clientHeight: height, scrollTop, scrollLeft } = this.#scrollFrame;
    const isTall = this.#phone.matches;
    return {
      isTall,
      width,
      height,
      offset: isTall ? scrollTop : scrollLeft,
      scale: this.#scaleToFit * this.#zoom,
    };
  }
  /** Pixels per unit of time when the whole trial is visible. */
  get #scaleToFit(): number {
    const { clientWidth, clientHeight } = this.#scrollFrame;
    const isTall = this.#phone.matches;
    const room = isTall ? clientHeight - START_MARGIN.tall : clientWidth - START_MARGIN.wide;
    return Math.max(1, room - END_MARGIN) / (this.#trace.heading.until || 1);
  }
  /** The zoom at which, on average, VISIBLE_DEFAULT messages are visible. */
  #defaultZoom(): number {
    const { length } = this.#trace.lines;
    return Math.max(
      1,
      length / (this.#phone.matches ? VISIBLE_DEFAULT.tall : VISIBLE_DEFAULT.wide),
    );
  }

  /** Sets the initial zoom, and scrolls to `time`. */
  open(time: number): void {
    const targetZoom = this.#zoomForFailureAt(time) ?? this.#zoomForMessagesAround(time);
    this.zoom(targetZoom / this.#zoom, time);
  }

  /** If the trial failed at `time`, returns the zoom at which its last messages fill the viewport. */
  #zoomForFailureAt(time: number): number | undefined {
    const { lines, steps, heading } = this.#trace;
    // A step with `broken` is a violated invariant. A step with `cause` is a node that died of an error.
    const hasFailed = steps.some(
      (step) => step.at === time && ("broken" in step || "cause" in step),
    );
    const leadUpStart = lines.at(-VISIBLE_BEFORE_FAILURE)?.seen.at;
    if (!hasFailed || leadUpStart === undefined || leadUpStart >= time) return undefined;
    return heading.until / (heading.until - leadUpStart);
  }

  /** Returns a zoom at which a typical arrow slants visibly, unless too few messages would then be visible. */
  #zoomForMessagesAround(time: number): number {
    const { lines, heading } = this.#trace;
    const delays = lines.map(({ seen, end }) => end - seen.at).sort((a, b) => a - b);
    const medianDelay = delays[delays.length >> 1] ?? 0;
    const zoomToSlant = medianDelay > 0 ? SLANT_PIXELS / (medianDelay * this.#scaleToFit) : 1;
    const spanNeeded = Math.max(
      spanForNextArrivals(lines, time),
      spanForNearestMessages(lines, time),
    );
    const zoomToFitSpan = (heading.until || 1) / (SPAN_HEADROOM * spanNeeded);
    // Zoom in from the default if the slant needs it, but never so far that the needed span no longer fits.
    return Math.min(Math.max(this.#zoom, zoomToSlant), zoomToFitSpan);
  }

  resize(): void {
    const { clientWidth: width, clientHeight: height } = this.#scrollFrame;
    const ratio = devicePixelRatio;
    this.#canvas.width = width * ratio;
    this.#canvas.height = height * ratio;
    this.#canvas.style.width = `${width}px`;
    this.#canvas.style.height = `${height}px`;
    this.#colours = coloursOf(getComputedStyle(document.documentElement));
    this.#sizeScrollArea();
    this.#scrollTo(this.#timeInView);
    this.draw(this.#shown);
  }

  /**
   * Multiplies the zoom by `factor`, and clamps it between `zoomMin`, which keeps drawing fast, and ZOOM_MAX. In a
   * recording so long that `zoomMin` exceeds ZOOM_MAX, the zoom is always `zoomMin`.
   * @param time the time that stays visible
   */
  zoom(factor: number, time: number): void {
    const zoomMin = Math.max(1, this.#trace.lines.length / VISIBLE_MESSAGES_MAX);
    this.#zoom = Math.min(Math.max(ZOOM_MAX, zoomMin), Math.max(zoomMin, this.#zoom * factor));
    this.#sizeScrollArea();
    this.#scrollTo(time);
    this.draw(this.#shown);
  }

  #sizeScrollArea(): void {
    const { isTall, scale, width, height } = this.#viewport;
    const length =
      (this.#trace.heading.until || 1) * scale +
      END_MARGIN +
      (isTall ? START_MARGIN.tall : START_MARGIN.wide);
    this.#spacer.style.width = isTall ? "" : `${Math.max(width, length)}px`;
    this.#spacer.style.height = isTall ? `${Math.max(height, length)}px` : "";
  }

  /** Scrolls to `time` if it is out of view or near an edge, and draws. */
  follow(time: number, shown: Shown): void {
    const { isTall, width, height, scale, offset } = this.#viewport;
    const pixelInViewport =
      (isTall ? START_MARGIN.tall : START_MARGIN.wide) + time * scale - offset;
    const firstPixel = isTall ? NEAR_EDGE_PIXELS.tallStart : NEAR_EDGE_PIXELS.wideStart;
    const lastPixel = (isTall ? height : width) - NEAR_EDGE_PIXELS.end;
    if (pixelInViewport < firstPixel || pixelInViewport > lastPixel) this.#scrollTo(time);
    this.draw(shown);
  }
  #scrollTo(time: number): void {
    const { isTall, width, height, scale } = this.#viewport;
    const offset = time * scale - (isTall ? height : width) * SHARE_BEFORE_STEP;
    if (isTall) this.#scrollFrame.scrollTop = offset;
    else this.#scrollFrame.scrollLeft = offset;
  }

  draw(shown: Shown): void {
    this.#shown = shown;
    const pen = this.#canvas.getContext("2d");
    if (pen === null) return;
    const ratio = devicePixelRatio;
    const viewport = this.#viewport;
    const { isTall, width, height, offset, scale } = viewport;
    this.#timeInView = (offset + (isTall ? height : width) * SHARE_BEFORE_STEP) / scale;
    pen.setTransform(ratio, 0, 0, ratio, 0, 0);
    pen.clearRect(0, 0, width, height);
    const visibleCount = new Drawing(pen, this.#trace, viewport, this.#colours).draw(shown);
    this.#canvas.dataset["inSight"] = String(visibleCount);
  }

  /** Saves the view as a PNG. Paints the page's background first, because the canvas is transparent. */
  #savePng(): void {
    const copy = make("canvas", { width: this.#canvas.width, height: this.#canvas.height });
    const pen = copy.getContext("2d")!;
    pen.fillStyle = this.#colours.paper;
    pen.fillRect(0, 0, copy.width, copy.height);
    pen.drawImage(this.#canvas, 0, 0);
    saveCanvas(copy, this.#trace.heading.protocol);
  }

  #saveSvg(): void {
    const viewport = this.#viewport;
    const { width, height } = viewport;
    const pen = new SvgContext({}, document.createElement("canvas").getContext("2d")!, "");
    new Drawing(pen, this.#trace, viewport, this.#colours).draw(this.#shown);
    const background = `<rect width="${width}" height="${height}" fill="${this.#colours.paper}"/>`;
    const svg = `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}">${background}${pen.markup()}</svg>\n`;
    saveBlob(new Blob([svg], { type: "image/svg+xml" }), `${this.#trace.heading.protocol}.svg`);
  }
}

/** The time span that the viewport must cover to show the VISIBLE_MIN messages nearest to `time`. */
function spanForNearestMessages(lines: readonly Line[], time: number): number {
  const spans = lines.map(({ seen }) => spanToReach(seen.at, time)).sort((a, b) => a - b);
  return spans[VISIBLE_MIN] ?? Infinity;
}

/** The time span that the viewport must cover to show the next few messages after `time`, up to their arrival. */
function spanForNextArrivals(lines: readonly Line[], time: number): number {
  const following = lines.filter(({ seen }) => seen.at > time).slice(0, VISIBLE_MIN / 2);
  const lastArrival = following.at(-1)?.end ?? time;
  return (lastArrival - time) / (1 - SHARE_BEFORE_STEP);
}

/** The time span that the viewport must cover to include `target`, when it is scrolled to `time`. */
function spanToReach(target: number, time: number): number {
  if (target < time) return (time - target) / SHARE_BEFORE_STEP;
  return (target - time) / (1 - SHARE_BEFORE_STEP);
}

function coloursOf(style: CSSStyleDeclaration): Colours {
  const value = (name: string): string => style.getPropertyValue(`--${name}`).trim();
  return {
    plain: value("muted"),
    good: value("series-2"),
    doubt: value("caution"),
    bad: value("wrong"),
    ink: value("ink"),
    muted: value("muted"),
    rule: value("rule"),
    paper: value("paper"),
    panel: value("panel"),
    now: value("accent"),
    font: getComputedStyle(document.body).fontFamily,
  };
}
