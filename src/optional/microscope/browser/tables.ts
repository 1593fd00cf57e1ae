/** The tables of the microscope: each node's state at a step, and the list of all messages. */
import type { Known, SeenEvent } from "../records/record.js";
import { isNode, toneOf, type Trace, type StateCursor } from "../report/trace.js";
import { contentText, timeText, valueText } from "../report/words.js";
import { make } from "../../../browser/dom.js";
import { htmlTable } from "../../../report/table.js";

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
      for (const [index, cell] of cells.entries()) cell.dataset["name"] = names[index];
      return make("tr", {}, make("th", {}, String(node)), ...cells);
    });
    const head = make("thead", {}, rowOf("th", ["node", ...names]));
    table.replaceChildren(head, make("tbody", {}, ...this.#rows));
    addEventListener("resize", () => {
      table.classList.remove("wrapped");
      this.#wrapIfWide();
    });
    // Paper has a width that no script can measure.
    addEventListener("beforeprint", () => table.classList.add("wrapped"));
  }

  /** Lets the rows wrap if the columns do not fit side by side. They then stay so, or the table would jump with each step. */
  #wrapIfWide(): void {
    const frame = this.#table.parentElement!;
    if (frame.scrollWidth > frame.clientWidth) this.#table.classList.add("wrapped");
  }

  /**
   * Shows the state of every node after the event `step`, and highlights the values that it changed.
   * For each node, `now` has the values that it knows, by name, and `fates` says whether it is up, down or paused.
   */
  show({ now, fates }: StateCursor, step: SeenEvent): void {
    // An event with a `knows` field lists the values that changed at one node.
    const update = "knows" in step ? step : undefined;
    for (const [node, row] of this.#rows.entries()) {
      showRowHeading(row, node, fates[node]!);
      for (const [index, name] of this.#names.entries()) {
        // Cell 0 is the row's heading.
        const cell = row.cells[index + 1]!;
        // A node has no view of itself.
        if (cell.className === "self") continue;
        const hasChanged = update?.node === node && name in update.knows;
        showValue(cell, name, now[node]![name], hasChanged);
      }
    }
    this.#wrapIfWide();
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

function showRowHeading(
  row: HTMLTableRowElement,
  node: number,
  status: "up" | "down" | "paused",
): void {
  const heading = row.cells[0]!;
  if (status === "up") {
    row.title = "";
    heading.textContent = String(node);
  } else if (status === "down") {
    row.title = `node ${node} is down`;
    heading.textContent = `${node} ✕`;
  } else {
    row.title = `node ${node} is paused`;
    heading.textContent = `${node} ┈`;
  }
}

function showValue(
  cell: HTMLElement,
  column: string,
  value: Known[string] | undefined,
  hasChanged: boolean,
): void {
  const sign = isNode(column) ? SIGNS[String(value)] : undefined;
  const text = sign ?? valueText(value);
  // The tone rates the value as "plain", "good", "doubt" or "bad", which sets the cell's colour.
  let classes = `tone-${toneOf(value)}`;
  if (hasChanged) classes += " fresh";
  if (text.length > SHORT_CHARS) classes += " long";
  if (cell.textContent !== text) cell.textContent = text;
  if (cell.className !== classes) cell.className = classes;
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
      "Message",
      ...(hasPackets ? ["Port", "Bytes", "Content"] : []),
    ];
    const rows = messages.map(({ seen }) => {
      // `seen` is the recorded event. If the message was lost, `lost` says where, such as "on its way".
      const { at, arrives, lost, from, to, kind } = seen;
      const latency = lost === undefined ? timeText(arrives! - at, heading.unit) : `lost ${lost}`;
      const texts = [timeText(at, heading.unit), latency, String(from), String(to), kind];
      if (hasPackets)
        texts.push(String(seen.port ?? ""), String(seen.bytes ?? ""), contentText(seen));
      return texts;
    });
    const columns = titles.map((title) => ({ title, align: "left" }) as const);
    table.innerHTML = htmlTable({ caption: "In the order of sending", columns, rows });
  });
}

function rowOf(kind: "th" | "td", texts: readonly string[]): HTMLElement {
  return make("tr", {}, ...texts.map((text) => make(kind, {}, text)));
}
