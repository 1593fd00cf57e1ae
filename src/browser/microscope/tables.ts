/** The tables of the microscope: each node's state at a step, and the list of all messages. */
import type { SeenEvent } from "../../records/microscope/record.js";
import {
  isNode,
  toneOf,
  type Trace,
  type Knowing,
} from "../../report/documents/microscope/trace.js";
import { contentText, timeText, valueText } from "../../report/documents/microscope/words.js";

/** Symbols for a node's view of another node. A table of many nodes has no room for words. */
const SIGNS: Readonly<Record<string, string>> = {
  alive: "·",
  up: "·",
  suspected: "?",
  dead: "✕",
  down: "✕",
  left: "–",
};

/** A longer value may take several lines. */
const SHORT_CHARS = 24;

export class KnownTable {
  readonly #table: HTMLElement;
  readonly #names: readonly string[];
  readonly #rows: HTMLTableRowElement[];

  constructor(table: HTMLElement, { names, heading }: Trace) {
    this.#table = table;
    this.#names = names;
    const head = document.createElement("thead");
    head.append(rowOf(["node", ...names].map((name) => cellOf("th", name))));
    const body = document.createElement("tbody");
    this.#rows = Array.from({ length: heading.nodes }, (_, node) => {
      const row = rowOf([
        cellOf("th", String(node)),
        ...names.map((name) => cellOf("td", "", name === String(node) ? "self" : "")),
      ]);
      body.append(row);
      return row;
    });
    table.replaceChildren(head, body);
  }

  show({ now, fates }: Knowing, step: SeenEvent): void {
    const fresh = "knows" in step ? step : undefined;
    for (const [node, row] of this.#rows.entries()) {
      const fate = fates[node]!;
      row.title =
        fate === "up" ? "" : `node ${node} ${fate === "down" ? "is down" : "stands still"}`;
      row.cells[0]!.textContent =
        fate === "up" ? String(node) : `${node} ${fate === "down" ? "✕" : "┈"}`;
      for (const [index, name] of this.#names.entries()) {
        const cell = row.cells[index + 1]!;
        if (cell.className === "self") continue;
        const value = now[node]![name];
        const text = isNode(name) ? (SIGNS[String(value)] ?? valueText(value)) : valueText(value);
        const isFresh = fresh?.node === node && name in fresh.knows;
        const look = `tone-${toneOf(value)}${isFresh ? " fresh" : ""}${text.length > SHORT_CHARS ? " long" : ""}`;
        if (cell.textContent !== text) cell.textContent = text;
        if (cell.className !== look) cell.className = look;
      }
    }
    if (fresh !== undefined) this.#scrollTo(this.#rows[fresh.node]!);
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

/** The table is made when it is opened: most readers never do. */
export function mountMessages(table: HTMLElement, { lines, heading }: Trace): void {
  const details = table.closest("details")!;
  details.addEventListener("toggle", () => {
    if (table.childElementCount > 0) return;
    const head = document.createElement("thead");
    const hasPackets = lines.some(({ seen }) => seen.bytes !== undefined);
    const titles = [
      "Sent",
      "Under way",
      "From",
      "To",
      "Kind",
      ...(hasPackets ? ["Port", "Bytes", "Content"] : []),
    ];
    head.append(rowOf(titles.map((title) => cellOf("th", title))));
    const body = document.createElement("tbody");
    for (const { seen } of lines) {
      const { at, arrives, lost, from, to, kind } = seen;
      const under = lost === undefined ? timeText(arrives! - at, heading.unit) : `lost ${lost}`;
      const texts = [timeText(at, heading.unit), under, String(from), String(to), kind];
      if (hasPackets)
        texts.push(String(seen.port ?? ""), String(seen.bytes ?? ""), contentText(seen));
      body.append(rowOf(texts.map((text) => cellOf("td", text))));
    }
    table.replaceChildren(head, body);
  });
}

function rowOf(cells: readonly HTMLElement[]): HTMLTableRowElement {
  const row = document.createElement("tr");
  row.append(...cells);
  return row;
}
function cellOf(kind: "th" | "td", text: string, look = ""): HTMLElement {
  const cell = document.createElement(kind);
  cell.textContent = text;
  cell.className = look;
  return cell;
}
