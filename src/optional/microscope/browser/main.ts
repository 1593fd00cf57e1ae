/**
 * Browser entry point for the microscope, a viewer that steps through a recorded trial event by event.
 *
 * A "step" is one event, and `at` is its time. Steps have no type tag, so they are told apart by their fields:
 *
 *     message   a message is sent; its `kind` is a name such as "ping"
 *     log       a node prints a log line
 *     knows     what a node knows changes
 *     is        a node goes down, pauses or comes back up; it also has a `cause` if it died of an error
 *     broken    an invariant is violated
 */
import type { Recording, SeenEvent } from "../records/record.js";
import { causesOf, traceOf, StateCursor, type Trace } from "../report/trace.js";
import type { Shown } from "../report/drawing.js";
import { recordingLines } from "../report/lines.js";
import { stepText, timeText } from "../report/words.js";
import { byId, make } from "../../../browser/dom.js";
import { saveBlob } from "../../../browser/download.js";
import { onThemeChange } from "../../../browser/theme.js";
import { showLog } from "./log.js";
import { KnownTable, mountMessages } from "./tables.js";
import { Timeline } from "./timeline.js";

/** Wall-clock time per step during playback. */
const STEP_MS = 350;
/** The factor by which one button or key press zooms the timeline. */
const ZOOM_FACTOR = 1.6;
/** The fields that mark an interesting step, the most interesting first. */
const INTERESTING_FIELDS = ["broken", "cause", "is", "knows"];

class Microscope {
  readonly #trace: Trace;
  readonly #timeline: Timeline;
  readonly #nodeStates: StateCursor;
  readonly #table: KnownTable;
  /** For each message kind in `trace.kinds`, whether it is shown. */
  readonly #isKindShown: boolean[];
  /** The node by which messages and log lines are filtered, if any. */
  #filterNode: number | undefined;
  /** The index of the current event in `trace.steps`. The URL and the page count steps from 1. */
  #step: number;
  #playbackTimer: ReturnType<typeof setInterval> | undefined;

  constructor(trace: Trace) {
    this.#trace = trace;
    this.#timeline = new Timeline(byId("timeline"), byId("space"), byId("lines"), trace);
    this.#nodeStates = new StateCursor(trace);
    this.#table = new KnownTable(byId("known"), trace);
    this.#isKindShown = trace.kinds.map(() => true);
    this.#step = this.#firstStep();
    this.#mount();
    this.#timeline.open(this.#currentTime);
    this.#show();
  }

  /** The step in the URL, or else the most interesting one. */
  #firstStep(): number {
    const { steps } = this.#trace;
    const stepInUrl = Number(/^#step-(\d+)$/.exec(location.hash)?.[1]) - 1;
    if (stepInUrl in steps) return stepInUrl;
    for (const field of INTERESTING_FIELDS) {
      const index = steps.findIndex((step) => field in step);
      if (index >= 0) return index;
    }
    return 0;
  }

  #mount(): void {
    byId("play").onclick = () => this.#setPlaying(this.#playbackTimer === undefined);
    byId("back").onclick = () => this.#move(-1);
    byId("forward").onclick = () => this.#move(1);
    byId("change").onclick = () => this.#move(1, { changesOnly: true });
    byId("more").onclick = () => this.#timeline.zoom(ZOOM_FACTOR, this.#currentTime);
    byId("less").onclick = () => this.#timeline.zoom(1 / ZOOM_FACTOR, this.#currentTime);
    for (const button of document.querySelectorAll<HTMLElement>("[data-kind]")) {
      button.onclick = () => {
        const kind = Number(button.dataset["kind"]);
        this.#isKindShown[kind] = !this.#isKindShown[kind];
        button.ariaPressed = String(this.#isKindShown[kind]);
        this.#timeline.draw(this.#timelineState);
      };
    }
    const choice = byId<HTMLSelectElement>("node");
    for (let node = 0; node < this.#trace.heading.nodes; node++)
      choice.add(new Option(`Node ${node}`, String(node)));
    choice.onchange = () => {
      this.#filterNode = choice.value === "" ? undefined : Number(choice.value);
      this.#timeline.draw(this.#timelineState);
      this.#showLog();
    };
    addEventListener("hashchange", () => this.#go(this.#firstStep()));
    addEventListener("keydown", (event) => this.#handleKey(event));
    this.#timeline.onPick = (time) => {
      this.#go(this.#stepNearestTo(time));
    };
    onThemeChange(() => this.#timeline.resize());
  }

  /** Starts or stops playback. Playback also stops at the last step, or when the user navigates. */
  #setPlaying(isOn: boolean): void {
    clearInterval(this.#playbackTimer);
    this.#playbackTimer = undefined;
    const shouldRewind = isOn && this.#next(1) === undefined;
    if (shouldRewind) this.#go(0);
    byId("play").textContent = isOn ? "Pause" : "Play";
    byId("play").classList.toggle("playing", isOn);
    // Mute the live region during playback, or screen readers would announce every step.
    byId("now").ariaLive = isOn ? "off" : "polite";
    if (!isOn) return;
    this.#playbackTimer = setInterval(() => {
      const next = this.#next(1);
      if (next === undefined) return this.#setPlaying(false);
      this.#step = next;
      this.#show();
    }, STEP_MS);
  }

  #handleKey(event: KeyboardEvent): void {
    const target = event.target as HTMLElement;
    if (
      event.altKey ||
      event.ctrlKey ||
      event.metaKey ||
      target.closest("input, select, summary") !== null
    )
      return;
    const keys: Readonly<Record<string, () => void>> = {
      ArrowRight: () => this.#move(1, { changesOnly: event.shiftKey }),
      ArrowLeft: () => this.#move(-1, { changesOnly: event.shiftKey }),
      Home: () => this.#go(0),
      End: () => this.#go(this.#trace.steps.length - 1),
      "+": () => this.#timeline.zoom(ZOOM_FACTOR, this.#currentTime),
      "-": () => this.#timeline.zoom(1 / ZOOM_FACTOR, this.#currentTime),
    };
    const act = keys[event.key];
    if (act === undefined) return;
    event.preventDefault();
    act();
  }

