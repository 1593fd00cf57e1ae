/**
 * The network canvas with its caption and legend. The pointer or the arrow keys highlight ("mark") a dot, which is a
 * drawn node. A click or Enter reports that node to `onPick`.
 */
import { formatCount, trimmed } from "../../../shared/units.js";
import { make } from "../../../browser/dom.js";
import { cssColour, RAMP } from "../../../browser/raster.js";
import { STATE, type Film, type Messages } from "./jobs.js";
import { colourOf, kindColour, Painter, TIMER_COLOUR } from "./painter.js";

const HINT = "Click a node to crash it";
const HELP = "Arrow keys select a node. Enter crashes it at the time shown, or undoes its crash.";
const STATE_SYMBOLS: Readonly<Record<number, string>> = {
  [STATE.down]: "✕",
  [STATE.doubt]: "○",
  [STATE.bad]: "◆",
  [STATE.paused]: "○",
};
/** Legend entries that are added to a film's own, if the state occurs in the film. */
const FAULT_LEGEND = [
  [STATE.down, "down"],
  [STATE.paused, "paused"],
] as const;
/** The number of dots by which each key moves the highlight. */
const MOVES: Readonly<Record<string, number>> = {
  ArrowRight: 1,
  ArrowLeft: -1,
  ArrowDown: 10,
  ArrowUp: -10,
};
/** Number of message kinds with their own colour. The rest share one. */
const KINDS_NAMED = 6;

