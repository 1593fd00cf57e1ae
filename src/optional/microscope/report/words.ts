/**
 * Describes individual steps, and a whole recording, in sentences. A step is a recorded event. Its kind shows in a
 * field: `message` (a send), `knows` (new values of a node's state), `is` (a node goes down, up or is paused), `apart`
 * (a partition), `log` (printed output) or `broken` (a violated invariant).
 *
 * `trace.lines` has a `Line` for each message. Its `seen` is the send, and its `news` is set if the message changed the
 * receiver's state. `trace.changes` has only the `knows` steps.
 */
import type { Known, SeenEvent, SeenLog, SeenMessage } from "../records/record.js";
import { withNodeNames } from "../../../shared/node-names.js";
import { formatCount } from "../../../shared/units.js";
import type { Fact } from "../../../report/facts.js";
import { plural } from "../../../report/format.js";
import { rangesOf, isNode, StateCursor, toneOf, type Line, type Trace } from "./trace.js";

type Unit = "ms" | "rounds";

/** The start of an HTTP request ("GET /path HTTP/1.1") or response ("HTTP/1.1"). */
const HTTP_START = /^([A-Z]+ \S+ )?HTTP\/1\.[01]\b/;
/** Captures what follows the blank line, in text whose line breaks `contentText` has written as \r\n. */
const HTTP_BODY = /(?:\\r\\n){2}(.*)/;

/** A time or a duration: "4,115 ms", "3 rounds". Round 0 is "the start". */
export function timeText(at: number, unit: Unit): string {
  if (unit === "rounds")
    return at === 0 ? "the start" : `${rounded(at)} ${at === 1 ? "round" : "rounds"}`;
  return `${at >= 100 ? formatCount(at) : rounded(at)}\u202fms`;
}
/** In seconds from 1 s on. The default number of `digits` suits headlines. */
export function shortTime(at: number, unit: Unit, digits = 3): string {
  if (unit === "rounds") return timeText(at, unit);
  if (at === 0) return "0\u202fs";
  return at < 1000 ? `${rounded(at)}\u202fms` : `${Number((at / 1000).toPrecision(digits))}\u202fs`;
}
function rounded(value: number): string {
  return String(Math.round(value * 100) / 100);
}

/** Describes one step. Message IDs (`message`, `after`) start at 1, so a message's line is at index ID - 1. */
export function stepText({ heading, lines }: Trace, step: SeenEvent): string {
  if ("message" in step) {
    const content = withNodeNames(contentText(step), heading.nodes);
    const sent = `Node ${step.from} sends ${step.kind} to node ${step.to}${packetText(step)}.`;
    const delivery = deliveryText(lines[step.message - 1]!, heading.unit);
    return `${sent} ${delivery}${content === "" ? "" : ` Content: ${content}`}`;
  }
  if ("knows" in step) {
    // `after` is the message that triggered the change. A recording that omits its beginning resumes at `heading.from`,
    // with a step that lists each node's state.
    if (step.after === undefined && step.at === heading.from)
      return `Node ${step.node} knows: ${knownText(step.knows)}.`;
    if (step.after === undefined)
      return `Node ${step.node} changes by itself: ${knownText(step.knows)}.`;
    const { from } = lines[step.after - 1]!.seen;
    return `Node ${step.node} learns from node ${from}: ${knownText(step.knows)}.`;
  }
  if ("is" in step) {
    if (step.cause !== undefined) return `Node ${step.node} dies: ${step.cause}.`;
    const fate = { down: "goes down", paused: "is paused", up: "is up again" }[step.is];
    return `Node ${step.node} ${fate}.`;
  }
  if ("apart" in step) {
    if (step.apart.length === 0) return "The partition has healed.";
    return `The network is partitioned between ${nodesText(step.apart)} and the rest.`;
  }
  if ("log" in step) return `Node ${step.node} prints: ${step.log}`;
  return `${violationSubject(step.node)}: ${step.broken}.`;
}

