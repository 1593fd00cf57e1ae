/**
 * The playground's main view: a run's summary, animation, curve and controls. All state is in the URL (the "address").
 * Each control updates the URL, which reruns the simulation. The reader can "pin" a run, which then serves as the
 * baseline for later ones. The two runs have a worker each.
 */
import type { RunRecord } from "../../../records/run/record.js";
import { factTiles } from "../../../report/facts.js";
import { plural, titleWithSize } from "../../../report/format.js";
import {
  addressText,
  lengthError,
  PART,
  valuesOf,
  withValues,
  type Address,
  type Command,
} from "../../../report/playground/address.js";
import { quantityIn } from "../../../shared/units.js";
import { button, make, prefersReducedMotion } from "../../../browser/dom.js";
import { answerFor, curvesFor } from "./answer.js";
import { withChangesOf, withCrashesBelow } from "./conditions.js";
import { Controls } from "./controls.js";
import type { Description, End, Film, Reply } from "./jobs.js";
import { raceOf } from "./race.js";
import { digestOf, Receipt, verdictOf } from "./receipt.js";
import { isEnd, Runner } from "./runner.js";
import { NetworkView } from "./stage.js";
import { Timeline } from "./timeline.js";

/** The page that embeds the playground: `hearsay playground`, or a report. */
export interface Host {
  /** The HTML tag of the summary sentence. */
  readonly heading: "h1" | "h3";
  /** The version of hearsay; undefined in a report, which has no links. */
  readonly version: string | undefined;
  /** @param addsHistoryEntry whether to add a browser history entry instead of replacing the current one */
  readonly onAddress: (address: Address, addsHistoryEntry: boolean) => void;
}

/** One side of the comparison: the current or the pinned run, with the results received from its worker. */
interface Side {
  readonly runner: Runner;
  /** The run's command as text, or NO_RUN if no run has started. */
  key: string;
  record?: RunRecord | undefined;
  /** How the run ended, or undefined while it runs. "waiting" means that the reader must start or resume it. */
  end?: End | undefined;
}

/** Debounce delay between the last slider movement and the start of a run. */
const DEBOUNCE_MS = 120;
/** Repeated changes to one setting within this time share a browser history entry. */
const HISTORY_MERGE_MS = 1000;
/** A longer sentence gets a smaller font, so that the picture stays in its place. */
const LONG_SENTENCE = 62;

const BUSY = "Simulating on this device …";

/** The key of a side that has no run. */
const NO_RUN = "";

const keyOf = (command: Command | undefined): string =>
  command === undefined ? NO_RUN : addressText({ name: command.name, flags: command.flags });

/** Discards a side's results, and gives it a new key. */
function resetSide(side: Side, key: string): void {
  side.key = key;
  side.record = undefined;
  side.end = undefined;
}

