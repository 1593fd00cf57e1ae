/**
 * Exposes cells, the f64 counters behind a protocol's measures, to its steps. Also generates `addTallies`, which adds
 * each `count` member to the cell of the same name.
 *
 * `shapes` lists the members of each type that steps can use. A member has code templates to `get` and `set` it, in
 * which `%0` is its owner, `%1` an index, and `%v` the assigned value. The member INDEX is `list[i]`, and its `bound`
 * is the code for the list's length.
 */
import type { Draft } from "./memory.js";
import { INDEX, contextWord, method, scope, type Member } from "./shapes.js";

/**
 * Each of these globals exposes one array of cells: the shard's own, those of all nodes at the start, and those of all
 * nodes a round ago. The worker's context holds the array's address under the given name.
 */
const TABLES = { cells: "CELLS_AT", firstCells: "FIRST_CELLS_AT", lastCells: "LAST_CELLS_AT" };

export function addCells(draft: Draft): void {
  for (const [table, addressName] of Object.entries(TABLES)) addTable(draft, table, addressName);
  addTallies(draft);
}

/** Gives the global `table` one member per cell. */
function addTable({ numbered, shapes }: Draft, table: string, addressName: string): void {
  const cellNames = numbered.cell;
  const { members } = shapes[table]!;
  const isWritable = table === "cells";
  const cellAt = (index: string): Member => {
    const addressAndIndex = `${contextWord(addressName)}, ${index}`;
    const readOnly = { type: "f64", get: `$getF64(${addressAndIndex})` };
    return isWritable ? { ...readOnly, set: `$setF64(${addressAndIndex}, %v)` } : readOnly;
  };
  // Numbered cells such as hop1, hop2, … can also be indexed as a list, `hop`.
  const lists = Map.groupBy(
    cellNames.filter((name) => /\d$/.test(name)),
    (name) => name.replace(/\d+$/, ""),
  );
  for (const [listName, namesInList] of lists) {
    const listType = `${table}.${listName}`;
    const firstIndex = cellNames.indexOf(namesInList[0]!);
    const length = `(${namesInList.length} as u32)`;
    shapes[listType] = scope({
      length: { type: "u32", get: length },
      [INDEX]: { ...cellAt(`${firstIndex} + %1`), bound: length },
    });
    // The list is only a namespace for `length` and `[i]`, so reading it needs no code.
    members[listName] = { type: listType, get: "" };
  }
  for (const [index, name] of cellNames.entries()) members[name] = cellAt(String(index));
}

/** Generates `addTallies`. A tally is a member of `count`: a number or a list of numbers that steps increase. */
function addTallies(draft: Draft): void {
  const { shapes, globals, functions } = draft;
  const cells = shapes["cells"]!.members;
  const statements = Object.entries(shapes["count"]!.members).map(([name, tally]) =>
    Object.hasOwn(cells, name) ? addTallyCode(draft, cells[name]!, tally) : "",
  );
  functions["addTallies$"] = `function addTallies$(c$: u32): void { ${statements.join(" ")} }`;
  globals["addTallies"] = method("void", "addTallies$(c$)");
}

/** A statement that adds a tally to a cell, or a list of tallies to a list of cells. It is "" if their types differ. */
function addTallyCode({ shapes }: Draft, cell: Member, tally: Member): string {
  if (cell.type === "f64" && tally.type === "f64") return `${increaseCode(cell, tally.get)};`;
  const cellEntry = shapes[cell.type]?.members[INDEX];
  const tallyEntry = shapes[tally.type]?.members[INDEX];
  if (cellEntry === undefined || tallyEntry?.type !== "f64") return "";
  // The replacement is a function, so that a `$` in the code is not read as a pattern.
  const amount = tallyEntry.get.replace("%0", () => tally.get);
  const increaseEntry = increaseCode(cellEntry, amount).replaceAll("%1", "i");
  const commonLength = `$min_u32(${cellEntry.bound}, ${tallyEntry.bound})`;
  return `for (let i: u32 = 0; i < ${commonLength}; i++) ${increaseEntry};`;
}

/** Code for `cell += amount`. */
function increaseCode(cell: Member, amount: string): string {
  return cell.set!.replace("%v", () => `${cell.get} + ${amount}`);
}
