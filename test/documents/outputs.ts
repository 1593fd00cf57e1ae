/**
 * Collects the outputs for hundreds of generated inputs, as a snapshot that a reviewer can read. It
 * has one example of each wording, and one checksum of the numbers of each part: points of charts,
 * strokes, pixels.
 */
import { hashOf } from "../outcomes.js";

/** The last digits of a logarithm or a power may differ between machines. */
function rounded(value: number): number {
  return Number.isInteger(value) ? value : Math.round(value * 2 ** 24 + 0.3) / 2 ** 24;
}

function plain(_: string, value: unknown): unknown {
  if (typeof value !== "number") return value;
  if (!Number.isFinite(value)) return String(value);
  return Math.abs(value) < 1e-3 ? Number(value.toPrecision(8)) : rounded(value);
}

const isText = (value: unknown): value is string => typeof value === "string" && /\s/.test(value);

/** Checksum of data without its texts. A new wording does not change it. */
export function numbersOf(value: unknown): string {
  return hashOf(
    JSON.stringify(value, (key, each: unknown) => (isText(each) ? "" : plain(key, each))),
  );
}

/** Between the cells of a table's row. Each cell is a wording of its own. */
export const CELLS = " | ";

/** Finds the lines that have a new wording: two words in a row that no earlier line had. All numbers are one word. */
class Wordings {
  readonly #pairs = new Set<string>();
  readonly #lines = new Set<string>();

  isNew(line: string): boolean {
    if (this.#lines.has(line)) return false;
    this.#lines.add(line);
    const before = this.#pairs.size;
    for (const cell of line.split(CELLS)) {
      const words = cell.replace(/[\w.,+-]*\d[\w.,+-]*/g, "0").match(/[\p{L}0]+/gu) ?? [];
      for (let at = 0; at <= words.length; at++) {
        this.#pairs.add(`${words[at - 1] ?? ""} ${words[at] ?? ""}`);
      }
    }
    return this.#pairs.size > before;
  }
}

interface Part {
  readonly examples: string[];
  /** JSON without its sentences. */
  readonly data: string[];
}

export class Outputs {
  readonly #parts = new Map<string, Part>();
  readonly #wordings = new Wordings();
  readonly #flaws = new Map<string, string>();

  /** @param value a text, or data. In data, a string with a space is a text. */
  add(name: string, value: unknown): void {
    const part = this.#parts.getOrInsert(name, { examples: [], data: [] });
    const addText = (text: string): void => {
      for (const line of text.split("\n").map((each) => each.trim())) {
        this.#findFlaw(name, line);
        if (line !== "" && this.#wordings.isNew(line)) part.examples.push(line);
      }
    };
    if (typeof value === "string") return addText(value);
    const json = JSON.stringify(value ?? null, (key, each: unknown) => {
      if (!isText(each)) return plain(key, each);
      addText(each);
      return "";
    });
    this.#findFlaw(name, json);
    part.data.push(json);
  }

  /** Adds a picture: its strokes, with the labels that the test gave it. */
  addDrawing(name: string, value: unknown): void {
    const json = JSON.stringify(value, plain);
    this.#findFlaw(name, json);
    this.#parts.getOrInsert(name, { examples: [], data: [] }).data.push(json);
  }

  /** Adds each opening tag, and each text between tags. Scripts and styles are left out: they change with each build. */
  addMarkup(name: string, markup: string): void {
    const own = markup
      .replace(/<(script|style)\b.*?<\/\1>/gs, "")
      .replace(/'sha256-[^']*'/g, "'sha256'");
    this.add(name, own.replace(/<\/[^>]+>/g, "\n").replace(/<[^>]+>/g, "\n$&\n"));
  }

  #findFlaw(name: string, text: string): void {
    const at = text.search(/NaN|undefined|Infinity|∞|\[object/);
    if (at >= 0) this.#flaws.set(name, text.slice(Math.max(0, at - 150), at + 50));
  }

  /** Places where a text or a number is broken. */
  flaws(): string[] {
    return [...this.#flaws].map(([name, text]) => `${name}: ${text}`);
  }

  text(): string {
    const parts = [...this.#parts].sort(([a], [b]) => (a < b ? -1 : 1));
    const texts = parts.flatMap(([name, { examples, data }]) => {
      const sum = data.length === 0 ? [] : [`(numbers of ${data.length} cases: ${hashOf(data)})`];
      const lines = [...sum, ...examples.toSorted()];
      return lines.length === 0 ? [] : [[`== ${name}`, ...lines].join("\n")];
    });
    return `${texts.join("\n\n")}\n`;
  }
}