export class Playground {
  readonly element = make("div.pg");
  readonly #host: Host;
  readonly #runTitle = make("p.ask");
  readonly #sentence: HTMLElement;
  readonly #facts = make("div.pg-facts");
  readonly #status = make("p.pg-status", { role: "status" });
  readonly #notes = make("ul.pg-notes");
  /** One small button per crash, which undoes it. */
  readonly #chips = make("div.pg-chips");
  readonly #pin = button("pg-pin", "", () => this.#togglePin());
  readonly #network = new NetworkView((node, isDown) => this.#toggleCrash(node, isDown));
  readonly #timeline = new Timeline(
    (time) => this.#network.paint(time),
    () => this.#saveMoment(),
  );
  readonly #controls = new Controls((flag, text) => this.#set(flag, text === "" ? [] : [text]));
  /** Shows the run's command line and its digest, which is a hash of the result. */
  readonly #receipt = new Receipt((words) => this.#runTyped(words));
  readonly #current: Side = { runner: new Runner(), key: NO_RUN };
  readonly #pinned: Side = { runner: new Runner(), key: NO_RUN };
  #address: Address = { name: "", flags: [] };
  /** The run as the link or the menu gave it, without the reader's changes. */
  #given: Command = this.#address;
  /** `#given` for each run that the reader has reached by changes, so that Back restores it. */
  readonly #givenByRun = new Map<string, Command>();
  /** Runs if the chosen model refuses the crashes that were carried over, as a round clock does a time in seconds. */
  #fallback: Command | undefined;
  /** The current run's title and settings, with all defaults filled in by its worker. */
  #description: Description | undefined;
  #debounceTimer: ReturnType<typeof setTimeout> | undefined;
  /** The simulated time from which the next animation resumes. */
  #resumeAt = 0;
  /** The flag that changed within the last HISTORY_MERGE_MS, or "" if none did. */
  #recentFlag = "";
  #recentFlagTimer: ReturnType<typeof setTimeout> | undefined;
  /** Completed trials, plus the completed fraction of the current one. */
  #progress = 0;
  /** Excluded from the live region, or screen readers would announce every update. */
  readonly #progressText = make("span", { "aria-live": "off" });
  /** Reused across progress updates, so that it loses neither focus nor a click in progress. */
  readonly #stopButton = button("pg-quiet", "Stop", () => this.#stopByUser());

  constructor(host: Host) {
    this.#host = host;
    this.#sentence = make<"h1">(`${host.heading as "h1"}.pg-sentence`, { "aria-live": "polite" });
    const top = make("div.pg-top", {}, this.#runTitle, this.#sentence, this.#status);
    const view = make("div.pg-view", {}, this.#network.element, this.#timeline.element);
    const { element: sliders, fold: allSettings } = this.#controls;
    const sidebar = [sliders, this.#chips, this.#pin, allSettings, this.#receipt.element];
    this.element.append(top, this.#facts, view, make("div.pg-side", {}, ...sidebar), this.#notes);
  }

  /** The address to share: the current view, plus the version and digest with which a reader can verify the result. */
  get link(): Address {
    const { record } = this.#current;
    return { ...this.#address, version: this.#host.version, digest: record && digestOf(record) };
  }

  /**
   * Starts the run of an address. The old picture stays until there is a new one.
   * @param isConfirmed whether to start a large run without asking the reader
   */
  open(address: Address, isConfirmed = false): void {
    this.#cancelRuns();
    this.#given = this.#givenByRun.get(keyOf(address)) ?? address;
    if (address.name !== this.#address.name) {
      this.#description = undefined;
      this.#controls.clear();
      this.#clearResult();
      this.#runTitle.textContent = address.name;
    }
    this.#sentence.textContent = "Running the first trial …";
    this.#resumeAt = 0;
    this.#recentFlag = "";
    this.#setAddress(address);
    this.#start({ isConfirmed });
  }

  /** Ends the runs, and removes their picture. */
  close(): void {
    this.#cancelRuns();
    this.#address = { name: "", flags: [] };
    this.#timeline.hide();
    // `cover` shows a caption and other content instead of the picture: here nothing.
    this.#network.cover("");
  }

  /** Shows an error instead of running the address. */
  refuse(text: string): void {
    // Showing the command again clears the previous run's digest.
    this.#receipt.show(this.#address);
    this.close();
    this.#controls.clear();
    this.#runTitle.textContent = "";
    Object.assign(this.#current, { record: undefined, end: { kind: "failed", text } });
    // An empty address removes the crash chips. Setting it also renders the error.
    this.#setAddress({ name: "", flags: [] });
  }

  /** Cancels both runs and forgets their commands, so that `#start` begins them again. */
  #cancelRuns(): void {
    clearTimeout(this.#debounceTimer);
    this.#timeline.pause();
    for (const side of [this.#current, this.#pinned]) {
      side.runner.stop();
      side.key = NO_RUN;
    }
  }

  /** Runs an entry of the menu with the flags of the pinned run, or else with those that the reader has changed. */
  choose(entry: Command): void {
    const { pinned } = this.#address;
    const command = pinned
      ? withChangesOf(entry, pinned, entry)
      : withChangesOf(entry, this.#address, this.#given);
    this.#given = entry;
    this.#change(command);
    const fallback = withValues(command, "crash", valuesOf(entry, "crash"));
    if (keyOf(fallback) !== keyOf(command)) this.#fallback = fallback;
  }

  /** Has a worker parse the typed command. If that refuses it, the address and the picture stay. */
  #runTyped(words: readonly string[]): void {
    clearTimeout(this.#debounceTimer);
    resetSide(this.#current, NO_RUN);
    this.#fallback = undefined;
    this.#current.runner.start({ wants: "command", words }, (reply) => {
      if (reply.kind === "failed") {
        this.#receive(this.#current, reply);
        this.#sentence.scrollIntoView({ block: "nearest" });
      }
      if (reply.kind !== "command") return;
      // The line omits the flag PART, which selects one run of a scenario that has several.
      const part = reply.command.name === this.#address.name ? valuesOf(this.#address, PART) : [];
      this.#change(withValues(reply.command, PART, part));
    });
    this.#render();
  }

  /** Runs another command, and keeps the pinned run. */
  #change(command: Command, addsHistoryEntry = true): void {
    const address = { name: command.name, flags: command.flags, pinned: this.#address.pinned };
    this.#host.onAddress(address, addsHistoryEntry);
    this.#givenByRun.set(keyOf(address), this.#given);
    this.#recentFlag = "";
    const error = lengthError(addressText(address));
    if (error !== undefined) return this.refuse(error);
    if (command.name !== this.#address.name) return this.open(address);
    this.#setAddress(address);
    clearTimeout(this.#debounceTimer);
    this.#debounceTimer = setTimeout(() => this.#start({ isConfirmed: false }), DEBOUNCE_MS);
  }

  /** Changes one flag and reruns. After a change of crashes, the animation resumes at the current moment. */
  #set(flag: string, values: readonly string[]): void {
    this.#resumeAt = flag === "crash" ? this.#timeline.time : 0;
    const command =
      flag === "nodes" ? withCrashesBelow(this.#address, Number(values[0])) : this.#address;
    const addsHistoryEntry = flag === "crash" || flag !== this.#recentFlag;
    this.#change(withValues(command, flag, values), addsHistoryEntry);
    this.#recentFlag = flag;
    clearTimeout(this.#recentFlagTimer);
    this.#recentFlagTimer = setTimeout(() => (this.#recentFlag = ""), HISTORY_MERGE_MS);
  }

  /** Undoes the crashes of a node that is down. Any other node crashes now, and keeps only its crashes that end. */
  #toggleCrash(node: number, isDown: boolean): void {
    const kept = valuesOf(this.#address, "crash").filter(
      (crash) => !crash.startsWith(`${node}@`) || (!isDown && crash.includes("..")),
    );
    this.#set("crash", isDown ? kept : [...kept, `${node}@${this.#timeline.momentText()}`]);
  }

  /** Pins the current run if none is pinned, and unpins otherwise. */
  #togglePin(): void {
    const { name, flags, pinned } = this.#address;
    const current = this.#current;
    const isPinning = pinned === undefined;
    this.#pinned.runner.stop();
    // The line may still hold a command that was refused.
    if (current.key === NO_RUN) this.#receipt.show(this.#address);
    // A finished run is pinned with its result. For an unfinished one, `#start` below begins a run of its own.
    if (isPinning && current.end?.kind === "done") {
      Object.assign(this.#pinned, { key: current.key, record: current.record, end: current.end });
    } else {
      resetSide(this.#pinned, NO_RUN);
    }
    this.#address = { ...this.#address, pinned: isPinning ? { name, flags } : undefined };
    this.#recentFlag = "";
    const addsHistoryEntry = true;
    this.#host.onAddress(this.#address, addsHistoryEntry);
    this.#start({ isConfirmed: false });
  }

  /** Stores the playback position in the URL. */
  #saveMoment(): void {
    const at = this.#timeline.isAtEnd ? undefined : this.#timeline.momentText();
    this.#address = { ...this.#address, at };
    const addsHistoryEntry = false;
    this.#host.onAddress(this.#address, addsHistoryEntry);
  }

  /** Adopts the address, discards the current run if its command differs, and renders. It starts no run. */
  #setAddress(address: Address): void {
    this.#address = address;
    this.#fallback = undefined;
    if (keyOf(address) !== this.#current.key) {
      this.#current.runner.stop();
      resetSide(this.#current, NO_RUN);
      this.#progress = 0;
      this.#receipt.show(address);
    }
    const crashes = valuesOf(address, "crash");
    const chips = crashes.map((crash, index) => {
      const chip = button("pg-chip", `crash ${crash}`, () => {
        this.#set("crash", crashes.toSpliced(index, 1));
        this.#pin.focus();
      });
      chip.setAttribute("aria-label", `Undo crash ${crash}`);
      return chip;
    });
    this.#chips.replaceChildren(...chips);
    this.#render();
  }

  /** Starts each run that has not started. With `isConfirmed`, also restarts a run that waits for the reader. */
  #start({ isConfirmed }: { readonly isConfirmed: boolean }): void {
    // The current run wants "all" replies, including the animation. The pinned run needs only its "record" of results.
    const sides = [
      [this.#current, this.#address, "all"],
      [this.#pinned, this.#address.pinned, "record"],
    ] as const;
    for (const [side, command, wants] of sides) {
      const isStarted = side.key === keyOf(command) && command !== undefined;
      const isNowConfirmed = isConfirmed && side.end?.kind === "waiting";
      if (isStarted && !isNowConfirmed) continue;
      side.runner.stop();
      resetSide(side, keyOf(command));
      if (side === this.#current) this.#progress = 0;
      if (command === undefined) continue;
      side.runner.start({ command, wants, isAllowed: isConfirmed }, (reply) =>
        this.#receive(side, reply),
      );
    }
    this.#render();
  }

  /** Handles the Stop button: keeps the results so far, and marks unfinished runs as waiting. */
  #stopByUser(): void {
    clearTimeout(this.#debounceTimer);
    // A run that was still waiting for the debounce has no key yet. Give it one, so that it counts as stopped too.
    this.#current.key = keyOf(this.#address);
    for (const side of [this.#current, this.#pinned]) {
      side.runner.stop();
      if (side.key !== NO_RUN) side.end ??= { kind: "waiting", text: "The run was stopped." };
    }
    this.#render();
  }

  /** Handles a worker's reply. Records and ends are stored for both runs; the rest matter only for the current run. */
  #receive(side: Side, reply: Reply): void {
    const fallback = reply.kind === "failed" && side === this.#current ? this.#fallback : undefined;
    if (fallback !== undefined) {
      this.#change(fallback, /* addsHistoryEntry */ false);
    } else if (reply.kind === "record") {
      side.record = reply.record;
      this.#render();
    } else if (isEnd(reply)) {
      side.end = reply;
      this.#render();
    } else if (side === this.#current) {
      this.#showUpdate(reply);
    }
  }

  #showUpdate(reply: Reply): void {
    if (reply.kind === "progress") {
      this.#progress = reply.trials;
      this.#showProgress();
    } else if (reply.kind === "film") {
      this.#showFilm(reply.film);
    } else if (reply.kind === "messages") {
      this.#network.addMessages(reply.messages, (time) => this.#timeline.timeText(time));
    } else {
      if (reply.kind === "described") this.#setDescription(reply.description);
      this.#render();
    }
  }

  #setDescription(description: Description): void {
    this.#description = description;
    this.#runTitle.textContent = titleWithSize(description.title, description.nodes);
    this.#controls.show(description);
  }

  /** Shows a film, which is the recorded animation of the first trial. */
  #showFilm(film: Film): void {
    // The address may name a moment to show: a duration, or a plain number of rounds.
    const { at } = this.#address;
    const moment = at === undefined ? undefined : (quantityIn("ms", at) ?? Number(at));

    this.#network.show(film);
    this.#timeline.pause();
    this.#timeline.show(film);
    if (moment !== undefined && Number.isFinite(moment)) {
      this.#timeline.seek(moment);
    } else if (prefersReducedMotion()) {
      this.#timeline.seek(film.until);
    } else {
      // Start a little early, so that the reader sees a new crash happen.
      const leadTime = film.until / 20;
      this.#timeline.seek(Math.min(this.#resumeAt, film.until) - leadTime);
      this.#timeline.play();
    }
  }

  #render(): void {
    const { record, end } = this.#current;
    const isPinned = this.#address.pinned !== undefined;
    const isRunning = end === undefined || (isPinned && this.#pinned.end === undefined);
    const trialsDone = record?.arms[0]!.trials.length ?? 0;
    this.#pin.textContent = isPinned ? "Unpin" : "Pin this run to compare";
    this.#pin.setAttribute("aria-pressed", String(isPinned));
    this.element.dataset["state"] = isRunning ? "running" : end.kind;
    this.element.classList.toggle("pg-stale", record === undefined || end?.kind === "failed");
    this.#progress = Math.max(this.#progress, trialsDone);
    if (isRunning) this.#showProgress();
    else {
      this.#network.progress(undefined);
      this.#status.replaceChildren(...this.#statusOf(trialsDone));
    }
    this.#showOutcome(record, end, isRunning);
  }

  /** Shows the current run's error, its result, a "Run it" button, or a hint that it is still busy. */
  #showOutcome(record: RunRecord | undefined, end: End | undefined, isRunning: boolean): void {
    this.#sentence.classList.toggle("pg-wrong", end?.kind === "failed");
    // `overlay` replaces what lies on top of the picture, so a call without arguments removes that.
    if (end?.kind === "failed") {
      this.#sentence.textContent = `hearsay: ${end.text}`;
      this.#clearResult();
      this.#network.overlay();
    } else if (record !== undefined) {
      this.#network.overlay();
      this.#showResult(record, isRunning);
    } else if (end?.kind === "waiting") {
      this.#sentence.textContent = end.text;
      this.#clearResult();
      this.#network.overlay(button("primary", "Run it", () => this.#start({ isConfirmed: true })));
    } else if (this.#network.isEmpty) {
      this.#network.overlay(make("span.pg-hint", {}, BUSY));
    } else {
      this.#network.overlay();
    }
  }

  #clearResult(): void {
    for (const part of [this.#facts, this.#notes]) part.replaceChildren();
  }

  #showProgress(): void {
    const { trials = 1 } = this.#description ?? {};
    const share = Math.min(1, this.#progress / trials);
    const trial = Math.floor(this.#progress) + 1;
    this.#network.progress(share);
    this.#progressText.textContent =
      this.#description === undefined || trial > trials
        ? "Running … "
        : `Trial ${trial} of ${trials}, ${Math.floor(100 * share)}\u00a0% done. `;
    if (this.#status.firstChild === this.#progressText) return;
    this.#status.replaceChildren(this.#progressText, this.#stopButton);
  }

  /** The status line once nothing runs: the number of trials, and why a run is unfinished if one is. */
  #statusOf(trialsDone: number): (string | Node)[] {
    if (trialsDone === 0) return [];
    const counted = `${plural(trialsDone, "trial")} in this browser. `;
    const pinnedEnd = this.#pinned.end;
    const unfinished = [this.#current.end, pinnedEnd].find(
      (end) => end !== undefined && end.kind !== "done",
    );
    if (unfinished === undefined) {
      const isSameAsPinned = this.#current.key === this.#pinned.key;
      return [counted, isSameAsPinned ? "Pinned: now change a setting." : ""];
    }
    const text = `${counted}${unfinished === pinnedEnd ? "The pinned run: " : ""}${unfinished.text} `;
    return unfinished.kind === "failed"
      ? [text]
      : [text, button("pg-quiet", "Run all", () => this.#start({ isConfirmed: true }))];
  }

  #showResult(record: RunRecord, isRunning: boolean): void {
    const pinned = this.#current.key === this.#pinned.key ? undefined : this.#pinned.record;
    const { sentence, facts, notes, round } = answerFor(record, pinned);
    const digest = digestOf(record);
    // The verdict says whether the digest matches the one that the address expects.
    const verdict = verdictOf(digest, this.#address, this.#host.version);
    const backendsDisagree = record.agreement.digestsEqual === false;
    const text = backendsDisagree ? "hearsay: the backends disagree: digests differ" : sentence;
    if (this.#sentence.textContent !== text) this.#sentence.textContent = text;
    this.#sentence.classList.toggle("pg-long", text.length > LONG_SENTENCE);
    this.#facts.innerHTML = factTiles(backendsDisagree ? [] : facts);
    this.#receipt.showDigest(digest, verdict);
    if (verdict.state === "wrong" && !isRunning)
      this.#status.prepend(make("b.pg-wrong", {}, `${verdict.text} `));
    const allNotes = [...(isRunning ? [] : notes), ...this.#description!.notes];
    this.#notes.replaceChildren(...allNotes.map((note) => make("li", {}, note)));
    // A run that times both backends shows speed bars instead of the curve and the animation.
    if (round === undefined) return this.#timeline.draw(curvesFor(record, pinned));
    this.#timeline.hide();
    this.#network.cover("Time of each part of a round on this device", raceOf(round));
  }
}
