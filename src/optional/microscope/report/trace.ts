/**
 * A recording prepared for the microscope, the page that steps through a trial message by message: steps in order
 * of time, messages to draw, and the nodes' state at any step.
 *
 * A step is a recorded event at the time `at`. Its kind shows in its fields:
 * - `message`: a node sends the message with this ID.
 * - `knows`: a node's state changes. The new values are a `Known`, such as { role: "leader" } or { "5": "suspected" }.
 * - `is`: a node goes down, comes up or is paused.
 * - `log`: a node prints a line.
 * If the arrival of a message triggered a send or a change, the step has that message's ID in `after`.
 */
import type {
  Known,
  Recording,
  RecordingHeading,
  SeenChange,
  SeenEvent,
  SeenLog,
  SeenMessage,
} from "../records/record.js";

/** Whether a value is good or bad news. It decides colour and symbol. */
export type Tone = "plain" | "good" | "doubt" | "bad";

/** The tones of values that protocols keep in their state: flags, roles in an election, and the health of a peer. */
const TONE_BY_VALUE: Readonly<Record<string, Tone>> = {
  true: "good",
  leader: "good",
  suspected: "doubt",
  candidate: "doubt",
  asking: "doubt",
  dead: "bad",
  down: "bad",
};
/** The values that nodes start with. As a state they are plain, but a change back to one of them is good news. */
const INITIAL_VALUES = new Set(["alive", "up"]);
/** In ascending order of importance. */
export const TONES: readonly Tone[] = ["plain", "good", "doubt", "bad"];

export function toneOf(value: Known[string] | undefined): Tone {
  return Object.hasOwn(TONE_BY_VALUE, String(value)) ? TONE_BY_VALUE[String(value)]! : "plain";
}
/** The tone of a state change ("news"): that of its most important value, and at least "good". */
export function toneOfNews(knows: Known): Tone {
  const tones = Object.values(knows).map((value) =>
    INITIAL_VALUES.has(String(value)) ? "good" : toneOf(value),
  );
  return mostImportant(["good", ...tones]);
}
/** The tone of everything that a node knows at a time. */
function toneOfState(knows: Known): Tone {
  return mostImportant(Object.values(knows).map(toneOf));
}
function mostImportant(tones: readonly Tone[]): Tone {
  return TONES.findLast((tone) => tones.includes(tone)) ?? "plain";
}

/** A message as a line in the diagram. It starts at the sender, and ends where the message is received or lost. */
export interface Line {
  readonly seen: SeenMessage;
  /** An index into `Trace.kinds`. */
  readonly kind: number;
  /** The time at which the line ends. */
  readonly end: number;
  /** Where the line ends, as a node index. A message lost in transit stops half a node short of its receiver. */
  readonly target: number;
  /** The tone of the news that the message brought; undefined if it brought nothing new. */
  readonly news?: Tone;
}

/** A period during which a node keeps the same tone and fate. */
interface Span {
  readonly node: number;
  readonly from: number;
  readonly until: number;
  readonly tone: Tone;
  readonly fate: Fate;
}
type Fate = "up" | "down" | "paused";
type Mark = Exclude<SeenEvent, SeenMessage | SeenChange | SeenLog>;

export interface Trace {
  readonly heading: RecordingHeading;
  /** The kinds of messages, in the order in which they first appear. */
  readonly kinds: readonly string[];
  /** One per message, in order of sending. Message IDs start at 1, so a message is at index ID - 1. */
  readonly lines: readonly Line[];
  /** The longest duration of any line. */
  readonly slowest: number;
  /** What each node knows before the first step. */
  readonly first: readonly Known[];
  readonly steps: readonly SeenEvent[];
  readonly changes: readonly SeenChange[];
  /** Events of the cluster or of one node: crashes, pauses, partitions, a violated invariant. */
  readonly marks: readonly Mark[];
  readonly spans: readonly Span[];
  /** What the nodes printed, each line with the index of its step. */
  readonly log: readonly { readonly index: number; readonly line: SeenLog }[];
  /** The keys of the nodes' state. Keys that are node IDs come last, in numeric order. */
  readonly names: readonly string[];
}

export function traceOf({ heading, events }: Recording): Trace {
  const { initialStates, steps } = splitOffInitialStates(events, heading.nodes);
  const messages = steps.filter((step) => "message" in step);
  const kinds = [...new Set(messages.map(({ kind }) => kind))];
  const lines = linesOf(messages, steps, kinds);
  return {
    heading,
    kinds,
    lines,
    slowest: lines.reduce((most, { seen, end }) => Math.max(most, end - seen.at), 0),
    first: initialStates,
    steps,
    changes: steps.filter((step) => "knows" in step),
    marks: steps.filter(
      (step): step is Mark => !("knows" in step || "message" in step || "log" in step),
    ),
    log: steps.flatMap((line, index) => ("log" in line ? [{ index, line }] : [])),
    spans: spansOf(initialStates, steps, heading.until),
    names: stateKeysOf(events),
  };
}

/** A node's first untriggered change at time 0 is its initial state. All other events are steps. */
function splitOffInitialStates(
  events: readonly SeenEvent[],
  nodes: number,
): { initialStates: Known[]; steps: SeenEvent[] } {
  const initialStates: Known[] = Array.from({ length: nodes }, () => ({}));
  const isInitialState = (event: SeenEvent): event is SeenChange =>
    "knows" in event &&
    event.at === 0 &&
    event.after === undefined &&
    Object.keys(initialStates[event.node]!).length === 0;
  const steps: SeenEvent[] = [];
  for (const event of events) {
    if (isInitialState(event)) initialStates[event.node] = event.knows;
    else steps.push(event);
  }
  return { initialStates, steps };
}

