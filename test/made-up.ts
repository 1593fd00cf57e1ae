/** Made-up inputs for tests that compare many results with one digest. Equal names give equal inputs on every machine. */
import { createHash } from "node:crypto";
import type { ParameterSpec, Protocol } from "../src/protocols/protocol.js";
import { InputError } from "../src/shared/errors.js";
import { seededStream, type SeededStream } from "../src/shared/seeded.js";

/** Values at which a rounding or a limit changes. Each is also drawn with 1 added and with 1 taken. */
export const EDGES = [
  2, 4, 8, 10, 16, 32, 64, 100, 128, 256, 512, 1000, 1024, 2048, 4096, 10_000, 65_536,
];

export class Draws {
  readonly #stream: SeededStream;

  constructor(name: string) {
    this.#stream = seededStream(createHash("sha256").update(name).digest().readUInt32LE(), 0);
  }

  below(bound: number): number {
    return this.#stream.below(bound);
  }

  pick<const T>(values: readonly T[]): T {
    return values[this.below(values.length)]!;
  }

  /** A whole number from `min` to `max`. Each magnitude is as likely, and a third of the numbers are near a limit. */
  size(min: number, max: number): number {
    const edge = this.pick(EDGES) + this.below(3) - 1;
    if (this.below(3) === 0 && edge >= min && edge <= max) return edge;
    const bits = 1 + this.below(32 - Math.clz32(max - min + 1));
    return min + this.below(Math.min(2 ** bits, max - min + 1));
  }
}

function valueOf({ min, max, integer, default: usual }: ParameterSpec, draws: Draws): number {
  const way = draws.below(8);
  if (way < 2) return way === 0 ? min : max;
  if (integer) return draws.size(min, Math.min(max, 2 ** 31));
  const value = way < 5 ? min + ((max - min) * draws.below(100)) / 100 : usual * (way - 4.5);
  return Math.min(max, Math.max(min, value));
}

/**
 * Sets of parameters within their ranges. The first set has the defaults. In the other sets few, half or all of the
 * parameters have another value. Each parameter has its own draws, so a new parameter changes no other parameter.
 */
export function madeUpParameters(protocol: Protocol, count: number): Record<string, number>[] {
  const all = Object.entries(protocol.parameters).map(([name, spec]) => {
    return { name, spec, draws: new Draws(name) };
  });
  return Array.from({ length: count }, (_, index) => {
    const values = all.map(({ name, spec, draws }) => {
      const isUsual = index === 0 || draws.below([6, 2, 1][index % 3]!) > 0;
      return [name, isUsual ? spec.default : valueOf(spec, draws)] as const;
    });
    return Object.fromEntries(values);
  });
}

/** The last digits of a fraction may depend on the order of a sum. JSON has neither NaN nor Infinity. */
function plain(_: string, value: unknown): unknown {
  if (ArrayBuffer.isView(value)) return Array.from(value as Uint8Array);
  if (typeof value !== "number" || Number.isInteger(value)) return value;
  return value.toPrecision(9);
}

/** Eight hex digits of any data. */
export function digestOf(value: unknown): string {
  return createHash("sha256")
    .update(JSON.stringify([value], plain))
    .digest("hex")
    .slice(0, 8);
}

/** The result of a call, or the message with which it refuses its input. */
export function orRefusal<T>(call: () => T): T | string {
  try {
    return call();
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return error.message;
  }
}
