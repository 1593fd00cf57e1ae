/**
 * The outputs for many generated inputs, as a short snapshot: a line with a count and a digest for each part.
 * With HEARSAY_KEEP=FOLDER each part is also written to a file. Compare the folders of two commits to read a difference.
 */
import { createHash } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";

/** The last digits of a logarithm or a power may differ between machines. */
export function rounded(value: number): number {
  return Number.isInteger(value) ? value : Math.round(value * 2 ** 24 + 0.3) / 2 ** 24;
}

function plain(_: string, value: unknown): unknown {
  if (typeof value !== "number") return value;
  if (!Number.isFinite(value)) return String(value);
  return Math.abs(value) < 1e-3 ? Number(value.toPrecision(8)) : rounded(value);
}

export class Outputs {
  readonly #parts = new Map<string, string[]>();

  add(part: string, value: unknown): void {
    const texts = this.#parts.get(part) ?? [];
    this.#parts.set(part, texts);
    texts.push(typeof value === "string" ? value : (JSON.stringify(value, plain) ?? "none"));
  }

  /** Places where a text or a number is broken. */
  flaws(): string[] {
    return [...this.#parts].flatMap(([part, texts]) => {
      const text = texts.join("\n");
      const at = text.search(/NaN|undefined|Infinity|∞|\[object/);
      return at < 0 ? [] : [`${part}: ${text.slice(Math.max(0, at - 150), at + 50)}`];
    });
  }

  digests(): string {
    const folder = process.env["HEARSAY_KEEP"];
    const lines = [...this.#parts].map(([part, texts]) => {
      const text = texts.join("\n");
      if (folder !== undefined) {
        const name = `${expect.getState().currentTestName} ${part}`.replace(/\W+/g, "-");
        mkdirSync(folder, { recursive: true });
        writeFileSync(join(folder, `${name}.txt`), `${text}\n`);
      }
      return `${part}: ${texts.length} ${createHash("sha256").update(text).digest("hex").slice(0, 12)}`;
    });
    return lines.sort().join("\n");
  }
}