function stateKeysOf(events: readonly SeenEvent[]): string[] {
  const keys = new Set(
    events.flatMap((event) => ("knows" in event ? Object.keys(event.knows) : [])),
  );
  return [...keys].sort((a, b) => {
    if (isNode(a) !== isNode(b)) return isNode(a) ? 1 : -1;
    // Keys that are not numbers give NaN, and keep their order.
    const difference = Number(a) - Number(b);
    return Number.isNaN(difference) ? 0 : difference;
  });
}

/** Whether a state key is a node ID. */
export function isNode(name: string): boolean {
  return /^\d+$/.test(name);
}

function linesOf(
  messages: readonly SeenMessage[],
  steps: readonly SeenEvent[],
  kinds: readonly string[],
): Line[] {
  const news = new Map<number, Tone>();
  for (const step of steps) {
    if ("knows" in step && step.after !== undefined) news.set(step.after, toneOfNews(step.knows));
  }
  // A message lost in transit has no arrival time, so its line lasts for half the median delay.
  const delays = messages.flatMap(({ at, arrives }) =>
    arrives === undefined ? [] : [arrives - at],
  );
  const medianDelay = delays.sort((a, b) => a - b)[delays.length >>> 1] ?? 1;
  return messages.map((seen) => {
    const { at, arrives, from, to, message } = seen;
    const tone = news.get(message);
    return {
      seen,
      kind: kinds.indexOf(seen.kind),
      end: arrives ?? at + medianDelay / 2,
      target: arrives === undefined ? to + 0.5 * Math.sign(from - to) : to,
      ...(tone === undefined ? {} : { news: tone }),
    };
  });
}

function spansOf(
  initialStates: readonly Known[],
  steps: readonly SeenEvent[],
  end: number,
): Span[] {
  const spans: Span[] = [];
  const known = initialStates.map((knows) => ({ ...knows }));
  // Each node's current span, which lasts to the end unless a step closes it.
  const open = initialStates.map((knows, node): Span => {
    return { node, from: 0, until: end, tone: toneOfState(knows), fate: "up" };
  });
  /** Closes the node's open span at `time`, and opens one with the new tone or fate. */
  const startSpan = (node: number, time: number, update: Partial<Span>): void => {
    const span = open[node]!;
    if (time > span.from) spans.push({ ...span, until: time });
    open[node] = { ...span, from: time, ...update };
  };
  for (const step of steps) {
    if ("is" in step) startSpan(step.node, step.at, { fate: step.is });
    if (!("knows" in step)) continue;
    Object.assign(known[step.node]!, step.knows);
    const tone = toneOfState(known[step.node]!);
    if (tone !== open[step.node]!.tone) startSpan(step.node, step.at, { tone });
  }
  return [...spans, ...open];
}

/**
 * The IDs of the messages that led to a step, latest first: its trigger, the message that informed that trigger's
 * sender, and so on.
 */
export function causesOf({ steps, lines }: Trace, index: number): ReadonlySet<number> {
  const causes = new Set<number>();
  let step = steps[index];
  let stepIndex = index;
  while (step !== undefined) {
    const cause: number | undefined =
      "after" in step ? step.after : learnedFrom(steps, stepIndex, step);
    if (cause === undefined || causes.has(cause)) return causes;
    causes.add(cause);
    step = lines[cause - 1]?.seen;
    stepIndex = steps.indexOf(step!);
  }
  return causes;
}

/** The cause of a send that no message triggered: the ID of the message behind the sender's latest state change. */
function learnedFrom(
  steps: readonly SeenEvent[],
  stepIndex: number,
  step: SeenEvent,
): number | undefined {
  if (!("message" in step)) return undefined;
  for (let index = stepIndex - 1; index >= 0; index--) {
    const earlier = steps[index]!;
    if ("knows" in earlier && earlier.node === step.from) return earlier.after;
  }
  return undefined;
}

/** The state of all nodes, which can move step by step in either direction. */
export class StateCursor {
  /** The index of the last step that is applied; -1 before the first. */
  at = -1;
  /** What each node knows after that step. */
  readonly now: Known[];
  readonly fates: Fate[];
  readonly #steps: readonly SeenEvent[];
  /** By step index: the state or fate that the step replaced, for undoing it. */
  readonly #replaced: (Known | Fate | undefined)[] = [];

  constructor({ first, steps }: Trace) {
    this.now = [...first];
    this.fates = first.map(() => "up");
    this.#steps = steps;
  }

  goTo(index: number): void {
    while (this.at < index) this.#apply(++this.at);
    while (this.at > index) this.#undo(this.at--);
  }

  #apply(index: number): void {
    const step = this.#steps[index]!;
    if ("knows" in step) {
      this.#replaced[index] = this.now[step.node]!;
      this.now[step.node] = { ...this.now[step.node], ...step.knows };
    } else if ("is" in step) {
      this.#replaced[index] = this.fates[step.node]!;
      this.fates[step.node] = step.is;
    }
  }

  #undo(index: number): void {
    const step = this.#steps[index]!;
    const replaced = this.#replaced[index];
    if ("knows" in step) this.now[step.node] = replaced as Known;
    else if ("is" in step) this.fates[step.node] = replaced as Fate;
  }
}

/** Splits sorted node IDs into ranges of consecutive IDs: [1, 2, 3, 7] gives [[1, 3], [7, 7]]. */
export function rangesOf(nodes: readonly number[]): [number, number][] {
  const firsts = nodes.filter((node, place) => nodes[place - 1] !== node - 1);
  const lasts = nodes.filter((node, place) => nodes[place + 1] !== node + 1);
  return firsts.map((first, range) => [first, lasts[range]!]);
}
