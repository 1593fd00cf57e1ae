/** Puts one error into a copy of the project, and runs checks until one of them fails. */
import { readFileSync } from "node:fs";
import { withError, type SmallError } from "./errors.ts";
import { isPortable, twinOf } from "./reach.ts";
import type { Note, Outcome, Sandbox, TestRun } from "./sandbox.ts";
import type { Noticer } from "./tests.ts";

export interface Verdict {
  readonly error: SmallError;
  readonly isNoticed: boolean;
  /** The check that failed, or the tests that passed. */
  readonly reason: string;
}

/** `changed` gets the errors. `clean` shows that a test passes without them. */
export interface Slot {
  readonly changed: Sandbox;
  readonly clean: Sandbox;
}

/** The limit for tests that are expected to take `ms`. An error may make a loop endless. */
const msMaxOf = (ms: number): number => 60_000 + 5 * ms;
/** The limit for tests without an error. They end by themselves. */
const CLEAN_MS_MAX = 1_800_000;
/** The shortest timeout in vitest.config.ts. A test that fails earlier did not fail by a timeout. */
const TIMEOUT_MS_MIN = 30_000;

/** @param msMax no more tests are started after this time */
export async function judge(
  error: SmallError,
  noticers: readonly Noticer[],
  { changed, clean }: Slot,
  msMax: number,
): Promise<Verdict> {
  const noticed = (reason: string): Verdict => ({ error, isNoticed: true, reason });
  const texts = new Map([[error.file, withError(readFileSync(error.file, "utf8"), error)]]);
  const withWasm = twinOf(error.file) !== undefined;
  changed.put(texts);
  try {
    await changed.build(withWasm);
  } catch {
    return noticed("the build");
  }
  const isForBoth = isPortable(error.file) && !withWasm;
  const end = Date.now() + msMax;
  let ran = 0;
  for (const noticer of noticers) {
    const { file, names } = noticer;
    const run = { files: [file], names, isForBoth, bails: true, msMax: msMaxOf(noticer.ms) };
    const failure = await failureOf(run, changed, clean);
    if (failure !== undefined) return noticed(`${file}: ${failure}`);
    ran++;
    if (Date.now() > end) break;
  }
  const project = isPortable(error.file) ? "assembly" : ".";
  if (!(await changed.hasTypes(project, texts))) return noticed("the type checker");
  const reason =
    ran === 0 ? "no test reaches it" : `${ran} of ${noticers.length} groups of tests ran`;
  return { error, isNoticed: false, reason };
}

/**
 * The test that fails with the error and passes without it. A busy machine causes timeouts too. So a test that
 * may have timed out must fail again, with a limit from the time that it takes now without the error.
 */
export async function failureOf(
  run: TestRun,
  changed: Pick<Sandbox, "test">,
  clean: Pick<Sandbox, "test">,
): Promise<string | undefined> {
  const first = await changed.test(run);
  if (first.end === "passed") return undefined;
  const name = failedTest(first);
  let hasPassedClean = false;
  // A test may need the tests before it.
  for (const names of name === "" ? [run.names] : [[name], run.names]) {
    const { end, ms } = await clean.test({ ...run, names, msMax: CLEAN_MS_MAX });
    if (end !== "passed") continue;
    hasPassedClean = true;
    if (first.end === "failed" && first.ms < TIMEOUT_MS_MIN) return name;
    const again = await changed.test({ ...run, names, msMax: msMaxOf(ms) });
    if (again.end === "failed") return failedTest(again);
    if (again.end === "endless") return `${failedTest(again)} (endless)`;
  }
  const cause = hasPassedClean ? "failed only once" : "fails without an error, too";
  process.stderr.write(`${cause}: ${run.files[0]}: ${name}\n`);
  return undefined;
}

/** "" for a failure outside the tests. */
function failedTest({ end, log }: Outcome): string {
  const notes = log.filter((line): line is Note => typeof line !== "number");
  const test = end === "endless" ? notes.at(-1) : notes.find(({ state }) => state === "fail");
  return test?.name ?? "";
}
