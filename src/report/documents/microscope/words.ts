/** Describes individual steps, and a whole recording, in sentences. */
import type { Known, SeenEvent, SeenLog, SeenMessage } from "../../../records/microscope/record.js";
import { withNodeNames } from "../../../shared/node-names.js";
import { formatCount } from "../../../shared/units.js";
import type { Fact } from "../../facts.js";
import { plural } from "../../format.js";
import { rangesOf, isNode, StateCursor, type Line, type Trace } from "./trace.js";

type Unit = "ms" | "rounds";

/** A time or a duration: "4,115 ms", "3 rounds". Round 0 is "the start". */
export function timeText(at: number, unit: Unit): string {
  if (unit === "rounds")
    return at === 0 ? "the start" : `${rounded(at)} ${at === 1 ? "round" : "rounds"}`;
  return `${at >= 100 ? formatCount(at) : rounded(at)}\u202fms`;
}
/** For headlines: three digits at most. */
export function shortTime(at: number, unit: Unit): string {
  if (unit === "rounds") return timeText(at, unit);
  if (at === 0) return "0\u202fs";
  return at < 1000 ? `${rounded(at)}\u202fms` : `${Number((at / 1000).toPrecision(3))}\u202fs`;
}
function rounded(value: number): string {
  return String(Math.round(value * 100) / 100);
}

