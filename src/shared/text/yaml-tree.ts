/**
 * Parses YAML and JSON into a tree with source positions, for scenarios and `advise`. There are two stages: `eventsOf`
 * turns the text into js-yaml's flat list of events, and `treeOf` nests them. An alias (`*name`) resolves to the node
 * of its anchor (`&name`), and tags are ignored. Error messages never quote the file, which may contain secrets.
 */
import {
  COLLECTION_STYLE,
  EVENT_ID,
  parseEvents,
  YAMLException,
  type Event,
  type ScalarEvent,
} from "js-yaml";
import { countBefore } from "../bisect.js";

/** Makes the error for a problem at an index of the text. */
export type Failure = (problem: string, at: number) => Error;

const NONE: readonly never[] = [];

/** A list or a mapping. The caller chooses how scalars are represented. */
export class Collection<Scalar> {
  readonly isMap: boolean;
  /** Whether it is written in brackets or braces, as in JSON. */
  readonly isFlow: boolean;
  /** The items of a list. In a mapping, each key is followed by its value. */
  items: readonly (Collection<Scalar> | Scalar)[] = NONE;
  /** `from` and `to` are indexes in the source. */
  readonly from: number;
  to: number;
  /** Whether an alias refers to this collection. */
  isAliased = false;

  constructor(isMap: boolean, isFlow: boolean, from: number) {
    this.isMap = isMap;
    this.isFlow = isFlow;
    this.from = this.to = from;
  }
}

interface TreeReader<Scalar> {
  readonly failure: Failure;
  /** @param at the scalar's end offset; an empty scalar gets that of the previous node */
  readonly scalarOf: (event: ScalarEvent, at: number) => Scalar;
  /** Returns the name of an anchor or alias, given its source range. */
  readonly nameAt: (from: number, to: number) => string;
}

/**
 * Builds the tree from the parser's events. A POP event closes the innermost open collection or document, so
 * `a: [1, 2]` arrives as DOCUMENT, MAPPING, SCALAR a, SEQUENCE, SCALAR 1, SCALAR 2, POP, POP, POP.
 * @param events emptied by this call, because they take more memory than the tree
 * @returns the content of each document
 */
export function treeOf<Scalar>(
  events: Event[],
  { failure, scalarOf, nameAt }: TreeReader<Scalar>,
): (Collection<Scalar> | Scalar)[] {
  // Each open collection is followed on the stack by its items so far, and takes them off when it closes. Before the
  // first POP of the example, `stack` is [mapping, a, list, 1, 2], and `openIndexes` is [0, 2].
  const stack: (Collection<Scalar> | Scalar)[] = [];
  const openIndexes: number[] = [];
  const anchors = new Map<string, Collection<Scalar> | Scalar>();
  /** The source offset that the events have reached. */
  let at = 0;
  events.reverse();
  for (let event; (event = events.pop()) !== undefined;) {
    if (event.type === EVENT_ID.DOCUMENT) continue;
    if (event.type === EVENT_ID.POP) {
      const index = openIndexes.pop();
      if (index === undefined) continue; // The end of a document.
      const collection = stack[index] as Collection<Scalar>;
      const firstItem = index + 1;
      if (firstItem < stack.length) collection.items = stack.splice(firstItem);
      collection.to = at;
      continue;
    }
    // An event marks a missing anchor or value by a negative offset.
    const anchor = event.anchorStart < 0 ? undefined : nameAt(event.anchorStart, event.anchorEnd);
    let node: Collection<Scalar> | Scalar | undefined;
    if (event.type === EVENT_ID.ALIAS) {
      node = anchors.get(anchor!);
      if (node instanceof Collection) node.isAliased = true;
      at = event.anchorStart - 1; // The "*" before the name.
      if (node === undefined)
        throw failure("this alias has no matching anchor earlier in the file", at);
    } else if (event.type === EVENT_ID.SCALAR) {
      if (event.valueStart >= 0) at = event.valueEnd;
      node = scalarOf(event, at);
    } else {
      at = event.start;
      const isFlow = event.style === COLLECTION_STYLE.FLOW;
      node = new Collection(event.type === EVENT_ID.MAPPING, isFlow, at);
      openIndexes.push(stack.length);
    }
    if (anchor !== undefined) anchors.set(anchor, node);
    stack.push(node);
  }
  return stack;
}

