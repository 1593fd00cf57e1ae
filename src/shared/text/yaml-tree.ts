/**
 * Parses YAML and JSON into a tree with source positions, for scenarios and `advise`. An alias resolves to its anchor's
 * node, and tags are ignored. Error messages never quote the file, which may contain secrets.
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
 * Builds the tree from the parser's events.
 * @param events emptied by this call, because they take more memory than the tree
 * @returns the content of each document
 */
export function treeOf<Scalar>(
  events: Event[],
  { failure, scalarOf, nameAt }: TreeReader<Scalar>,
): (Collection<Scalar> | Scalar)[] {
  /** A stack: each open collection, followed by its items so far. `starts` holds the index of each one's first item. */
  const nodes: (Collection<Scalar> | Scalar)[] = [];
  const starts: number[] = [];
  const anchors = new Map<string, Collection<Scalar> | Scalar>();
  /** The source offset that the events have reached. An event marks a missing anchor or value by a negative offset. */
  let at = 0;
  events.reverse();
  for (let event; (event = events.pop()) !== undefined;) {
    if (event.type === EVENT_ID.DOCUMENT) continue;
    if (event.type === EVENT_ID.POP) {
      const start = starts.pop();
      if (start === undefined) continue; // The end of a document.
      const closed = nodes[start - 1] as Collection<Scalar>;
      if (start < nodes.length) closed.items = nodes.splice(start);
      closed.to = at;
      continue;
    }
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
      starts.push(nodes.length + 1);
    }
    if (anchor !== undefined) anchors.set(anchor, node);
    nodes.push(node);
  }
  return nodes;
}

/** Budget of characters to reparse after indentation repairs, which keeps the running time linear. */
const REPARSED_CHARS_MAX = 2 ** 23;
/** Each attempt also costs this much of the budget, which limits the attempts on a short text. */
const ATTEMPT_COST_CHARS = 10_000;
/** Spaces added to a repaired line: more than any block's indentation. */
const REPAIR_INDENT = 40;

/**
 * Parses YAML into events. Unlike the standard, the Go, Java and Python parsers accept any indentation inside brackets
 * and quotes, so such lines are indented and the text is reparsed. Event positions refer to the original `source`.
 */
export function eventsOf(source: string, failure: Failure): Event[] {
  let text = source;
  /** The offset of each added blank in `text`, the repaired copy. Subtract the earlier blanks to get it in `source`. */
  let addedBlanks: number[] = [];
  const toSourceOffset = (offset: number): number =>
    offset - countBefore(addedBlanks, (blank) => blank < offset);
  for (let reparsedChars = 0; ; reparsedChars += text.length + ATTEMPT_COST_CHARS) {
    try {
      const events = parseEvents(text, {});
      if (addedBlanks.length > 0)
        for (const event of events) restoreSourceOffsets(event, toSourceOffset);
      return events;
    } catch (error) {
      if (!(error instanceof YAMLException)) throw error;
      const at = toSourceOffset(error.mark?.position ?? 0);
      if (error.reason !== "deficient indentation" || reparsedChars > REPARSED_CHARS_MAX) {
        const kind = /^\s*[{[]/.test(source) ? "JSON" : "YAML";
        // The parser's messages about tags and directives quote the file, so they are replaced.
        const cause = /\btag\b|directive/i.test(error.reason)
          ? "bad tag or directive"
          : error.reason;
        throw failure(`this is not valid ${kind} (${cause})`, at);
      }
      // Each repair rebuilds `text` from `source`. An "insertion" is an offset in `source` that gets one blank.
      // Begin with the blanks added so far, converted back to such offsets. The first repair has none, and begins
      // with all lines that start with a closing bracket, because these are the usual cause.
      const earlierInsertions =
        reparsedChars > 0
          ? addedBlanks.map((blank, blanksBefore) => blank - blanksBefore)
          : Array.from(source.matchAll(/^ *[\]}]/gm), ({ index }) => index);
      // Then indent the line that failed.
      const lineStart = source.lastIndexOf("\n", at - 1) + 1;
      const newInsertions = Array<number>(REPAIR_INDENT).fill(lineStart);
      const insertions = [...earlierInsertions, ...newInsertions].sort((a, b) => a - b);
      // Cut the source at each insertion, and join the pieces with a blank.
      text = [0, ...insertions]
        .map((from, piece) => source.slice(from, insertions[piece]))
        .join(" ");
      addedBlanks = insertions.map((offset, blanksBefore) => offset + blanksBefore);
    }
  }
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

function restoreSourceOffsets(event: object, toSourceOffset: (offset: number) => number): void {
  const offsets = event as Record<string, number>;
  for (const name of OFFSET_FIELDS)
    if (name in offsets) offsets[name] = toSourceOffset(offsets[name]!);
}
