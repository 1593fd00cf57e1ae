/**
 * Exact results of library objects, as short texts for snapshots. A script runs on both backends, and both texts must
 * be equal. Guard bytes follow each allocation, and must be unchanged when the memory is released.
 */
import { crc32 } from "node:zlib";
import { expect, vi } from "vitest";
import { keyBuffer } from "../../src/library/filters/keys.js";
import { itemBuffer } from "../../src/library/merkle/items.js";
import { Field, FIELD_BITS } from "../../src/library/reconcile/field.js";
import { InputError } from "../../src/shared/errors.js";
import type { BackendName } from "../../src/kernels/backend/backend.js";
import { Workspace, workspace } from "../../src/kernels/backend/workspace.js";

/** Adds a line to the text. */
export type Note = (label: string, ...values: unknown[]) => void;

const GUARD = new Uint8Array(64).fill(0xa5);
/** A longer list is shown as its length and a checksum. */
const LIST_CHARS_MAX = 60;
/** The shared list of Merkle comparisons grows to the largest size so far. Scripts need fewer words than this. */
const LIST_WORDS_MAX = 2 ** 16;

/** One line. Fractions have 12 digits, because the last digits of Math.pow depend on the machine. */
export function brief(value: unknown): string {
  if (typeof value === "number" && !Number.isInteger(value)) return `${+value.toPrecision(12)}`;
  if (typeof value !== "object" || value === null) return String(value);
  if (!(Symbol.iterator in value)) {
    const fields = Object.entries(value).map(([name, each]) => `${name} ${brief(each)}`);
    return `{${fields.join(", ")}}`;
  }
  const all = Array.from(value as Iterable<unknown>, brief);
  const text = all.join(" ");
  return text.length > LIST_CHARS_MAX
    ? `[${all.length} #${crc32(text).toString(16)}]`
    : `[${text}]`;
}

/** The message of the InputError of each action, one per line. */
export function refusals(...actions: (() => unknown)[]): string {
  const messages = actions.map((action) => {
    try {
      action();
    } catch (error) {
      if (error instanceof InputError) return error.message;
      throw error;
    }
    throw new Error(`not refused: ${String(action)}`);
  });
  return `\n${messages.join("\n")}\n`;
}

/** The notes of `script`, and the memory that it asked for. The script must release all this memory. */
export function transcript(
  script: (note: Note, backend: BackendName) => void,
  spaceOf = workspace,
): string {
  const runTrial = (backend: BackendName): { lines: string[]; sizes: number[] } => {
    const lines: string[] = [];
    const note: Note = (label, ...values) =>
      lines.push(`${label}: ${values.map(brief).join(", ")}`);
    // The buffers that all objects share are allocated at their first use, maybe by another test.
    const space = spaceOf(backend);
    keyBuffer(space);
    itemBuffer(space).list(LIST_WORDS_MAX);
    for (const bits of FIELD_BITS) Field.of(bits, backend);
    const { sizes, unreleased } = guarded(space, () => script(note, backend));
    expect(unreleased).toEqual([]);
    return { lines, sizes };
  };
  const { lines, sizes } = runTrial("wasm");
  expect(runTrial("ts").lines).toEqual(lines);
  const bytes = sizes.reduce((sum, size) => sum + size, 0);
  return `\n${lines.join("\n")}\nallocated: ${bytes} bytes\n`;
}

interface Allocations {
  readonly sizes: number[];
  readonly unreleased: number[];
}

/** Runs `action` with a guard after each allocation. */
export function guarded(space: Workspace, action: () => void): Allocations {
  using guards = addGuards(space);
  action();
  return guards.check();
}

/** Puts a guard after each allocation, until disposed. `check` returns the sizes of all allocations, and of those that remain. */
export function addGuards(space: Workspace): Disposable & { check(): Allocations } {
  const sizes: number[] = [];
  const live = new Map<object, { at: number; bytes: number }[]>();
  const overrun: number[] = [];
  const check = (owner: object): void => {
    for (const { at, bytes } of live.get(owner) ?? []) {
      if (GUARD.some((byte, i) => space.u8[at + bytes + i] !== byte)) overrun.push(bytes);
    }
  };
  const allocate = vi.spyOn(space, "allocate").mockImplementation((owner, bytes) => {
    const at = Workspace.prototype.allocate.call(space, owner, bytes + GUARD.length);
    space.u8.set(GUARD, at + bytes);
    sizes.push(bytes);
    live.set(owner, [...(live.get(owner) ?? []), { at, bytes }]);
    return at;
  });
  const release = vi.spyOn(space, "release").mockImplementation((owner) => {
    check(owner);
    live.delete(owner);
    Workspace.prototype.release.call(space, owner);
  });
  return {
    check() {
      for (const owner of live.keys()) check(owner);
      expect(overrun, "sizes of allocations whose guard was overwritten").toEqual([]);
      return { sizes, unreleased: [...live.values()].flat().map(({ bytes }) => bytes) };
    },
    [Symbol.dispose]() {
      allocate.mockRestore();
      release.mockRestore();
    },
  };
}
