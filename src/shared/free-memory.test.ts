/** Free memory on systems that report it in different ways. */
import { expect, it } from "vitest";
import { freeBytes } from "./free-memory.js";

it.each([
  ["darwin", "1.51.0", 8000],
  ["darwin", "1.52.1", 100],
  ["linux", "1.51.0", 100],
] as const)("on %s with libuv %s", (platform, libuv, bytes) => {
  expect(freeBytes({ platform, libuv, availableBytes: 100, totalBytes: 16_000 })).toBe(bytes);
});
