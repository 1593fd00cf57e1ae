/** Puts one error into a copy of the project, and runs checks until one of them fails. */
import { readFileSync } from "node:fs";
import { withError, type SmallError } from "./errors.ts";
import { isPortable, twinOf } from "./reach.ts";
import type { Note, Sandbox, TestRun } from "./sandbox.ts";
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

/** An error may make a loop endless. No test is so much slower than expected, not even on a busy machine. */
const msMaxOf = ({ ms }: Noticer): number => 60_000 + 5 * ms;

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
    const run = { files: [file], names, isForBoth, bails: true, msMax: msMaxOf(noticer) };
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

/** The test that fails with the error and passes without it. */
async function failureOf(
  run: TestRun,
  changed: Sandbox,
  clean: Sandbox,
): Promise<string | undefined> {
  const { end, log } = await changed.test(run);
  if (end === "passed") return undefined;
  const notes = log.filter((line): line is Note => typeof line !== "number");
  const test = end === "endless" ? notes.at(-1) : notes.find(({ state }) => state === "fail");
  const name = test?.name ?? "";
  const passes = async (names: TestRun["names"]): Promise<boolean> =>
    (await clean.test({ ...run, names })).end === "passed";
  // A test may need the tests before it.
  if ((name !== "" && (await passes([name]))) || (await passes(run.names))) {
    return end === "endless" ? `${name} (endless)` : name;
  }
  process.stderr.write(`fails without an error, too: ${run.files[0]}: ${name}\n`);
  return undefined;
}
