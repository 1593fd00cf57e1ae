/** The network canvas with its caption and legend. Clicking a node, or pressing Enter on the highlighted one, selects it. */
import { formatCount, trimmed } from "../../shared/units.js";
import { make } from "../dom.js";
import { cssColour, RAMP } from "../raster.js";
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
  readonly #key = make("ul.pg-key");
  readonly #bar = make("div.pg-progress");
  readonly #cover = make("div.pg-cover");
  readonly #overlay = make("div.pg-cover.pg-overlay");
  readonly element = make(
    "div.stage.pg-stage",
    {},
    this.#bar,
    make("p.pg-caption", {}, this.#caption, this.#hint),
    make("div.pg-canvas", {}, this.#canvas, this.#cover, this.#overlay),
    this.#key,
  );
  #painter: Painter | undefined;
  #time = 0;

  constructor(onPick: (node: number) => void) {
    const canvas = this.#canvas;
    const pick = (): void => {
      const painter = this.#painter;
      if (painter?.marked !== undefined) onPick(painter.film.ids[painter.marked]!);
    };
    const point = ({ offsetX, offsetY }: MouseEvent): void =>
      this.#mark(this.#painter?.dotAt(offsetX, offsetY));
    canvas.addEventListener("pointermove", point);
    canvas.addEventListener("pointerleave", () => this.#mark(undefined));
    canvas.addEventListener("blur", () => this.#mark(undefined));
    canvas.addEventListener("click", (event) => {
      point(event);
      pick();
    });
    canvas.addEventListener("keydown", (event) => {
      const move = MOVES[event.key];
      if (this.#painter === undefined || (move === undefined && event.key !== "Enter")) return;
      event.preventDefault();
      const { marked, film } = this.#painter;
      const dots = film.ids.length;
      if (move === undefined) pick();
      else this.#mark(marked === undefined ? 0 : (marked + move + 10 * dots) % dots);
    });
    new ResizeObserver(() => this.paint(this.#time)).observe(canvas);
  }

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
    const has = (state: number): boolean => film.states.some((each) => each.includes(state));
    const fates = [
      [STATE.down, "down"],
      [STATE.paused, "paused"],
    ] as const;
    const [first, last] = film.ramp ?? [];
    this.#key.replaceChildren(
      ...(film.ramp === undefined ? [] : [make("li", {}, first, ramp(), last)]),
      ...[...film.legend, ...fates.filter(([state]) => has(state))].map(([state, name]) =>
        keyEntry(
          STATE_SYMBOLS[state] ?? "●",
          state === STATE.down ? "#fff" : colourOf(state),
          name,
        ),
      ),
      ...(film.timers === undefined ? [] : [keyEntry("◠", TIMER_COLOUR, "timer")]),
    );
  }

  addMessages(messages: Messages, timeText: (time: number) => string): void {
    if (this.#painter === undefined) return;
    this.#painter.messages = messages;
    const { kinds, sent, cutAt } = messages;
    const names =
      kinds.length > KINDS_NAMED + 1 ? [...kinds.slice(0, KINDS_NAMED), "others"] : kinds;
    const entries = names.map((name, kind) => keyEntry("—", kindColour(kind), name));
    if (sent.some(({ isLost }) => isLost))
      entries.push(keyEntry("—", colourOf(STATE.down), "lost"));
    this.#key.append(...entries);
    this.#caption.append(
      cutAt === undefined
        ? ", and every message"
        : `, and the ${formatCount(sent.length)} messages until ${timeText(cutAt)}`,
    );
    this.paint(this.#time);
  }

  /** Shows other content instead of the picture. */
  cover(caption: string, ...content: readonly Node[]): void {
    this.#painter = undefined;
    this.#canvas.width = 0;
    this.#caption.textContent = caption;
    for (const part of [this.#hint, this.#key]) part.replaceChildren();
    this.#cover.replaceChildren(...content);
    this.overlay();
  }

  get isEmpty(): boolean {
    return this.#painter === undefined && this.#cover.childElementCount === 0;
  }

  /** Shows content on top of the picture without clearing it. */
  overlay(...content: readonly Node[]): void {
    this.#overlay.replaceChildren(...content);
  }

  /** @param share the completed fraction, or undefined when idle */
  progress(share: number | undefined): void {
    this.#bar.style.width = share === undefined ? "0" : `${4 + 96 * Math.min(1, share)}%`;
  }

  paint(time: number): void {
    this.#time = time;
    this.#painter?.paint(time);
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

function ramp(): HTMLElement {
  const element = make("i.pg-ramp");
  element.style.background = `linear-gradient(90deg, ${RAMP.map(cssColour).join()})`;
  return element;
}

function keyEntry(sign: string, colour: string, name: string): HTMLElement {
  const mark = make("b", { "aria-hidden": "true" }, sign);
  mark.style.color = colour;
  return make("li", {}, mark, name);
}
