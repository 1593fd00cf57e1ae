/** The tables of the microscope: each node's state at a step, and the list of all messages. */
import type { SeenEvent } from "../../records/microscope/record.js";
import {
  isNode,
  toneOf,
  type Trace,
  type StateCursor,
} from "../../report/documents/microscope/trace.js";
import { contentText, timeText, valueText } from "../../report/documents/microscope/words.js";
import { make } from "../dom.js";

/** Symbols for a node's view of another node. A table of many nodes has no room for words. */
const SIGNS: Readonly<Record<string, string>> = {
  alive: "·",
  up: "·",
  suspected: "?",
  dead: "✕",
  down: "✕",
  left: "–",
};

/** Values longer than this may wrap. */
const SHORT_CHARS = 24;

/** The table of what each node knows: one row per node, and one column per value or peer that it tracks. */
export class KnownTable {
  readonly #table: HTMLElement;
  /** The column names: a value's name, or a node number for the row's view of that peer. */
  readonly #names: readonly string[];
  readonly #rows: HTMLTableRowElement[];

  constructor(table: HTMLElement, { names, heading }: Trace) {
    this.#table = table;
    this.#names = names;
    this.#rows = Array.from({ length: heading.nodes }, (_, node) => {
      const cells = names.map((name) => make<"td">(name === String(node) ? "td.self" : "td"));
      return make("tr", {}, make("th", {}, String(node)), ...cells);
    });
    const head = make("thead", {}, rowOf("th", ["node", ...names]));
    table.replaceChildren(head, make("tbody", {}, ...this.#rows));
  }

  /** Shows each node's values (`now`) and whether it is up, down or paused. Highlights what `step` changed. */
  show({ now, fates }: StateCursor, step: SeenEvent): void {
    const update = "knows" in step ? step : undefined;
    for (const [node, row] of this.#rows.entries()) {
      const fate = fates[node]!;
      row.title = fate === "up" ? "" : `node ${node} ${fate === "down" ? "is down" : "is paused"}`;
      row.cells[0]!.textContent =
        fate === "up" ? String(node) : `${node} ${fate === "down" ? "✕" : "┈"}`;
      for (const [index, name] of this.#names.entries()) {
        // Cell 0 is the row's heading.
        const cell = row.cells[index + 1]!;
        if (cell.className === "self") continue;
        const value = now[node]![name];
        const text = isNode(name) ? (SIGNS[String(value)] ?? valueText(value)) : valueText(value);
        const isFresh = update?.node === node && name in update.knows;
        const classes = `tone-${toneOf(value)}${isFresh ? " fresh" : ""}${text.length > SHORT_CHARS ? " long" : ""}`;
        if (cell.textContent !== text) cell.textContent = text;
        if (cell.className !== classes) cell.className = classes;
      }
    }
    if (update !== undefined) this.#scrollTo(this.#rows[update.node]!);
  }

  /** Scrolls only the table's frame, not the page. */
  #scrollTo({ offsetTop, offsetHeight }: HTMLElement): void {
    const frame = this.#table.parentElement!;
    const { scrollTop, clientHeight } = frame;
    const isInSight =
      offsetTop >= scrollTop && offsetTop + offsetHeight <= scrollTop + clientHeight;
    if (!isInSight) frame.scrollTop = offsetTop - clientHeight / 2;
  }
}

/** Builds the message table lazily, because most readers never open it. */
export function mountMessages(table: HTMLElement, { lines: messages, heading }: Trace): void {
  const details = table.closest("details")!;
  details.addEventListener("toggle", () => {
    if (table.childElementCount > 0) return;
    const hasPackets = messages.some(({ seen }) => seen.bytes !== undefined);
    const titles = [
      "Sent",
      "Latency",
      "From",
      "To",
      "Kind",
      ...(hasPackets ? ["Port", "Bytes", "Content"] : []),
    ];
    const body = make("tbody");
    for (const { seen } of messages) {
      // `seen` is the recorded event. If the message was lost, `lost` says where.
      const { at, arrives, lost, from, to, kind } = seen;
      const latency = lost === undefined ? timeText(arrives! - at, heading.unit) : `lost ${lost}`;
      const texts = [timeText(at, heading.unit), latency, String(from), String(to), kind];
      if (hasPackets)
        texts.push(String(seen.port ?? ""), String(seen.bytes ?? ""), contentText(seen));
      body.append(rowOf("td", texts));
    }
    table.replaceChildren(make("thead", {}, rowOf("th", titles)), body);
  });
}

function rowOf(kind: "th" | "td", texts: readonly string[]): HTMLElement {
  return make("tr", {}, ...texts.map((text) => make(kind, {}, text)));
}
