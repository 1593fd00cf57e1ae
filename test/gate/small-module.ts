/** A WebAssembly module with two functions, whose parts can be changed one at a time. Each number must be below 64. */

const vector = (bytes: readonly number[]): number[] => [bytes.length, ...bytes];
const section = (id: number, ...bytes: number[]): number[] => [id, ...vector(bytes)];
const text = (word: string): number[] => vector([...Buffer.from(word)]);

export interface Parts {
  /** What `f` returns. */
  readonly result?: number;
  /** The index of the function that `g` calls, and of the global that it returns. */
  readonly callee?: number;
  readonly used?: number;
  readonly global?: number;
  readonly data?: number;
  readonly pages?: number;
  /** Adds a third function. */
  readonly hasHelper?: boolean;
  /** Adds a copy of `g` that returns the global 1. */
  readonly hasCopy?: boolean;
  readonly custom?: readonly [name: string, content: string];
}

/** It imports the functions `e.a` and `e.b`, and exports `f` and `g`. */
export function moduleOf(parts: Parts): Uint8Array {
  const { result = 1, callee = 0, used = 0, global = 1, data = 1, pages = 1, custom } = parts;
  const bodies = [
    [0x41, result],
    [0x10, callee, 0x23, used],
    ...(parts.hasHelper ? [[0x41, 63]] : []),
    ...(parts.hasCopy ? [[0x10, 0, 0x23, 1]] : []),
  ];
  const imported = (name: string): number[] => [...text("e"), ...text(name), 0, 0];
  return Uint8Array.from([
    ...Buffer.from("\0asm\x01\0\0\0"),
    ...section(1, 2, 0x60, 0, 0, 0x60, 0, 1, 0x7f),
    ...section(2, 2, ...imported("a"), ...imported("b")),
    ...section(3, ...vector(bodies.map(() => 1))),
    ...section(5, 1, 0, pages),
    ...section(6, 2, 0x7f, 0, 0x41, global, 0x0b, 0x7f, 0, 0x41, 9, 0x0b),
    ...section(7, 2, ...text("f"), 0, 2, ...text("g"), 0, 3),
    ...section(10, bodies.length, ...bodies.flatMap((body) => vector([0, ...body, 0x0b]))),
    ...section(11, 1, 0, 0x41, 0, 0x0b, 1, data),
    ...(custom ? section(0, ...custom.flatMap(text)) : []),
  ]);
}
