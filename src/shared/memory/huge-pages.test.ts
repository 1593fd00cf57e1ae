/** Reads from the kernel's map of this process which part of a memory has asked for huge pages. */
import { existsSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { asksForHugePages, HUGE_PAGES_BYTES_MIN, preferHugePages } from "./huge-pages.js";
import { createMemory } from "./memory.js";

/** The length of the mapping that begins with the memory and has the flag "hg"; 0 if there is none. */
function advisedBytes({ buffer }: WebAssembly.Memory): number {
  const start = process.getBuiltinModule("node:ffi").getRawPointer(new Uint8Array(buffer));
  const mapping = new RegExp(`^0*${start.toString(16)}-(\\w+) [^]*?^VmFlags:(.*)`, "m");
  const [, end, flags = ""] = mapping.exec(readFileSync("/proc/self/smaps", "utf8")) ?? [];
  return flags.includes(" hg") ? Number(BigInt(`0x${end}`) - start) : 0;
}

it("asks for the given bytes only, and not for a small trial", ({ skip }) => {
  const canAsk = asksForHugePages() && existsSync("/sys/kernel/mm/transparent_hugepage");
  skip(!canAsk, "it needs node:ffi, and Linux with transparent huge pages");
  const memory = createMemory(2 * HUGE_PAGES_BYTES_MIN);
  preferHugePages(memory, HUGE_PAGES_BYTES_MIN - 1);
  expect(advisedBytes(memory)).toBe(0);
  preferHugePages(memory, HUGE_PAGES_BYTES_MIN);
  expect(advisedBytes(memory)).toBe(HUGE_PAGES_BYTES_MIN);
});
