/** The playback controls below the picture: a time slider drawn over the run's curve. */
import type { Curve } from "../../../report/documents/run/lines/curves.js";
import { formatDuration, MS_PER_MINUTE, trimmed } from "../../../shared/units.js";
import { button, make, svg } from "../../../browser/dom.js";
import { faultBands } from "../../../browser/fault-bands.js";
import type { Curves } from "./answer.js";
import type { Film } from "./jobs.js";

/** Wall-clock duration of a replay. Small networks play more slowly, because their messages are drawn too. */
const REPLAY_MS = { many: 7000, few: 14_000 } as const;
const FEW_NODES = 100;
/** The slider's resolution. */
const SLIDER_STEPS = 500;
/** Width and height of the SVG viewBox. */
const SIZE = 1000;
/** Playback counts at most this much time per frame, so that it does not jump after a stall. */
const FRAME_MS_MAX = 100;
/** The value of `#frame` while paused. `requestAnimationFrame` never returns it. */
const PAUSED = 0;
/** The ticks divide the axis into at most this many intervals. */
const TICK_INTERVALS_MAX = 5;

export class Timeline {
  /** The simulated time shown, in the unit of the film (the recorded animation): milliseconds or rounds. */
  time = 0;
  readonly #toggle = button("play", "", () =>
    this.#frame === PAUSED ? this.play() : this.#pauseByUser(),
  );
  readonly #slider = make("input", {
    type: "range",
    max: SLIDER_STEPS,
    value: 0,
    "aria-label": "Time",
  });
  readonly #plot = svg("svg", { viewBox: `0 0 ${SIZE} ${SIZE}`, preserveAspectRatio: "none" });
  readonly #faults = make("div.faults");
  readonly #title = make("span");
  readonly #clock = make("b");
  readonly #ticks = make("div.pg-ticks", { "aria-hidden": "true" });
  readonly element = make(
    "div.pg-timeline",
    { hidden: "" },
    this.#toggle,
    make("p.pg-curve-title", {}, this.#title, this.#clock),
    make("div.scrubber.pg-plot", {}, this.#plot, this.#faults, this.#slider),
    this.#ticks,
  );
  readonly #onTime: (time: number) => void;
  readonly #onRest: () => void;
  /** The film plays from simulated time `from` to `until`. This placeholder stands in until `show` is called. */
  #film: Pick<Film, "unit" | "from" | "until" | "nodes"> = {
    unit: "rounds",
    from: 0,
    until: 1,
    nodes: 1,
  };
  /** End time of the axis: the end of the recording, extended if the pinned run's curve settles later. */
  #end = 1;
  /** The id of the pending animation frame, or PAUSED. */
  #frame: number = PAUSED;

  /** @param onRest called when the reader pauses, or releases the slider */
  constructor(onTime: (time: number) => void, onRest: () => void) {
    this.#onTime = onTime;
    this.#onRest = onRest;
    this.#plot.setAttribute("aria-hidden", "true");
    this.#slider.addEventListener("input", () => {
      this.pause();
      const { from } = this.#film;
      this.seek(from + (Number(this.#slider.value) / SLIDER_STEPS) * (this.#end - from));
    });
    this.#slider.addEventListener("change", onRest);
    this.pause();
  }

  get isAtEnd(): boolean {
    return this.time >= this.#film.until;
  }

  timeText(time: number): string {
    return this.#film.unit === "ms" ? formatDuration(time) : `round ${Math.floor(time)}`;
  }

  /** The current moment in the syntax of a flag: "2.4s", or whole rounds. */
  momentText(): string {
    if (this.#film.unit === "rounds") return String(Math.floor(this.time));
    const ms = Number(this.time.toPrecision(3));
    return ms < 1000 ? `${ms}ms` : `${ms / 1000}s`;
  }

  show(film: Film): void {
    this.#film = film;
    this.#end = film.until || 1;
    this.element.hidden = false;
  }

  hide(): void {
    this.pause();
    this.element.hidden = true;
  }

  /** Draws the current run's curve (`own`) and, for comparison, that of the run which the reader has pinned. */
  draw({ title, isShare, own, pinned, faults }: Curves): void {
    // A share, such as that of informed nodes, levels off. The axis is long enough to show the pinned run do so.
    const pinnedSettlesAt = isShare && pinned !== undefined ? settlingTime(pinned) : 0;
    const end = Math.max(this.#film.until, pinnedSettlesAt) || 1;
    this.#end = end;
    const shown = [...own.points, ...(pinned?.points ?? [])].filter(([x]) => x <= end);
    const highestValue = Math.max(0, ...shown.map(([, y]) => y));
    const yAxisMax = isShare || highestValue === 0 ? 1 : highestValue;
    this.#plotCurves(own, pinned, yAxisMax);
    const range = isShare ? "0\u00a0to\u00a0100\u00a0%" : `0 to ${trimmed(yAxisMax)}`;
    const dashes = pinned === undefined ? "" : "; dashed: pinned";
    // Hide a curve that is zero throughout.
    if (highestValue === 0) this.#plot.replaceChildren();
    this.#title.textContent = highestValue === 0 ? "Time" : `${title}, ${range}${dashes}`;
    this.#faults.replaceChildren(...faultBands(faults, (time) => this.#placeOf(time)));
    this.#ticks.replaceChildren(...this.#tickLabels(end));
    this.seek(this.time);
  }

  #plotCurves(own: Curve, pinned: Curve | undefined, yAxisMax: number): void {
    const line = this.#pathThrough(own.points, yAxisMax);
    // The area under the line continues down to the bottom edge (V), left to x = 0 (H), and back to the start (Z).
    const area = own.points.length === 0 ? "" : `${line}V${SIZE}H0Z`;
    this.#plot.replaceChildren(
      svg("path", { class: "pg-area", d: area }),
      svg("path", { class: "pg-band", d: this.#pathThrough(bandOutline(own), yAxisMax) }),
      svg("path", { class: "pg-pinned", d: this.#pathThrough(pinned?.points ?? [], yAxisMax) }),
      svg("path", { class: "pg-line", d: line }),
    );
  }

  /** SVG path data that joins [time, value] points, such as "M0 1000L500 250". In SVG, y points down. */
  #pathThrough(points: Curve["points"], yAxisMax: number): string {
    const segments = points.map(([time, value], index) => {
      const x = this.#placeOf(time) * SIZE;
      const y = (1 - value / yAxisMax) * SIZE;
      return `${index === 0 ? "M" : "L"}${x} ${y}`;
    });
    return segments.join("");
  }

  seek(time: number): void {
    this.time = Math.min(this.#end, Math.max(this.#film.from, time));
    this.#slider.value = String(Math.round(this.#placeOf(this.time) * SLIDER_STEPS));
    this.#clock.textContent = this.timeText(this.time);
    // Update only while paused, or screen readers would announce every frame.
    if (this.#frame === PAUSED)
      this.#slider.setAttribute("aria-valuetext", this.#clock.textContent);
    this.#onTime(this.time);
  }

  play(): void {
    this.pause();
    if (this.isAtEnd) this.time = this.#film.from;
    this.#setToggle("Pause");
    let last: number | undefined;
    const advance = (now: number): void => {
      const { from, until, nodes } = this.#film;
      const replayMs = nodes <= FEW_NODES ? REPLAY_MS.few : REPLAY_MS.many;
      const elapsedMs = Math.min(FRAME_MS_MAX, now - (last ?? now));
      const time = this.time + (elapsedMs / replayMs) * (until - from);
      last = now;
      this.#frame = requestAnimationFrame(advance);
      if (time >= until) this.pause();
      this.seek(Math.min(time, until));
    };
    this.#frame = requestAnimationFrame(advance);
  }

  pause(): void {
    cancelAnimationFrame(this.#frame);
    this.#frame = PAUSED;
    this.#setToggle("Play");
  }

  /** The position of a time on the axis, from 0 to 1. */
  #placeOf(time: number): number {
    return (time - this.#film.from) / (this.#end - this.#film.from);
  }

  #pauseByUser(): void {
    this.pause();
    this.#onRest();
  }

  #setToggle(label: "Play" | "Pause"): void {
    this.#toggle.textContent = label;
    this.#toggle.classList.toggle("playing", label === "Pause");
  }

  #tickLabels(end: number): HTMLElement[] {
    const isMs = this.#film.unit === "ms";
    const span = end - this.#film.from;
    const countsMinutes = isMs && span > 2 * MS_PER_MINUTE;
    const niceStep = tickStep(span, countsMinutes ? MS_PER_MINUTE : 1);
    // Rounds are whole numbers.
    const step = isMs ? niceStep : Math.max(1, niceStep);
    const first = Math.ceil(this.#film.from / step);
    const times = Array.from(
      { length: TICK_INTERVALS_MAX + 1 },
      (_, index) => (first + index) * step,
    );
    return times
      .filter((time) => this.#placeOf(time) < 0.96) // leave room for the last label
      .map((time) => {
        const label = make("span", {}, isMs ? formatDuration(time) : String(time));
        label.style.left = `${this.#placeOf(time) * 100}%`;
        return label;
      });
  }
}

/** The time at which a curve first has its final value, or 0 if it has no points. */
function settlingTime({ points }: Curve): number {
  const finalValue = points.at(-1)?.[1];
  const settledPoint = points.find(([, value]) => value === finalValue);
  return settledPoint?.[0] ?? 0;
}

/** The outline of a curve's band (the spread between trials): along its low edge, and back along its high edge. */
function bandOutline({ band = [] }: Curve): Curve["points"] {
  const lowEdge: Curve["points"] = band.map(([time, low]) => [time, low]);
  const highEdge: Curve["points"] = band.map(([time, , high]) => [time, high]);
  return [...lowEdge, ...highEdge.reverse()];
}

/** The smallest step of 1, 2 or 5 times a power of ten `unit`s that cuts `span` into at most TICK_INTERVALS_MAX. */
function tickStep(span: number, unit: number): number {
  const powerOfTen = unit * 10 ** Math.floor(Math.log10(span / unit / TICK_INTERVALS_MAX));
  const candidates = [1, 2, 5, 10].map((factor) => factor * powerOfTen);
  return candidates.find((step) => span / step <= TICK_INTERVALS_MAX)!;
}
