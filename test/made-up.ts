/** Made-up inputs for tests that compare many results with one digest. Equal names give equal inputs on every machine. */
import type { ParameterSpec, Protocol } from "../src/protocols/protocol.js";
import { InputError } from "../src/shared/errors.js";
import { Random } from "./random.js";

function valueOf({ min, max, integer, default: usual }: ParameterSpec, random: Random): number {
  const way = random.below(8);
  if (way < 2) return way === 0 ? min : max;
  if (integer) return random.size(min, Math.min(max, 2 ** 31));
  const value = way < 5 ? min + ((max - min) * random.below(100)) / 100 : usual * (way - 4.5);
  return Math.min(max, Math.max(min, value));
}

/**
 * Sets of parameters within their ranges. The first set has the defaults. In the other sets few, half or all of the
 * parameters have another value. Each parameter has its own random stream, so a new parameter changes no other parameter.
 */
export function madeUpParameters(protocol: Protocol, count: number): Record<string, number>[] {
  const all = Object.entries(protocol.parameters).map(([name, spec]) => {
    return { name, spec, random: new Random(name) };
  });
  return Array.from({ length: count }, (_, index) => {
    const values = all.map(({ name, spec, random }) => {
      const isUsual = index === 0 || random.below([6, 2, 1][index % 3]!) > 0;
      return [name, isUsual ? spec.default : valueOf(spec, random)] as const;
    });
    return Object.fromEntries(values);
  });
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