export class NetworkView {
  readonly #canvas = make("canvas", { tabindex: 0, role: "application", "aria-label": HELP });
  readonly #caption = make("span");
  readonly #hint = make("span.pg-hint", { "aria-live": "polite" });
  readonly #legend = make("ul.pg-key");
  readonly #progressBar = make("div.pg-progress");
  /** Content shown instead of the picture. */
  readonly #cover = make("div.pg-cover");
  /** Content shown on top of the picture. */
  readonly #overlay = make("div.pg-cover.pg-overlay");
  readonly element = make(
    "div.stage.pg-stage",
    {},
    this.#progressBar,
    make("p.pg-caption", {}, this.#caption, this.#hint),
    make("div.pg-canvas", {}, this.#canvas, this.#cover, this.#overlay),
    this.#legend,
  );
  #painter: Painter | undefined;
  #time = 0;

  constructor(onPick: (node: number, isDown: boolean) => void) {
    const canvas = this.#canvas;
    const pick = (): void => {
      const painter = this.#painter;
      if (painter?.marked === undefined) return;
      const { film, marked } = painter;
      onPick(film.ids[marked]!, painter.statesAt(this.#time)[marked] === STATE.down);
    };
    const markUnderPointer = ({ offsetX, offsetY }: MouseEvent): void =>
      this.#mark(this.#painter?.dotAt(offsetX, offsetY));
    canvas.addEventListener("pointermove", markUnderPointer);
    canvas.addEventListener("pointerleave", () => this.#mark(undefined));
    canvas.addEventListener("blur", () => this.#mark(undefined));
    canvas.addEventListener("click", (event) => {
      markUnderPointer(event);
      pick();
    });
    canvas.addEventListener("keydown", (event) => {
      const move = MOVES[event.key];
      if (this.#painter === undefined) return;
      if (event.key === "Enter") {
        event.preventDefault();
        pick();
      } else if (move !== undefined) {
        event.preventDefault();
        this.#moveMark(this.#painter, move);
      }
    });
    new ResizeObserver(() => this.paint(this.#time)).observe(canvas);
  }

  /** Shows a film: the recorded node states of a trial. `film.ids[dot]` is the node that a dot stands for. */
  show(film: Film): void {
    const marked = this.#painter?.marked;
    this.#painter = new Painter(this.#canvas, film);
    if (marked !== undefined && marked < film.ids.length) this.#painter.marked = marked;
    const nodesPerDot = film.nodes / film.ids.length;
    const sample = nodesPerDot > 1 ? `; one node in ${trimmed(nodesPerDot)} is shown` : "";
    this.#caption.textContent = `${film.caption}${sample}`;
    this.#hint.textContent = HINT;
    this.#cover.replaceChildren();
    this.overlay();
    this.#legend.replaceChildren(...legendOf(film));
  }

  /** Adds the trial's messages to the picture, the legend and the caption. */
  addMessages(messages: Messages, timeText: (time: number) => string): void {
    if (this.#painter === undefined) return;
    this.#painter.messages = messages;
    const { kinds, sent, cutAt: recordingStoppedAt } = messages;
    const kindsSharingColour = kinds.length - KINDS_NAMED;
    const names = kindsSharingColour > 1 ? [...kinds.slice(0, KINDS_NAMED), "others"] : kinds;
    const entries = names.map((name, kind) => legendEntry("—", kindColour(kind), name));
    if (sent.some(({ isLost }) => isLost))
      entries.push(legendEntry("—", colourOf(STATE.down), "lost"));
    this.#legend.append(...entries);
    this.#caption.append(
      recordingStoppedAt === undefined
        ? ", and every message"
        : `, and the ${formatCount(sent.length)} messages until ${timeText(recordingStoppedAt)}`,
    );
    this.paint(this.#time);
  }

  /** Shows other content instead of the picture. */
  cover(caption: string, ...content: readonly Node[]): void {
    this.#painter = undefined;
    this.#canvas.width = 0;
    this.#caption.textContent = caption;
    for (const part of [this.#hint, this.#legend]) part.replaceChildren();
    this.#cover.replaceChildren(...content);
    this.overlay();
  }

  get isEmpty(): boolean {
    return this.#painter === undefined && this.#cover.childElementCount === 0;
  }

  /** Shows content on top of the picture without clearing it. Without arguments, removes the overlay. */
  overlay(...content: readonly Node[]): void {
    this.#overlay.replaceChildren(...content);
  }

  /** @param share the completed fraction, or undefined when idle */
  progress(share: number | undefined): void {
    // The bar starts at 4 %, so that it is visible as soon as the work begins.
    this.#progressBar.style.width = share === undefined ? "0" : `${4 + 96 * Math.min(1, share)}%`;
  }

  paint(time: number): void {
    this.#time = time;
    this.#painter?.paint(time);
  }

  #moveMark({ marked, film }: Painter, move: number): void {
    if (marked === undefined) return this.#mark(0);
    const dots = film.ids.length;
    // The mark wraps around. No move is below -10, so adding 10 * dots prevents a negative remainder.
    this.#mark((marked + move + 10 * dots) % dots);
  }

  #mark(dot: number | undefined): void {
    const painter = this.#painter;
    if (painter === undefined || painter.marked === dot) return;
    painter.marked = dot;
    this.#canvas.classList.toggle("pg-over", dot !== undefined);
    this.#hint.textContent = HINT;
    if (dot !== undefined) {
      const isDown = painter.statesAt(this.#time)[dot] === STATE.down;
      const node = `node ${painter.film.ids[dot]}`;
      this.#hint.textContent = isDown ? `Down: ${node}` : `Crash ${node}`;
    }
    painter.paint(this.#time);
  }
}

function legendOf(film: Film): HTMLElement[] {
  const entries: HTMLElement[] = [];
  if (film.ramp !== undefined) {
    const [startLabel, endLabel] = film.ramp;
    entries.push(make("li", {}, startLabel, colourRamp(), endLabel));
  }
  const faultsInFilm = FAULT_LEGEND.filter(([state]) =>
    film.states.some((frame) => frame.includes(state)),
  );
  for (const [state, name] of [...film.legend, ...faultsInFilm]) {
    const colour = state === STATE.down ? "#fff" : colourOf(state);
    entries.push(legendEntry(STATE_SYMBOLS[state] ?? "●", colour, name));
  }
  if (film.timers !== undefined) entries.push(legendEntry("◠", TIMER_COLOUR, "timer"));
  return entries;
}

/** The gradient for films in which a dot's colour shows a numeric value. */
function colourRamp(): HTMLElement {
  const element = make("i.pg-ramp");
  element.style.background = `linear-gradient(90deg, ${RAMP.map(cssColour).join()})`;
  return element;
}

function legendEntry(sign: string, colour: string, name: string): HTMLElement {
  const swatch = make("b", { "aria-hidden": "true" }, sign);
  swatch.style.color = colour;
  return make("li", {}, swatch, name);
}
