/** `hearsay compare` with two stored results: records of hearsay, or files of another tool ("foreign"). */
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { checkClasses, isSameClass } from "../../records/classes.js";
import { compareForeign, type ForeignRow } from "../../harness/verdicts/foreign-verdicts.js";
import { EXIT } from "../terminal/exit.js";
import { loadTimes, type StoredTimes } from "./stored-times.js";
import { type Result, jsonText } from "../frame/result.js";
import { table, text, type Block } from "../../report/content.js";
import { formatValue } from "../../report/format.js";
import { changeText, intervalText } from "../../report/documents/timing/rows.js";
import { tableOf } from "../../report/table.js";
import { renderBlocks } from "../../report/formats/terminal.js";
import type { Context } from "../frame/context.js";

export interface ForeignCompareFlags {
  /** In %: the smallest change that counts. */
  readonly floor: number;
  readonly strict?: true;
  readonly requireAll?: true;
  /** Allows times from two classes of machine. */
  readonly crossClass?: true;
}

/**
 * The results were measured at different times, so the comparison is only advisory: exit 0, or 3 with --strict.
 * With --require-all, a benchmark that the head lacks gives exit 5.
 */
export function runForeignCompare(
  a: string,
  b: string,
  flags: ForeignCompareFlags,
  { stdout }: Context,
): Result {
  const base = loadTimes(a);
  const head = loadTimes(b);
  if (base.tool !== head.tool) {
    throw new InputError(
      `${shown(a)} is from ${base.tool}, but ${shown(b)} is from ${head.tool}: both results must come from the same tool`,
    );
  }
  checkClasses(base, head, flags.crossClass === true);
  const rows = compareForeign(base, head, flags.floor / 100);
  if (rows.every(({ delta }) => delta === null)) {
    throw new InputError(`${shown(a)} and ${shown(b)} have no benchmark in common`);
  }
  const sides = { tool: base.tool, base: base.source, head: head.source };
  const isMissing = flags.requireAll === true && rows.some((row) => row.head === null);
  return {
    json: () => jsonText({ ...sides, floor: flags.floor / 100, rows }),
    summary: () => renderBlocks(comparisonBlocks(base, head, rows), stdout),
    exit: isMissing ? EXIT.missing : flags.strict === true ? EXIT.undecided : EXIT.fine,
  };
}

function comparisonBlocks(
  base: StoredTimes,
  head: StoredTimes,
  rows: readonly ForeignRow[],
): Block[] {
  const changes = tableOf("", rows, [
    ["benchmark", ({ id }) => id],
    ["base ns", (row) => formatValue(row.base?.meanNs, "number")],
    ["head ns", (row) => formatValue(row.head?.meanNs, "number")],
    ["change", ({ delta }) => changeText(delta)],
    ["95 % interval", ({ ci95 }) => intervalText(ci95)],
    ["advisory", ({ reading }) => reading, "text"],
  ]);
  return [
    ...table(changes),
    ...(isSameClass(base, head)
      ? []
      : [
          text(
            "Different machine classes: a change may come from the machines, not from the code.",
          ),
        ]),
    text(
      `Advisory only: base and head were measured at different times, so changes include any drift in machine speed. These results cannot fail a gate.`,
    ),
  ];
}
