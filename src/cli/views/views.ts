/** The work of `hearsay views`: run the overlays in a thread, on every backend, write the record and its page. */
import { artifact } from "../../shared/artifacts.js";
import { checkChoice } from "../../shared/check.js";
import { InputError, TrialFailure } from "../../shared/errors.js";
import type { Overlay, ViewsRecord, ViewTrial } from "../../records/views/record.js";
import type { BackendName } from "../../kernels/backend/backend.js";
import { checkOverlayFits } from "../../simulator/network/overlay-fit.js";
import { OVERLAY_NAMES, OVERLAYS } from "../../library/views/presets.js";
import { pathSourcesOf } from "../../library/views/trial.js";
import { recordHead, recordTargets, recordResult } from "../frame/record.js";
import type { RecordFlags } from "../frame/command.js";
import { runThread } from "../terminal/thread.js";
import type { ViewsMessage, ViewsWork } from "./thread.js";
import type { Context, Watched } from "../frame/context.js";
import type { Result } from "../frame/result.js";
import { viewsContent } from "../../report/documents/views/document.js";

/** The parsed flags. */
export interface ViewsFlags extends RecordFlags, Omit<ViewsWork, "names" | "backends"> {
  readonly backend: string;
}

export async function runViews(
  names: readonly string[],
  flags: ViewsFlags,
  context: Context,
): Promise<Result> {
  const namedByUser = names.map((name) => checkChoice("OVERLAY", name, OVERLAY_NAMES));
  const overlayNames = namedByUser.length === 0 ? OVERLAY_NAMES : [...new Set(namedByUser)];
  const backend = checkChoice("--backend", flags.backend, ["both", "wasm", "ts"] as const);
  const backends: readonly BackendName[] = backend === "both" ? ["wasm", "ts"] : [backend];
  const topic = namedByUser.length === 0 ? "all" : overlayNames.join("-");
  const targets = recordTargets("views", topic, flags);
  const { nodes, rounds, crash, heal, trials, seed } = flags;
  // Each backend has its own memory, and measuring needs the links in both directions.
  const copies = { rows: backends.length, lists: backends.length, graph: 2 };
  for (const name of overlayNames) await checkOverlayFits(name, nodes, undefined, copies);
  const work = { names: overlayNames, nodes, rounds, crash, heal, trials, seed, backends };
  const { overlays, isComplete } = await context.watch(async (watched) => ({
    overlays: await runInThread(work, watched),
    isComplete: !watched.signal.aborted,
  }));
  const record: ViewsRecord = {
    ...(await recordHead("views", isComplete, context)),
    nodes,
    rounds,
    crash,
    healRounds: heal,
    trials,
    seed,
    pathSources: Math.min(nodes, pathSourcesOf(nodes)),
    overlays,
  };
  const result = recordResult(record, targets, () => viewsContent([record]), context.stdout);
  const differing = overlays.filter(({ digestsEqual }) => digestsEqual === false);
  if (differing.length === 0) return result;
  return {
    ...result,
    exit: new TrialFailure(`backends differ in ${differing.map(({ name }) => name).join(", ")}`),
  };
}

/**
 * @returns the overlays with their trials; only the finished ones if the signal ends the thread early
 * @throws InputError for settings that an overlay refuses
 */
async function runInThread(work: ViewsWork, { signal, progress }: Watched): Promise<Overlay[]> {
  const { names, backends } = work;
  const results = names.map(() => ({ bytesPerNode: 0, trials: [] as ViewTrial[] }));
  let refused: string | undefined;
  const onMessage = (message: ViewsMessage): void => {
    if ("refused" in message) refused = message.refused;
    else if ("step" in message) progress.step(message.step, message.overlay, names.length);
    else {
      const overlay = results[message.overlay]!;
      overlay.trials.push(message.trial);
      overlay.bytesPerNode = message.bytesPerNode;
    }
  };
  await runThread(artifact("workers", "views.js"), { data: work, signal, onMessage });
  if (refused !== undefined) throw new InputError(refused);
  const overlays = names.map((name, index): Overlay => {
    const { protocol, ...parameters } = OVERLAYS[name];
    const digestsEqual = backends.length === 1 ? null : results[index]!.trials.every(isAgreed);
    return { name, protocol, parameters, ...results[index]!, digestsEqual };
  });
  return overlays.filter(({ trials }) => trials.length > 0);
}

/** Whether all backends gave the same digests. `arms` has one result per backend. */
function isAgreed({ arms }: ViewTrial): boolean {
  return new Set(arms.map(({ digests }) => digests.join(" "))).size === 1;
}