function deliveryText({ seen, news }: Line, unit: Unit): string {
  const { at, to, arrives, lost, bytes, twice } = seen;
  if (lost === "on its way") return "It is lost in transit.";
  if (lost === "at a closed port") return `It is lost: node ${to} is not listening for it.`;
  if (lost !== undefined)
    return `It is lost at the receiver: node ${to} is down or its queue is full.`;
  // Only packets of real programs have `bytes`. The state that such a program reports is called its view.
  const effect = bytes === undefined ? " and brings news" : " and changes the view";
  const arrival = `It arrives${twice ? " twice" : ""} after ${timeText(arrives! - at, unit)}`;
  return news === undefined ? `${arrival}.` : `${arrival}${effect}.`;
}

/** " (port 7000, 24 bytes)". */
function packetText({ port, bytes }: SeenMessage): string {
  if (bytes === undefined) return "";
  return ` (${port === undefined ? "" : `port ${port}, `}${plural(bytes, "byte")})`;
}

/**
 * The first bytes of a message on one line. It ends with … if the message has more.
 * A recording holds any binary prefix in `hex`, and the rest in `json` or `text`. `bytes` is the message's full size.
 */
export function contentText({ hex = "", json, text, bytes = 0 }: SeenMessage): string {
  const spacedHex = hex.replace(/..(?!$)/g, "$& ");
  const readable = json === undefined ? (text ?? "") : JSON.stringify(json);
  const recordedBytes = hex.length / 2 + new TextEncoder().encode(readable).length;
  const isTruncated = json === undefined && recordedBytes < bytes;
  // Show tabs and line breaks as \t, \r and \n.
  const escaped = readable.replace(/[\t\r\n]/g, (space) => JSON.stringify(space).slice(1, -1));
  const content = [spacedHex, escaped].filter(Boolean).join(" ");
  return isTruncated ? `${content}…` : content;
}

/** A message's content without its type: "term 4" for {"type":"vote","term":4}. */
export function briefContent(message: SeenMessage): string {
  const { json, kind } = message;
  if (typeof json !== "object" || json === null || Array.isArray(json)) {
    const text = contentText(message);
    // For HTTP, show only the body: the label already covers the start line, and the headers are too long.
    if (HTTP_START.test(text)) return HTTP_BODY.exec(text)?.[1] ?? "";
    return text.startsWith(kind) ? text.slice(kind.length).trim() : text;
  }
  const others = Object.entries(json).filter(([, value]) => value !== kind);
  return others.map(([name, value]) => `${name} ${JSON.stringify(value)}`).join(", ");
}

/** What a whole cluster violates may also be a liveness property. */
function violationSubject(node: number | undefined): string {
  return node === undefined
    ? "The cluster violates a property"
    : `Node ${node} violates an invariant`;
}

/** "4,115 ms  node 2  elected". */
export function logLine({ at, node, log }: SeenLog, unit: Unit): string {
  return `${timeText(at, unit)}  node ${node}  ${log}`;
}

/** "node 5 is suspected", "role leader, term 3". */
export function knownText(knows: Known): string {
  const parts = Object.entries(knows).map(([name, value]) =>
    isNode(name) ? `node ${name} is ${String(value)}` : `${name} ${valueText(value)}`,
  );
  return parts.join(", ");
}

export function valueText(value: Known[string] | undefined): string {
  if (value === undefined || value === "") return "–";
  if (typeof value === "boolean") return value ? "yes" : "no";
  if (typeof value === "string") return value;
  return String(Number.isSafeInteger(value) ? value : Number(value.toPrecision(4)));
}

function nodesText(nodes: readonly number[]): string {
  if (nodes.length === 1) return `node ${nodes[0]}`;
  const ranges = rangesOf(nodes).map(([first, last]) =>
    first === last ? `${first}` : `${first} to ${last}`,
  );
  return `nodes ${ranges.join(", ")}`;
}

