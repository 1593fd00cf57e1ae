/** Random numbers for the running node. Each node has its own stream, derived from the trial's seed. */
import { running } from "./loop.js";

/** Replaces Math.random, with 53 random bits. */
export function randomUnit(): number {
  const { world } = running();
  return ((world.random() >>> 5) * 2 ** 26 + (world.random() >>> 6)) / 2 ** 53;
}

export function fillRandom<T extends Uint8Array>(bytes: T): T {
  const { world } = running();
  for (let index = 0, word = 0; index < bytes.length; index++, word >>>= 8) {
    if ((index & 3) === 0) word = world.random();
    bytes[index] = word;
  }
  return bytes;
}

export function randomBuffer(length: number): Buffer {
  return fillRandom(Buffer.alloc(length));
}
