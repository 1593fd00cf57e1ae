/**
 * Exposes cells, the f64 counters behind a protocol's measures, to its steps. Also generates `addTallies`, which adds
 * each `count` member to the cell of the same name.
 */
import type { Draft } from "./memory.js";
import { INDEX, contextWord, method, scope, type Member } from "./shapes.js";

/** Maps each global that exposes cells to the context word that holds the address of its table. */
const TABLES = { cells: "CELLS_AT", firstCells: "FIRST_CELLS_AT", lastCells: "LAST_CELLS_AT" };

export function addCells(draft: Draft): void {
  const names = draft.numbered.cell;
  // Numbered cells such as hop1, hop2, … can also be indexed as a list, `hop`.
  const lists = Map.groupBy(
    names.filter((name) => /\d$/.test(name)),
    (name) => name.replace(/\d+$/, ""),
  );
  for (const [table, word] of Object.entries(TABLES)) {
    const cell = (index: string): Member => {
      const place = `${contextWord(word)}, ${index}`;
      // `firstCells` and `lastCells` are read-only.
      const set = table === "cells" ? { set: `$setF64(${place}, %v)` } : {};
      return { type: "f64", get: `$getF64(${place})`, ...set };
    };
    const { members } = draft.shapes[table]!;
    for (const [listName, [first, ...more]] of lists) {
      const bound = `(${more.length + 1} as u32)`;
      const entry = { ...cell(`${names.indexOf(first!)} + %1`), bound };
      draft.shapes[`${table}.${listName}`] = scope({
        length: { type: "u32", get: bound },
        [INDEX]: entry,
      });
      members[listName] = { type: `${table}.${listName}`, get: "" };
    }
    for (const [index, name] of names.entries()) members[name] = cell(String(index));
  }
  addTallies(draft);
}

/** Generates `addTallies`. A tally is a member of `count`: a number or a list of numbers that steps increase. */
function addTallies({ shapes, globals, functions }: Draft): void {
  const cells = shapes["cells"]!.members;
  const addCode = (to: Member, amount: string): string =>
    to.set!.replace("%v", () => `${to.get} + ${amount}`);
  const statements = Object.entries(shapes["count"]!.members).map(([name, tally]) => {
    const cell = Object.hasOwn(cells, name) ? cells[name]! : undefined;
    if (cell?.type === "f64" && tally.type === "f64") return `${addCode(cell, tally.get)};`;
    // Otherwise both must be lists, which are added entry by entry.
    const [to, from] = [cell, tally].map((each) => shapes[each?.type ?? ""]?.members[INDEX]);
    if (to === undefined || from?.type !== "f64") return "";
    const addEntry = addCode(
      to,
      from.get.replace("%0", () => tally.get),
    ).replaceAll("%1", "i");
    return `for (let i: u32 = 0; i < $min_u32(${to.bound}, ${from.bound}); i++) ${addEntry};`;
  });
  functions["addTallies$"] = `function addTallies$(c$: u32): void { ${statements.join(" ")} }`;
  globals["addTallies"] = method("void", "addTallies$(c$)");
}