export interface Story {
  /** What the page is about. */
  readonly question: string;
  readonly answer: string;
  readonly facts: readonly Fact[];
  readonly notes: readonly string[];
}

/** The top of the page. Its answer is the most notable thing in the trace, from a violated invariant downwards. */
export function storyOf(trace: Trace): Story {
  const { title, nodes } = trace.heading;
  return {
    question: `${title}: which messages do ${plural(nodes, "node")} send?`,
    answer:
      violationText(trace) ??
      deathText(trace) ??
      crashText(trace) ??
      spreadText(trace) ??
      messageCountText(trace),
    facts: messageFacts(trace),
    notes: notesOf(trace),
  };
}

/** The recording's own notes, and a note if it omits the end (`isWhole` is false) or the beginning (`from` is set). */
function notesOf({ heading }: Trace): string[] {
  const { isWhole, from, unit } = heading;
  const notes = [...(heading.notes ?? [])];
  if (!isWhole) notes.push("The run continued, but this page has no room for more messages.");
  if (from !== undefined)
    notes.push(
      `This page has no room for all messages. Before ${shortTime(from, unit)}, only faults are shown.`,
    );
  return notes;
}

/** The numbers of messages that were sent, that brought news, and that were lost in each way. */
function messageFacts({ heading, lines }: Trace): Fact[] {
  const { isWhole, from, until, unit } = heading;
  const end = shortTime(until, unit);
  const span = from === undefined ? `in ${end}` : `from ${shortTime(from, unit)} to ${end}`;
  const sent = isWhole ? { name: `Messages ${span}` } : { name: "Messages", cutShortAt: end };
  const newsCount = lines.filter((line) => line.news !== undefined).length;
  const facts: Fact[] = [
    { ...sent, unit: "count", value: lines.length },
    { name: "Brought news", unit: "count", value: newsCount },
  ];
  const addLosses = (name: string, where: SeenMessage["lost"]): void => {
    const value = lines.filter(({ seen }) => seen.lost === where).length;
    if (value > 0) facts.push({ name, unit: "count", value });
  };
  addLosses("Lost in transit", "on its way");
  addLosses("Lost: receiver down or queue full", "at its receiver");
  addLosses("Lost at a closed port", "at a closed port");
  return facts;
}

function violationText({ steps, heading }: Trace): string | undefined {
  const last = steps.at(-1);
  if (last === undefined || !("broken" in last)) return undefined;
  return `${violationSubject(last.node)} after ${shortTime(last.at, heading.unit)}: ${last.broken}.`;
}

/** Describes the first node that died from an error in its own program. */
function deathText({ steps, heading: { unit } }: Trace): string | undefined {
  const [first, ...others] = steps
    .filter((step) => "is" in step)
    .filter(({ cause }) => cause !== undefined);
  if (first === undefined) return undefined;
  const which = others.length === 0 ? "" : `, the first of ${others.length + 1},`;
  return `Node ${first.node}${which} died after ${shortTime(first.at, unit)}: ${first.cause}.`;
}

/** The step in which a node goes down. */
type Crash = Extract<SeenEvent, { is: string }>;

/**
 * The first crash, and who considers the node dead while it is down, as the table of the nodes' states shows it. If the
 * nodes keep no state about the crashed node, the next leader.
 */
