/**
 * Finds out which benchmark files the script `node FILE` loads, by running that *runner* confined. With --no-isolate
 * nothing runs for that purpose, since it would have the user's real data.
 */
import { protection } from "../../harness/project/protection.js";
import { applyScripts } from "../../harness/project/scripts/applied.js";
import { chooseScript } from "../../harness/project/scripts/choice.js";
import { settingsOf } from "../../harness/project/scripts/launch.js";
import {
  fromTop,
  loadedByRunner,
  namedFiles,
  type Run,
} from "../../harness/project/scripts/runs.js";
import { unknownLaunch, type StartFlags } from "../../harness/project/scripts/unknown.js";
import { suiteFiles } from "../../harness/project/split.js";
import { suiteReader } from "../../harness/tasks/suites/list.js";
import { printable } from "../../report/escape.js";
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { relativePath } from "../../shared/paths.js";
import { shellWord } from "../../shared/shell.js";
import type { Context } from "../frame/context.js";
import type { ReadySides } from "./stage-data.js";

type Roots = readonly [base: string, head: string];

/** The tasks that a runner declares, and the files that it loads. */
interface Loaded {
  readonly tasks: readonly string[];
  readonly files: readonly string[];
}

async function load(roots: Roots, file: string, { script, nodeFlag }: StartFlags): Promise<Loaded> {
  applyScripts(roots, [file], { script, nodeFlag });
  const listing = await suiteReader(nodeFlag)(roots[1], file).catch(() => null);
  const tasks = listing?.benches.flatMap(({ batches }) => batches.flat()) ?? [];
  return { tasks, files: listing?.loaded ?? [] };
}

/** The chosen script, if it starts a runner that may load the file. */
function indirectRun(root: string, file: string, { script }: StartFlags): Run | undefined {
  const { run } = chooseScript(root, file, script);
  return run?.isIndirect && !run.isInferred ? run : undefined;
}

export const hasSettings = (run: Run): boolean => settingsOf(run) !== "";

/**
 * Calls `work` while it is known which of the files their runners load.
 * @param files `named` are those that the user has named, and `all` includes them
 * @param matters whether the runner of this script is worth a run
 * @throws InputError if a named file would get real data with settings that may not be its own
 */
export async function knowingRunners<T>(
  roots: Roots,
  files: Readonly<Record<"all" | "named", readonly string[]>>,
  flags: StartFlags,
  matters: (run: Run) => boolean,
  work: (runners: ReadonlyMap<string, Loaded>) => Promise<T>,
): Promise<T> {
  const [, root] = roots;
  const runners = new Map<string, Loaded>();
  if (protection.wanted === "one at a time") {
    for (const file of flags.script === undefined ? files.named : []) {
      const run = indirectRun(root, file, flags);
      if (run !== undefined && hasSettings(run))
        throw new InputError(
          `script ${shown(run.script)} may load ${shown(file)}: pass --script ${shellWord(run.script)} to apply its settings, or --no-script`,
        );
    }
    return work(runners);
  }
  const tried = new Set<string>();
  try {
    for (const file of files.all) {
      const run = indirectRun(root, file, flags);
      if (run === undefined || !matters(run)) continue;
      const runner = relativePath(root, namedFiles(run)[0]!);
      if (tried.has(runner)) continue;
      tried.add(runner);
      const loaded = await load(roots, runner, flags);
      // One that fails, or that starts processes of its own, may still run any file.
      if (loaded.tasks.length === 0) continue;
      runners.set(runner, loaded);
      const paths = loaded.files.map((each) => fromTop(root, each));
      loadedByRunner.set(fromTop(root, runner), paths);
    }
    return await work(runners);
  } finally {
    loadedByRunner.clear();
  }
}

/** A runner may give its files settings that hearsay cannot read from a script. So it replaces those that were found. */
export function withRunners<T>(
  ready: ReadySides,
  flags: StartFlags,
  context: Context,
  work: (ready: ReadySides) => Promise<T>,
): Promise<T> {
  const roots = [ready.sides.base.root, ready.sides.head.root] as const;
  let { plan } = ready;
  const planned = suiteFiles(roots[1], plan.suite ?? []);
  const named = planned.filter((file) => !plan.found.includes(file));
  const all = [...planned, ...plan.leftOut.map(({ file }) => file)];
  const replace = async (runner: string, { tasks, files }: Loaded): Promise<void> => {
    const replaced = [runner];
    // A runner may leave out tasks of a file, which then stays.
    for (const file of plan.found.filter((each) => each !== runner && files.includes(each)))
      if ((await load(roots, file, flags)).tasks.every((task) => tasks.includes(task)))
        replaced.push(file);
    if (replaced.length > 1 || planned.includes(runner))
      plan = { ...plan, leftOut: plan.leftOut.filter(({ file }) => !files.includes(file)) };
    if (replaced.length === 1) return;
    context.note(`  ${printable(shown(runner))} is measured in place of the files that it loads`);
    const without = (some: readonly string[]) => some.filter((file) => !replaced.includes(file));
    const suite = [...without(plan.suite ?? []), runner];
    const chosen = plan.chosen && { chosen: { ...plan.chosen, suites: suite } };
    const found = [...without(plan.found), runner];
    plan = { ...plan, ...chosen, suite, found, added: without(plan.added) };
  };
  return knowingRunners(
    roots,
    { all, named },
    flags,
    () => true,
    async (runners) => {
      for (const [runner, loaded] of runners)
        if (unknownLaunch(roots[1], runner, flags) === null) await replace(runner, loaded);
      return work({ ...ready, plan });
    },
  );
}
