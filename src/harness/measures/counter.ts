/**
 * Entry point of the child process that counts, checks or profiles variants.
 *
 * Worker threads that a counted variant starts also load this file, before their own code.
 */
import { isMainThread } from "node:worker_threads";
import { checkCalls } from "./checks/calls.js";
import { observeAlone, observeInOrder } from "./checks/order.js";
import { resultsOfCalls } from "./checks/results.js";
import { openVariant, type OpenVariant } from "../tasks/processes/variants.js";
import { inspection } from "../project/inspection.js";
import { isProgram } from "../tasks/processes/messages.js";
import { profileVariant } from "./profile/side.js";
import { profileTrialSide } from "./profile/trial.js";
import { countBuiltIns } from "./count/built-in-calls.js";
import { answerRequests } from "../tasks/processes/answering.js";
import { prepareTask, type SuiteTask } from "../tasks/suites/task.js";
import { warmUpAsAsked } from "../tasks/suites/warm-up.js";
import { measureUsage } from "./usage/side.js";
import type { VariantReply, ChildRequest, OpenRequest } from "./count/messages.js";
import { countRow, type ReadyVariant } from "./count/side.js";
import { Walk } from "./count/walk.js";
import { countWorker } from "./count/workers.js";

/** Runs the suite piece by piece, pausing it at each requested task. Undefined until the first task is requested. */
let walk: Walk | undefined;

if (isMainThread) {
  // Tell the code that loads suites to keep function names, and not to let the clock decide what runs.
  inspection.isOn = true;
  answerRequests(
    async (request: ChildRequest): Promise<VariantReply> => ({ value: await answer(request) }),
    () => answer({ ask: "close" }),
    { value: null } satisfies VariantReply,
  );
} else countWorker(import.meta.filename);

/** @returns the result that the request asks for, or null if this process cannot provide the variant */
async function answer(request: ChildRequest): Promise<unknown> {
  // Run the suite to its end, because the code after its last task may clean up. `find(null, null)` stops at no task.
  if (request.ask === "close") return walk?.find(null, null);
  if (request.ask === "count")
    return countRow(request, (onSetUp) => readyVariant(request, { onSetUp }));
  if (request.ask === "usage") {
    return measureUsage(request, (onLoaded) => readyVariant(request, { onLoaded }));
  }
  if (request.ask === "check")
    return checkCalls(
      request,
      () => advanceToTask(request),
      () => walk!.batch!,
    );
  if (request.ask === "in-order") return observeInOrder(request, () => walkOf(request));
  if (request.ask === "alone") return observeAlone(request);
  if (request.ask === "results") {
    return resultsOfCalls(request.source.root!, request.calls, () => advanceToTask(request));
  }
  if (request.ask === "profile") {
    const { source, repository } = request;
    if (source.isTrial === true) return profileTrialSide(source, repository);
    // hearsay's own benchmarks are the ones that have no suite.
    const side = { root: source.root!, repository, isBuiltIn: source.suite === undefined };
    return profileVariant(() => readyVariant(request), side);
  }
  const variant = await readyVariant(request);
  if (variant === null) return null;
  try {
    // "try" asks only whether the variant works, and `readyVariant` has just run it once.
    return request.ask === "try" ? true : await countBuiltIns(variant, request.calls);
  } finally {
    await variant.dispose();
  }
}

/** They are called only for a task that shares this process with other tasks. */
interface OpenHooks {
  /** Before the task's setup hooks. */
  readonly onLoaded?: () => void | Promise<void>;
  /** After them, and before its first call. */
  readonly onSetUp?: () => Promise<void>;
}

/**
 * Loads the requested variant and runs it once.
 * @returns null if this side does not have the variant
 */
async function readyVariant(
  request: OpenRequest,
  hooks: OpenHooks = {},
): Promise<ReadyVariant | null> {
  const found = await openRequested(request, hooks);
  if (found === null) return null;
  const { variant, size } = found;
  // A variant has `ownMs` if its loop also does work that must not be measured, such as hooks around each call.
  // Running the loop with `empty`, a function that does nothing, shows how much work to subtract.
  const hasUnmeasuredWork = variant.ownMs !== undefined;
  // A variant's own loop takes `run` as it is. `plainLoop` calls it without `this`, so there it must be bound.
  const hasOwnLoop = variant.loop !== undefined;
  return {
    size,
    digest: variant.digest?.() ?? null,
    warmUpCalls: variant.warmUpCalls ?? 0,
    operations: variant.operations,
    empty: hasUnmeasuredWork ? (variant.empty ?? null) : null,
    run: hasOwnLoop ? variant.run : variant.run.bind(variant),
    newLoop: () => variant.loop?.() ?? plainLoop,
    dispose: () => found.close(),
  };
}

/** Tasks that share this process also share one run of their suite. Any other variant is loaded on its own. */
async function openRequested(
  { source, loader, isAlone }: OpenRequest,
  { onLoaded, onSetUp }: OpenHooks,
): Promise<Pick<OpenVariant, "variant" | "size" | "close"> | null> {
  const { root, suite } = source;
  // `suite` may also name a program, which is a .wasm file and has no tasks.
  const isTask = root !== null && typeof suite === "string" && !isProgram(suite);
  if (isAlone || !isTask) return openVariant(source, loader);
  const task = await advanceToTask({ source, loader });
  if (task === null) return null;
  await onLoaded?.();
  const variant = await prepareTask({ ...task, onSetUp });
  if (source.warmsUp === true) await warmUpAsAsked(variant);
  return { variant, size: 1, close: () => variant.dispose() };
}

/** Lets the suite run until it declares the requested task. Returns null if it ends without doing so. */
function advanceToTask(request: Pick<OpenRequest, "source" | "loader">): Promise<SuiteTask | null> {
  return walkOf(request).find(request.source.bench, request.source.variant);
}

function walkOf({ source, loader }: Pick<OpenRequest, "source" | "loader">): Walk {
  return (walk ??= new Walk({ root: source.root!, suite: source.suite! }, loader));
}

function plainLoop(run: () => unknown, calls: number): void {
  for (let call = 0; call < calls; call++) run();
}