/** Budget of characters to reparse after indentation repairs, which keeps the running time linear. */
const REPARSED_CHARS_MAX = 2 ** 23;
/** Each attempt also costs this much of the budget, which limits the attempts on a short text. */
const ATTEMPT_COST_CHARS = 10_000;
/** Spaces added to a repaired line: more than any block's indentation. */
const REPAIR_INDENT = 40;

/** A copy of the source with spaces added. For "ab" padded to " a b", the two lists are [0, 1] and [0, 2]. */
interface Padded {
  readonly text: string;
  /** For each added space, in ascending order: the offset in the source at which it was inserted. */
  readonly insertions: readonly number[];
  /** For each added space: its offset in `text`. */
  readonly spaceOffsets: readonly number[];
}

/**
 * Parses YAML into events, whose positions refer to `source`.
 *
 * The Go, Java and Python parsers accept any indentation inside brackets and quotes, but the standard and js-yaml do
 * not. To accept the same files, this function indents each line that js-yaml refuses, and parses the text again.
 */
export function eventsOf(source: string, failure: Failure): Event[] {
  let padded: Padded = { text: source, insertions: [], spaceOffsets: [] };
  let reparsedChars = 0;
  for (;;) {
    try {
      const events = parseEvents(padded.text, {});
      if (padded.insertions.length > 0)
        for (const event of events) restoreSourceOffsets(event, padded);
      return events;
    } catch (error) {
      if (!(error instanceof YAMLException)) throw error;
      const at = toSourceOffset(error.mark?.position ?? 0, padded);
      if (error.reason !== "deficient indentation" || reparsedChars > REPARSED_CHARS_MAX)
        throw failure(syntaxProblem(source, error.reason), at);
      padded = withLineIndented(source, padded, at);
      reparsedChars += padded.text.length + ATTEMPT_COST_CHARS;
    }
  }
}

function syntaxProblem(source: string, reason: string): string {
  const kind = /^\s*[{[]/.test(source) ? "JSON" : "YAML";
  // The parser's messages about tags and directives quote the file, so they are replaced.
  const cause = /\btag\b|directive/i.test(reason) ? "bad tag or directive" : reason;
  return `this is not valid ${kind} (${cause})`;
}

/** Keeps the spaces of `previous`, and also indents the line that contains the source offset `at`. */
function withLineIndented(source: string, previous: Padded, at: number): Padded {
  // Lines that start with a closing bracket are the usual cause, so the first repair adds a space to all of them.
  const isFirstRepair = previous.insertions.length === 0;
  const otherInsertions = isFirstRepair
    ? Array.from(source.matchAll(/^ *[\]}]/gm), ({ index }) => index)
    : previous.insertions;
  const lineStart = source.lastIndexOf("\n", at - 1) + 1;
  const lineInsertions = Array<number>(REPAIR_INDENT).fill(lineStart);
  const insertions = [...otherInsertions, ...lineInsertions].sort((a, b) => a - b);
  // Cut the source at each insertion, and join the pieces with a space.
  const pieces = [0, ...insertions].map((from, piece) => source.slice(from, insertions[piece]));
  const spaceOffsets = insertions.map((offset, spacesBefore) => offset + spacesBefore);
  return { text: pieces.join(" "), insertions, spaceOffsets };
}

function toSourceOffset(paddedOffset: number, { spaceOffsets }: Padded): number {
  return paddedOffset - countBefore(spaceOffsets, (space) => space < paddedOffset);
}

const OFFSET_FIELDS = [
  "start",
  "valueStart",
  "valueEnd",
  "anchorStart",
  "anchorEnd",
  "tagStart",
  "tagEnd",
];

function restoreSourceOffsets(event: object, padded: Padded): void {
  const offsets = event as Record<string, number>;
  for (const name of OFFSET_FIELDS)
    if (name in offsets) offsets[name] = toSourceOffset(offsets[name]!, padded);
}