/** Describes one step. Message IDs (`message`, `after`) start at 1, so a message's line is at index ID - 1. */
export function stepText({ heading, lines }: Trace, step: SeenEvent): string {
  if ("message" in step) {
    const content = withNodeNames(contentText(step), heading.nodes);
    const sent = `Node ${step.from} sends ${step.kind} to node ${step.to}${packetText(step)}.`;
    const fate = fateText(lines[step.message - 1]!, heading.unit);
    return `${sent} ${fate}${content === "" ? "" : ` Content: ${content}`}`;
  }
  if ("knows" in step) {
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

function fateText({ seen, news }: Line, unit: Unit): string {
  const { at, to, arrives, lost, bytes, twice } = seen;
  if (lost === "on its way") return "It is lost in transit.";
  if (lost === "at a closed port") return `It is lost: node ${to} is not listening for it.`;
  if (lost !== undefined)
    return `It is lost at the receiver: node ${to} is down or its queue is full.`;
  const effect = bytes === undefined ? " and brings news" : " and changes the view";
  return `It arrives${twice ? " twice" : ""} after ${timeText(arrives! - at, unit)}${news === undefined ? "" : effect}.`;
}

/** " (port 7000, 24 bytes)". */
function packetText({ port, bytes }: SeenMessage): string {
  if (bytes === undefined) return "";
  return ` (${port === undefined ? "" : `port ${port}, `}${plural(bytes, "byte")})`;
}

/** The first bytes of a message on one line. It ends with … if the message has more. */
export function contentText({ hex = "", json, text, bytes = 0 }: SeenMessage): string {
  const binary = hex.replace(/..(?!$)/g, "$& ");
  const words = json === undefined ? (text ?? "") : JSON.stringify(json);
  const recordedBytes = hex.length / 2 + new TextEncoder().encode(words).length;
  // Show tabs and line breaks as \t, \r and \n.
  const line = words.replace(/[\t\r\n]/g, (space) => JSON.stringify(space).slice(1, -1));
  return (
    [binary, line].filter(Boolean).join(" ") +
    (json === undefined && recordedBytes < bytes ? "…" : "")
  );
}

/** A message's content without its type: "term 4" for {"type":"vote","term":4}. */
export function briefContent(message: SeenMessage): string {
  const { json, kind } = message;
  if (typeof json !== "object" || json === null || Array.isArray(json)) {
    const text = contentText(message);
    // For HTTP, show only the body: the label already covers the start line, and the headers are too long.
    if (/^([A-Z]+ \S+ )?HTTP\/1\.[01]\b/.test(text))
      return /(?:\\r\\n){2}(.*)/.exec(text)?.[1] ?? "";
    return text.startsWith(kind) ? text.slice(kind.length).trim() : text;
  }
  const others = Object.entries(json).filter(([, value]) => value !== kind);
  return others.map(([name, value]) => `${name} ${JSON.stringify(value)}`).join(", ");
}

function violationSubject(node: number | undefined): string {
  return node === undefined
    ? "The cluster violates an invariant"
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
  const { heading, lines } = trace;
  const { title, nodes, isWhole, until, unit, from, notes = [] } = heading;
  const lostInTransit = lines.filter(({ seen }) => seen.lost === "on its way").length;
  const lostAtReceiver = lines.filter(({ seen }) => seen.lost === "at its receiver").length;
  const lostAtClosedPort = lines.filter(({ seen }) => seen.lost === "at a closed port").length;
  const news = lines.filter((line) => line.news !== undefined).length;
  const end = shortTime(until, unit);
  const span = from === undefined ? `in ${end}` : `from ${shortTime(from, unit)} to ${end}`;
  const sent = isWhole ? { name: `Messages ${span}` } : { name: "Messages", cutShortAt: end };
  const lost = Object.entries({
    "Lost in transit": lostInTransit,
    "Lost at a down or full node": lostAtReceiver,
    "Lost at a closed port": lostAtClosedPort,
  });
  const facts: Fact[] = [
    { ...sent, unit: "count", value: lines.length },
    { name: "Brought news", unit: "count", value: news },
    ...lost.flatMap(([name, value]): Fact[] =>
      value === 0 ? [] : [{ name, unit: "count", value }],
    ),
  ];
  return {
    question: `${title}: which messages do ${plural(nodes, "node")} send?`,
    answer:
      violationText(trace) ??
      deathText(trace) ??
      crashText(trace) ??
      spreadText(trace) ??
      messageCountText(trace),
    facts,
    notes: [
      ...notes,
      ...(isWhole ? [] : ["The run continued, but a page cannot show more messages."]),
      ...(from === undefined
        ? []
        : [
            `A page cannot show all messages. Before ${shortTime(from, unit)} only faults are shown.`,
          ]),
    ],
  };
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

/** The first crash, and who learned of it. */
function crashText({ steps, heading: { unit, nodes } }: Trace): string | undefined {
  const crash = steps.find((step) => "is" in step && step.is === "down");
  if (crash === undefined || !("is" in crash)) return undefined;
  const name = String(crash.node);
  const crashWords = `node ${name} goes down`;
  const since = (at: number): string =>
    at === crash.at
      ? `as soon as ${crashWords}`
      : `${shortTime(at - crash.at, unit)} after ${crashWords}`;
  const learnedAt = new Map<number, number>();
  for (const step of steps) {
    if (step.at < crash.at || !("knows" in step) || !(name in step.knows)) continue;
    const isGone = ["dead", "down"].includes(String(step.knows[name]));
    if (isGone) learnedAt.set(step.node, step.at);
    else learnedAt.delete(step.node);
  }
  const isTracked = steps.some((step) => "knows" in step && name in step.knows);
  // If the nodes keep no state about the crashed node, report the next leader instead.
  if (!isTracked) {
    const next = steps
      .slice(steps.indexOf(crash))
      .find((step) => "knows" in step && step.knows.role === "leader");
    return next && "knows" in next
      ? `Node ${next.node} is the leader ${since(next.at)}.`
      : undefined;
  }
  const down = new Set(
    steps.flatMap((step) => ("is" in step && step.is === "down" ? [step.node] : [])),
  );
  if (learnedAt.size === 0) return `No node declares node ${name} dead before the recording ends.`;
  if (learnedAt.size >= nodes - down.size)
    return `All nodes know of the crash ${since(Math.max(...learnedAt.values()))}.`;
  return `Only ${learnedAt.size} of ${nodes - down.size} nodes know that node ${name} is down when the recording ends.`;
}

/** Describes the spread of a rumor, or of decided entries. */
function spreadText(trace: Trace): string | undefined {
  const { steps, heading } = trace;
  const { nodes, unit } = heading;
  const end = new StateCursor(trace);
  end.goTo(steps.length - 1);
  const lastTime = (name: string, value: unknown): string => {
    const last = steps.findLast((step) => "knows" in step && step.knows[name] === value);
    return shortTime(last?.at ?? 0, unit);
  };
  if (end.now.some((knows) => "informed" in knows)) {
    const knowingCount = end.now.filter(({ informed }) => informed === true).length;
    const who = knowingCount === nodes ? `All ${nodes}` : `${knowingCount} of ${nodes}`;
    return `${who} nodes know the rumor after ${lastTime("informed", true)}.`;
  }
  const mostDecided = Math.max(...end.now.map(({ decided = 0 }) => Number(decided)));
  if (!(mostDecided > 0)) return undefined;
  const knowingCount = end.now.filter(({ decided }) => decided === mostDecided).length;
  const who =
    knowingCount === nodes ? `all ${nodes} nodes know` : `${knowingCount} of ${nodes} nodes know`;
  const what = mostDecided === 1 ? "1 entry is" : `${formatCount(mostDecided)} entries are`;
  return `After ${lastTime("decided", mostDecided)} ${who} that ${what} decided.`;
}

function messageCountText({ lines, heading: { nodes, until, unit } }: Trace): string {
  return `${plural(nodes, "node")} send ${plural(lines.length, "message")} in ${shortTime(until, unit)}.`;
}