  get #currentTime(): number {
    return this.#trace.steps[this.#step]?.at ?? 0;
  }
  get #timelineState(): Shown {
    return {
      kinds: this.#isKindShown,
      step: this.#step,
      // The chain of messages that led to the current step.
      causes: causesOf(this.#trace, this.#step),
      ...(this.#filterNode === undefined ? {} : { node: this.#filterNode }),
    };
  }

  #move(by: 1 | -1, { changesOnly = false } = {}): void {
    this.#go(this.#next(by, changesOnly) ?? this.#step);
  }

  /**
   * The index of the next visible step in the direction `by`, if there is one.
   * @param changesOnly whether to skip messages and log lines
   */
  #next(by: 1 | -1, changesOnly = false): number | undefined {
    const { steps } = this.#trace;
    for (let index = this.#step + by; index in steps; index += by) {
      const step = steps[index]!;
      if (changesOnly && ("log" in step || "message" in step)) continue;
      if (this.#isVisible(step)) return index;
    }
    return undefined;
  }

  /** Whether a step passes the filters by node and by message kind. Only log lines and messages can be hidden. */
  #isVisible(step: SeenEvent): boolean {
    const node = this.#filterNode;
    if ("log" in step) return node === undefined || step.node === node;
    if (!("message" in step)) return true;
    const passesNodeFilter = node === undefined || step.from === node || step.to === node;
    return passesNodeFilter && this.#isKindShown[this.#trace.kinds.indexOf(step.kind)] === true;
  }

  #go(step: number): void {
    this.#setPlaying(false);
    this.#step = step;
    this.#show();
  }
  #stepNearestTo(time: number): number {
    const { steps } = this.#trace;
    const distance = (index: number): number => Math.abs(steps[index]!.at - time);
    return steps.reduce((best, _, index) => (distance(index) < distance(best) ? index : best), 0);
  }

  #show(): void {
    const { steps, heading } = this.#trace;
    const step = steps[this.#step];
    if (step === undefined) {
      byId("now").textContent = "Nothing happened.";
      this.#timeline.draw(this.#timelineState);
      return;
    }
    history.replaceState(null, "", `#step-${this.#step + 1}`);
    this.#nodeStates.goTo(this.#step);
    const time = make("b", {}, timeText(step.at, heading.unit));
    const place = ` · step ${(this.#step + 1).toLocaleString("en-US")} of ${steps.length.toLocaleString("en-US")}`;
    byId("now").replaceChildren(time, place, make("br"), stepText(this.#trace, step));
    byId("known-title").textContent = `What each node knows at ${timeText(step.at, heading.unit)}`;
    this.#table.show(this.#nodeStates, step);
    this.#showLog();
    this.#timeline.follow(step.at, this.#timelineState);
  }

  #showLog(): void {
    if (this.#trace.log.length > 0) showLog(byId("log"), this.#trace, this.#step, this.#filterNode);
  }
}

const recording = JSON.parse(byId("recording").textContent) as Recording;
document.documentElement.classList.add("live");
const trace = traceOf(recording);
const microscope = new Microscope(trace);
mountMessages(byId("messages"), trace);
byId("save-lines").onclick = () => {
  const name = `${recording.heading.protocol}-messages.jsonl`;
  saveBlob(new Blob([...recordingLines(recording)], { type: "application/jsonl" }), name);
};
document.documentElement.classList.add("ready");
Object.assign(globalThis, { microscope });