function crashText(trace: Trace): string | undefined {
  const { steps, heading, names } = trace;
  const fates = steps.filter((step) => "is" in step);
  const crash = fates.find((step) => step.is === "down");
  if (crash === undefined) return undefined;
  // A node keeps what it knows about a peer under the peer's ID, as in { "5": "dead" }.
  const name = String(crash.node);
  if (!names.includes(name)) return nextLeaderText(trace, crash);
  const restart = fates
    .slice(fates.indexOf(crash))
    .find(({ node, is }) => node === crash.node && is !== "down");
  const end = restart === undefined ? steps.length : steps.indexOf(restart);
  const cursor = new StateCursor(trace);
  cursor.goTo(end - 1);
  const survivors = cursor.fates.flatMap((fate, node) => (fate === "down" ? [] : node));
  let knowing = 0;
  for (let index = steps.indexOf(crash); index < end; index++) {
    cursor.goTo(index);
    knowing = survivors.filter((node) => toneOf(cursor.now[node]![name]) === "bad").length;
    if (knowing > 0 && knowing === survivors.length)
      return `All nodes know of the crash ${sinceCrashText(steps[index]!.at, crash, heading.unit)}.`;
  }
  const when = restart === undefined ? "when the recording ends" : "when it returns";
  return knowing === 0
    ? `No surviving node considers node ${name} dead ${when}.`
    : `Only ${knowing} of ${survivors.length} nodes know that node ${name} is down ${when}.`;
}

function nextLeaderText({ steps, heading }: Trace, crash: Crash): string | undefined {
  const election = steps
    .slice(steps.indexOf(crash))
    .filter((step) => "knows" in step)
    .find(({ knows }) => knows.role === "leader");
  if (election === undefined) return undefined;
  return `Node ${election.node} is the leader ${sinceCrashText(election.at, crash, heading.unit)}.`;
}

/** "1.2 s after node 5 goes down". */
function sinceCrashText(at: number, crash: Crash, unit: Unit): string {
  const crashWords = `node ${crash.node} goes down`;
  if (at === crash.at) return `as soon as ${crashWords}`;
  return `${shortTime(at - crash.at, unit)} after ${crashWords}`;
}

/** Describes how far a rumor, or the decided entries of a log, have spread by the end. */
function spreadText(trace: Trace): string | undefined {
  const cursor = new StateCursor(trace);
  cursor.goTo(trace.steps.length - 1);
  const finalStates = cursor.now;
  return rumorText(trace, finalStates) ?? decidedText(trace, finalStates);
}

/** For protocols whose nodes report `informed`: whether they know the rumor. */
function rumorText(trace: Trace, finalStates: readonly Known[]): string | undefined {
  if (!finalStates.some((knows) => "informed" in knows)) return undefined;
  const { nodes } = trace.heading;
  const knowingCount = finalStates.filter(({ informed }) => informed === true).length;
  const who = knowingCount === nodes ? `All ${nodes}` : `${knowingCount} of ${nodes}`;
  return `${who} nodes know the rumor after ${lastChangeTime(trace, "informed", true)}.`;
}

/** For protocols whose nodes report `decided`: the number of log entries that they know to be decided. */
function decidedText(trace: Trace, finalStates: readonly Known[]): string | undefined {
  const { nodes } = trace.heading;
  const mostDecided = Math.max(...finalStates.map(({ decided = 0 }) => Number(decided)));
  // A program's `decided` may be any text, which makes the maximum NaN.
  if (Number.isNaN(mostDecided) || mostDecided <= 0) return undefined;
  const knowingCount = finalStates.filter(({ decided }) => decided === mostDecided).length;
  const who =
    knowingCount === nodes ? `all ${nodes} nodes know` : `${knowingCount} of ${nodes} nodes know`;
  const what = mostDecided === 1 ? "1 entry is" : `${formatCount(mostDecided)} entries are`;
  return `After ${lastChangeTime(trace, "decided", mostDecided)} ${who} that ${what} decided.`;
}

/** The last time at which any node set `name` to `value`, as text. */
function lastChangeTime({ changes, heading }: Trace, name: string, value: unknown): string {
  const last = changes.findLast(({ knows }) => knows[name] === value);
  return shortTime(last?.at ?? 0, heading.unit);
}

function messageCountText({ lines, heading: { nodes, until, unit } }: Trace): string {
  return `${plural(nodes, "node")} send ${plural(lines.length, "message")} in ${shortTime(until, unit)}.`;
}
