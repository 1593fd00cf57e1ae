/**
 * Eight usual kinds of function, for docs/your-function.md. Each source is valid TypeScript and valid AssemblyScript,
 * so the port is direct: both sides are the same text.
 */
import type { Ratio } from "../../src/records/wasm/record.js";

export interface Port {
  readonly kind: string;
  readonly size: number;
  readonly unit: string;
  /** It exports the function `work`. */
  readonly source: string;
  /** The list of arguments, as an expression of `size` and `random(below)`. */
  readonly input: string;
}

const text = (letters: string): string =>
  `Array.from({ length: size }, () => ${JSON.stringify(letters)}[random(${letters.length})]).join("")`;

export const PORTS: Readonly<Record<string, Port>> = {
  matrix: {
    kind: "matrix multiplication",
    size: 48,
    unit: "rows",
    input:
      "[...[0, 1].map(() => Float64Array.from({ length: size * size }, () => random(999) / 7)), size]",
    source: `export function work(a: Float64Array, b: Float64Array, n: i32): Float64Array {
  const c = new Float64Array(n * n);
  for (let i = 0; i < n; i++) {
    for (let k = 0; k < n; k++) {
      const x = a[i * n + k];
      for (let j = 0; j < n; j++) c[i * n + j] += x * b[k * n + j];
    }
  }
  return c;
}`,
  },
  image: {
    kind: "image filter, in place",
    size: 16_384,
    unit: "pixels",
    input: "[Uint8Array.from({ length: 4 * size }, () => random(256))]",
    source: `export function work(pixels: Uint8Array): void {
  for (let i = 0; i < pixels.length; i += 4) {
    const y = ((pixels[i] as i32) * 77 + (pixels[i + 1] as i32) * 150 + (pixels[i + 2] as i32) * 29) >> 8;
    pixels[i] = y;
    pixels[i + 1] = y;
    pixels[i + 2] = y;
  }
}`,
  },
  hash: {
    kind: "hash of bytes (FNV-1a)",
    size: 16_384,
    unit: "bytes",
    input: "[Uint8Array.from({ length: size }, () => random(256))]",
    source: `export function work(bytes: Uint8Array): i32 {
  let hash = -2128831035;
  for (let i = 0; i < bytes.length; i++) hash = Math.imul(hash ^ bytes[i], 16777619) as i32;
  return hash;
}`,
  },
  sort: {
    kind: "Shell sort, in place",
    size: 2000,
    unit: "numbers",
    input: "[Int32Array.from({ length: size }, () => random(1e6))]",
    source: `export function work(list: Int32Array): void {
  for (let gap = list.length >> 1; gap > 0; gap >>= 1) {
    for (let i = gap; i < list.length; i++) {
      const value = list[i];
      let at = i;
      for (; at >= gap && list[at - gap] > value; at -= gap) list[at] = list[at - gap];
      list[at] = value;
    }
  }
}`,
  },
  distance: {
    kind: "edit distance of two strings",
    size: 128,
    unit: "letters",
    input: `[${text("acgt")}, ${text("acgt")}]`,
    source: `export function work(a: string, b: string): i32 {
  const row = new Int32Array(b.length + 1);
  for (let j = 0; j <= b.length; j++) row[j] = j;
  for (let i = 1; i <= a.length; i++) {
    let diagonal = row[0];
    row[0] = i;
    for (let j = 1; j <= b.length; j++) {
      const above = row[j];
      const step = (above < row[j - 1] ? above : row[j - 1]) + 1;
      const swap = diagonal + (a.charCodeAt(i - 1) == b.charCodeAt(j - 1) ? 0 : 1);
      row[j] = step < swap ? step : swap;
      diagonal = above;
    }
  }
  return row[b.length];
}`,
  },
  escape: {
    kind: "escaping a string for HTML",
    size: 2000,
    unit: "letters",
    input: `[${text("abcdefghijklmnopqrstuvwxyz    <&")}]`,
    source: `export function work(text: string): string {
  const parts: string[] = [];
  let from = 0;
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code != 38 && code != 60) continue;
    parts.push(text.substring(from, i));
    parts.push(code == 38 ? "&amp;" : "&lt;");
    from = i + 1;
  }
  parts.push(text.substring(from));
  return parts.join("");
}`,
  },
  records: {
    kind: "centre of a list of records",
    size: 500,
    unit: "records",
    input:
      "[Array.from({ length: size }, () => ({ x: random(999) / 7, y: random(999) / 7, mass: 1.5 + random(9) }))]",
    source: `class Body {
  x: f64 = 0;
  y: f64 = 0;
  mass: f64 = 0;
}
export function work(bodies: Body[]): Body {
  let x = 0.0, y = 0.0, mass = 0.0;
  for (let i = 0; i < bodies.length; i++) {
    const body = bodies[i];
    x += body.x * body.mass;
    y += body.y * body.mass;
    mass += body.mass;
  }
  return { x: x / mass, y: y / mass, mass };
}`,
  },
  tree: {
    kind: "search tree of small objects",
    size: 1000,
    unit: "keys",
    input: "[Int32Array.from({ length: size }, () => random(1e6))]",
    source: `class Branch {
  key: i32;
  left: Branch | null = null;
  right: Branch | null = null;
  constructor(key: i32) {
    this.key = key;
  }
}
function insert(branch: Branch | null, key: i32): Branch {
  if (branch == null) return new Branch(key);
  if (key < branch.key) branch.left = insert(branch.left, key);
  else branch.right = insert(branch.right, key);
  return branch;
}
function depths(branch: Branch | null, depth: i32): i32 {
  return branch == null ? 0 : depth + depths(branch.left, depth + 1) + depths(branch.right, depth + 1);
}
export function work(keys: Int32Array): i32 {
  let root: Branch | null = null;
  for (let i = 0; i < keys.length; i++) root = insert(root, keys[i]);
  return depths(root, 0);
}`,
  },
};

/** The files of a folder for `hearsay wasm`. */
export function filesOfPort({ size, unit, source, input }: Port): Record<string, string> {
  return {
    "function.ts": source,
    "function.as.ts": source,
    "wasm-inputs.ts": `export const name = "work", ts = "./function.ts", wasm = "./function.as.ts";
export const sizes = [${size}], unit = "${unit}";
export function input(size: number, seed: number): unknown[] {
  const random = (below: number): number => ((seed = (Math.imul(seed, 1664525) + 1013904223) | 0) >>> 8) % below;
  return ${input};
}
`,
  };
}

/** A cell of the tables: "1.4 (1.3 to 1.6)". */
export function ratioText({ ratio, ci95: [low, high] }: Ratio): string {
  const format = { minimumSignificantDigits: 2, maximumSignificantDigits: 2 };
  const digits = (value: number | null): string => value?.toLocaleString("en", format) ?? "–";
  return `${digits(ratio)} (${digits(low)} to ${digits(high)})`;
}
