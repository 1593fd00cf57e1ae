/** Keeps a benchmark that does not load from hiding a slowdown. */
import type { LeftOut } from "../../harness/project/scripts/left-out.js";
import { BENCH_PART, Changes, isBenchmarkOf } from "../../harness/sides/changes/suspects.js";
import { commandText } from "../../report/command-text.js";
import { printable } from "../../report/escape.js";
import { firstInWords } from "../../shared/words.js";
import type { Context } from "../frame/context.js";
import { dataAdvice } from "./build-advice.js";
import type { ReadySides } from "./stage-data.js";

const hasFailed = ({ missed }: LeftOut): boolean => missed !== undefined;

/**
 * Marks such files as refused if the change may make anything slower, and prints how to go on. What they would have
 * loaded is unknown, and other benchmarks cannot stand in for them: even the same function gets other inputs there.
 */
export async function refusingFailedLoads(
  leftOut: readonly LeftOut[],
  { sides: { base, head }, plan: { suite = [] }, guarded = [] }: ReadySides,
  context: Context,
): Promise<readonly LeftOut[]> {
  const failed = leftOut.filter(hasFailed);
  if (failed.length === 0) return leftOut;
  const changes = await Changes.between(base.root, head.root);
  const edits = changes.buildInputs(isBenchmarkOf(suite)).filter((file) => !BENCH_PART.test(file));
  if (edits.length === 0) return leftOut;

  const missed = failed.flatMap((each) => each.missed!);
  const others = suite.filter((file) => failed.every((each) => each.file !== file));
  const command = commandText([...context.args, ...others.flatMap((file) => ["--suite", file])]);
  // Without isolation, a file that is named loses its guard.
  const advice = guarded.length > 0 ? "Mend it" : `Mend it, or name the other files: ${command}`;
  const need = `the change of ${firstInWords(edits)} cannot pass while a benchmark does not load`;
  const line = `${need}. ${missed.length > 0 ? dataAdvice(missed, null, context) : advice}`;
  context.stderr.write(`  ${printable(line)}\n`);
  return leftOut.map((each) => (hasFailed(each) ? { ...each, isRefused: true } : each));
}
