/** `hearsay compare` with two stored results: records of ours, or files of another tool. */
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { checkClasses, isSameClass } from "../../records/classes.js";
import { compareForeign, type ForeignRow } from "../../gate/foreign-verdicts.js";
import { percent } from "../../gate/verdicts.js";
import { printable } from "../../report/escape.js";
import { trimmed } from "../../shared/units.js";
import { EXIT } from "../terminal/exit.js";
import { loadTimes, type StoredTimes } from "./stored-times.js";
import { renderTable } from "../terminal/table.js";
import type { Column } from "../../report/table.js";
import { type Result, jsonText } from "../frame/result.js";

export interface ForeignCompareFlags {
  readonly floor: number;
  readonly strict?: true;
  readonly requireAll?: true;
  /** Times of two classes of machine are compared all the same. */
  readonly crossClass?: true;
}

/** Nothing here can gate: 0, or with --strict 3, as nothing was decided. */
export function runForeignCompare(a: string, b: string, flags: ForeignCompareFlags): Result {
  const [base, head] = [loadTimes(a), loadTimes(b)];
  if (base.tool !== head.tool) {
    throw new InputError(
      `${shown(a)} is of ${base.tool}, ${shown(b)} of ${head.tool}: compare needs two results of one tool`,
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
    summary: () => foreignText(base, head, rows),
    exit: isMissing ? EXIT.missing : flags.strict === true ? EXIT.undecided : EXIT.fine,
  };
}

const COLUMNS: readonly Column[] = [
  { title: "benchmark", align: "left" },
  { title: "base ns", align: "right" },
  { title: "head ns", align: "right" },
  { title: "change", align: "right" },
  { title: "95 % interval", align: "left" },
  { title: "advisory", align: "left" },
];

function foreignText(base: StoredTimes, head: StoredTimes, rows: readonly ForeignRow[]): string {
  const table = renderTable(
    COLUMNS,
    rows.map(({ id, base, head, delta, ci95, reading }) => [
      printable(id),
      base === null ? "-" : trimmed(base.meanNs),
      head === null ? "-" : trimmed(head.meanNs),
      delta === null ? "-" : percent(delta),
      ci95 === null ? "-" : `${percent(ci95[0]).slice(0, -2)} to ${percent(ci95[1])}`,
      reading,
    ]),
  );
  return [
    table,
    ...(isSameClass(base, head) ? [] : ["Two classes of machine: a change may be theirs."]),
    `Low quality: order lost. One result of ${base.tool} came after the other,`,
    "so a change holds what the machine did in between. No row can gate.",
  ].join("\n");
}
