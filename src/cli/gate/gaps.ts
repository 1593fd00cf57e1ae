/** Keeps a benchmark file that does not run in full from hiding a slowdown. */
import type { Gap, LeftOut } from "../../harness/project/scripts/left-out.js";
import { BENCH_PART, Changes, isBenchmarkOf } from "../../harness/sides/changes/suspects.js";
import { commandText } from "../../report/command-text.js";
import { printable } from "../../report/escape.js";
import { shown } from "../../shared/check.js";
import { firstInWords } from "../../shared/words.js";
import { dataAdvice } from "./build-advice.js";
import type { Comparison } from "./stage-data.js";

/**
 * Marks such files as refused if the change may make anything slower, and prints how to go on. What they would have run
 * is unknown, and other benchmarks cannot stand in for them: even the same function gets other inputs there.
 */
export async function refusingGaps(
  leftOut: readonly LeftOut[],
  gaps: readonly Gap[],
  ready: Pick<Comparison, "sides" | "plan" | "guarded" | "options" | "context">,
): Promise<readonly LeftOut[]> {
  const {
    sides,
    plan: { suite = [] },
    guarded = [],
    options,
    context,
  } = ready;
  const fresh = gaps.filter(
    ({ file }) => !leftOut.some((one) => one.file === file && one.isRefused),
  );
  // With --only, the user has chosen the rows that decide.
  if (fresh.length === 0 || !options.stages.reviewsOneChange || options.only) return leftOut;
  const changes = await Changes.between(sides.base.root, sides.head.root);
  const edits = changes.buildInputs(isBenchmarkOf(suite)).filter((file) => !BENCH_PART.test(file));
  if (edits.length === 0) return leftOut;

  const byFile = Map.groupBy(fresh, ({ file }) => file);
  const others = suite.filter((file) => !byFile.has(file));
  const command = commandText([...context.args, ...others.flatMap((file) => ["--suite", file])]);
  // Without isolation, a file that is named loses its guard.
  const mending = guarded.length > 0 ? "Mend it" : `Mend it, or name the other files: ${command}`;
  const missed = [...new Set(fresh.flatMap((gap) => gap.missed))];
  const advice = missed.length > 0 ? dataAdvice(missed, null, context) : mending;
  const names = firstInWords([...byFile.keys()].map(shown));
  const need = `the change of ${firstInWords(edits)} cannot pass without a full run of ${names}`;
  context.stderr.write(`  ${printable(`${need}. ${advice}`)}\n`);

  const refused = [...byFile].map(([file, [first]]): LeftOut => ({
    file,
    cause: first!.cause,
    isRefused: true,
  }));
  return [...refused, ...leftOut.filter(({ file }) => !byFile.has(file))];
}
