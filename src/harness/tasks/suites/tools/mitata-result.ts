/**
 * Imitates the result of mitata's `run()`, so that a user's benchmark file that reads it does not crash. hearsay does
 * the timing in mitata's place, so the result has mitata's fields, but every time in it is a placeholder.
 */
import { cpus } from "node:os";

const PLACEHOLDER_NS = 1;
const TIME_FIELDS = ["min", "max", "avg", "p25", "p50", "p75", "p99", "p995", "p999"];
/** The bits of mitata's export `flags`. */
const FLAGS = { compact: 1, baseline: 2 };
/** mitata's `kind`, indexed by the number of arguments. */
const KINDS = ["static", "args"];
/** mitata's mark for a section of its output that comes from `group()`. */
const GROUP_TYPE = "g";

/** One call of mitata's `bench()`, which mitata calls a trial. */
export interface ReportedTrial {
  /** The declared name, such as "sort $size". */
  readonly alias: string;
  readonly groupName: string | null;
  /** The values of each argument, such as `{ size: [10, 100] }`. */
  readonly args: object;
  /** Bits of FLAGS. Undefined before mitata 1, whose results have a simpler form. */
  readonly flags: number | undefined;
  /** One per combination of argument values, such as `{ name: "sort 10", args: { size: 10 } }`. */
  readonly runs: readonly { readonly name: string; readonly args: object }[];
}

export interface MitataResult {
  readonly layout: object;
  readonly context: object;
  readonly benchmarks: readonly object[];
}

export function mitataResult(trials: readonly ReportedTrial[]): MitataResult {
  // Index 0 (null) is for benchmarks outside any group.
  const groupNames = [...new Set([null, ...trials.map(({ groupName }) => groupName)])];
  const benchmarks = trials.map(({ alias, groupName, args, flags, runs }) => {
    if (flags === undefined) return { name: alias, group: groupName, stats: placeholderStats() };
    return {
      alias,
      args,
      kind: KINDS[Object.keys(args).length] ?? "multi-args",
      group: groupNames.indexOf(groupName),
      baseline: (flags & FLAGS.baseline) !== 0,
      style: { highlight: false, compact: (flags & FLAGS.compact) !== 0 },
      runs: runs.map((run) => ({ ...run, stats: placeholderStats(), error: undefined })),
    };
  });
  const context = {
    now: Date.now(),
    arch: `${process.arch}-${process.platform}`,
    runtime: "node",
    version: process.versions.node,
    cpu: { name: cpus()[0]?.model ?? null, freq: 1 / PLACEHOLDER_NS },
    noop: { fn: placeholderStats(), iter: placeholderStats(), fn_gc: placeholderStats() },
  };
  const layout = groupNames.map((name) => ({ name, types: name === null ? [] : [GROUP_TYPE] }));
  return { layout, context, benchmarks };
}

function placeholderStats(): object {
  const nothing = { min: 0, max: 0, avg: 0, total: 0 };
  return {
    ...Object.fromEntries(TIME_FIELDS.map((name) => [name, PLACEHOLDER_NS])),
    kind: "fn",
    debug: "",
    ticks: 1,
    samples: [PLACEHOLDER_NS],
    heap: { ...nothing },
    gc: { ...nothing },
  };
}
