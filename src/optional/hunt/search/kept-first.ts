/**
 * Reruns the failures that earlier hunts saved in a file (the "kept" cases) before any random case, and saves each new
 * failure as soon as it is shrunk. The "subject" is the code under test.
 */
import { caseOf, keepFailures, readKept } from "../records/kept.js";
import type { Case, Doubt, Failure, HuntResult } from "../records/record.js";
import { InputError } from "../../../shared/errors.js";
import { parseSettings, pathText } from "../../../simulator/scenario/schema.js";
import { caseToKeep } from "./kept-restarts.js";
import { openKeptWorkloads, workloadToKeep } from "./kept-workloads.js";
import type { HuntOptions } from "./options.js";

/** Fields not allowed in saved settings: a case stores its size and seed separately, and the hunt sets the rest. */
const NOT_KEPT = ["protocol", "nodes", "seed", "stop", "scenarios"];
/**
 * A kept case that now passes is also run with this many other seeds. With five seeds in all, a bug that shows with
 * half of all seeds is missed once in 32 times.
 */
const OTHER_SEEDS = 4;

/**
 * Runs `hunt` with the kept cases first. If the subject rejects one of them, the hunt is inconclusive.
 * @param savesNewFailures whether to add new failures to the file
 * @throws InputError before the hunt starts, if the file is unusable
 */
export async function withKeptFirst(
  subject: string,
  savesNewFailures: boolean,
  hunt: (
    options: Pick<
      HuntOptions,
      "first" | "isFirstFromFile" | "firstProtocols" | "otherSeeds" | "onEvent"
    >,
  ) => Promise<HuntResult>,
  onEvent?: HuntOptions["onEvent"],
): Promise<HuntResult> {
  // New failures go into the current file. A project can also have an older file in another place, which is only read.
  const current = readKept(subject);
  const { older } = current;
  const files = older === undefined ? [current] : [current, older];
  // The protocol id to run each kept case with. Each pair of subject and client workload has its own id, so a case
  // that was saved with a workload needs one. For the other cases it is undefined, which stands for the subject.
  const protocolIds: (string | undefined)[] = [];
  for (const keptFile of files) {
    for (const [index, { settings }] of keptFile.failures.entries())
      checkSettings(settings, `${keptFile.file}: failures[${index}].settings`);
    protocolIds.push(...(await openKeptWorkloads(subject, keptFile)));
  }
  const failures = files.flatMap((keptFile) => keptFile.failures);
  const keeper = new Keeper(current.file);
  const result = await hunt({
    first: failures.map(caseOf),
    isFirstFromFile: true,
    firstProtocols: protocolIds,
    otherSeeds: OTHER_SEEDS,
    onEvent(event) {
      onEvent?.(event);
      if (savesNewFailures && event.kind === "shrunk") keeper.add(event.failure, event.replaces);
    },
  });
  // Retry any failed writes: a full disk may have room by now.
  keeper.write();
  // A kept case that the subject refused to run is a "doubt": a reason why the hunt cannot count as passed.
  const refused = result.kept.flatMap((kept, index): Doubt[] => {
    if (kept.outcome !== "refused") return [];
    return [
      { kind: "kept case", number: index + 1, law: failures[index]!.law, reason: kept.reason },
    ];
  });
  return {
    ...result,
    verdict: result.verdict === "passed" && refused.length > 0 ? "undecided" : result.verdict,
    doubts: [...refused, ...result.doubts],
    keptIn: { ...keeper.state, ...(older && { olderFile: older.file }) },
  };
}

/** Saves new failures. A write error does not end the hunt, because its failures must still be shown. */
class Keeper {
  readonly #file: string;
  /** The cases that this hunt has added to the file. */
  readonly #added = new Set<Case>();
  /** The failures that are not in the file yet, each with the case that it replaces there. */
  readonly #unwritten = new Map<Failure, Case | undefined>();
  /** Why the latest write failed, if it did. */
  #error: string | undefined;

  constructor(file: string) {
    this.#file = file;
  }

  get state(): NonNullable<HuntResult["keptIn"]> {
    const error = this.#error;
    return { file: this.#file, added: this.#added.size, ...(error !== undefined && { error }) };
  }

  /**
   * Saves a failure, unless it did not repeat when its case was rerun.
   * @param replaces a larger case that the hunt reported earlier for the same failure
   */
  add(failure: Failure, replaces: Case | undefined): void {
    if (failure.repeats) this.#unwritten.set(failure, replaces);
    this.write();
  }

  /** Writes all failures that are not in the file yet. */
  write(): void {
    try {
      for (const [failure, replaces] of this.#unwritten) {
        this.#writeOne(failure, replaces);
        this.#unwritten.delete(failure);
      }
      this.#error = undefined;
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      this.#error = error.message;
    }
  }

  /** Adds a failure to the file, and removes `replaces` if this hunt added it. Cases of earlier hunts stay. */
  #writeOne(failure: Failure, replaces: Case | undefined): void {
    const replacesOwnCase = replaces !== undefined && this.#added.has(replaces);
    // The file stores each case together with its workload, so the case to remove needs those fields to be found.
    const workload = workloadToKeep(failure, this.#file);
    const toRemove = replacesOwnCase
      ? { ...caseToKeep(replaces, failure), ...workload }
      : undefined;
    const toAdd = { ...failure, ...workload, case: caseToKeep(failure.case, failure) };
    const addedCount = keepFailures(this.#file, [toAdd], toRemove);
    if (addedCount > 0) this.#added.add(failure.case);
    if (replacesOwnCase) this.#added.delete(replaces);
  }
}

/** @throws InputError for settings that are invalid in a scenario file, or that are listed in `NOT_KEPT` */
export function checkSettings(settings: object, place: string): void {
  const forbidden = NOT_KEPT.find((name) => name in settings);
  if (forbidden !== undefined) throw new InputError(`${place} must not have ${forbidden}`);
  const scenario = { name: "case", protocol: "", ...settings };
  parseSettings(scenario, (path) => [place, pathText(path)].filter(Boolean).join("."));
}
