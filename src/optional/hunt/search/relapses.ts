/**
 * Finds liveness properties ("laws") that keep relapsing long after the last fault, but never without faults. A relapse
 * (in an outcome, a "loss") is a change from true to false. A liveness property need not stay true, so this is not a
 * failure. It does suggest a reconnect loop or a flapping member, so it makes the hunt inconclusive.
 */
import type { Case, Doubt } from "../records/record.js";
import { unlessAborted } from "../../../shared/aborted.js";
import { BRIEF } from "./examine.js";
import type { Outcome } from "./examination.js";
import type { HuntSetup } from "./failures.js";
import { settingsOf } from "./faults.js";
import { RELAPSES } from "./lateness.js";
import { replayArguments } from "../../../runs/replay-command.js";

/** How long a rerun lasts after the last fault, as a multiple of the deadline of liveness properties. */
const RERUN_DEADLINES = 10;
/** Reruns are expensive, so a property gets only a few at first, and earns more as the hunt goes on. */
const INITIAL_RERUNS = 3;
const CASES_PER_EXTRA_RERUN = 25;

export class Relapses {
  /** The reasons found so far why the hunt is inconclusive, at most one per property. */
  readonly doubts: Doubt[] = [];
  readonly #setup: HuntSetup;
  /** Properties that have already been reported, or that also flap without faults. */
  readonly #decided = new Set<string>();
  /** How often each property has caused a rerun. */
  readonly #reruns = new Map<string, number>();
  #cases = 0;

  constructor(setup: HuntSetup) {
    this.#setup = setup;
  }

  /** Looks at a finished case. If it passed, this investigates each property that relapsed well after the faults. */
  async add(testCase: Case, outcome: Outcome): Promise<void> {
    const { findings, losses = [], settled: faultsEnd = 0 } = outcome;
    this.#cases++;
    const rerunsMax = INITIAL_RERUNS + Math.floor(this.#cases / CASES_PER_EXTRA_RERUN);
    if (findings.length > 0 || testCase.faults.length === 0) return;
    for (const { law, times } of losses) {
      // A relapse is normal for a short time after the faults: the fraction BRIEF of the deadline.
      const graceEnd = faultsEnd + BRIEF * this.#setup.space.within;
      const isSuspect = times.some((at) => at > graceEnd);
      const reruns = this.#reruns.get(law) ?? 0;
      if (!isSuspect || this.#decided.has(law) || reruns >= rerunsMax) continue;
      this.#reruns.set(law, reruns + 1);
      await this.#investigate(testCase, law, faultsEnd);
    }
  }

  /** Reruns the case for much longer, and records a doubt if the property keeps flapping only when there are faults. */
  async #investigate(testCase: Case, law: string, faultsEnd: number): Promise<void> {
    const { subject, protocol, space } = this.#setup;
    const deadline = space.within;
    const rerunEnd = faultsEnd + RERUN_DEADLINES * deadline;

    const relapses = (await this.#relapseTimes(testCase, law, rerunEnd)) ?? [];
    const lateRelapses = relapses.filter((at) => at > faultsEnd + deadline);
    const isFlapping = lateRelapses.length >= RELAPSES;
    if (!isFlapping) return;
    const last = lateRelapses.at(-1)!;
    const isStableInSecondHalf = last < (faultsEnd + rerunEnd) / 2;
    if (isStableInSecondHalf) return;

    const withoutFaults = await this.#relapseTimes({ ...testCase, faults: [] }, law, rerunEnd);
    if (withoutFaults === undefined) return;
    this.#decided.add(law);
    const flapsWithoutFaults = withoutFaults.some((at) => at > deadline);
    if (flapsWithoutFaults) return;

    const repeat = replayArguments(subject, { ...settingsOf(testCase), protocol });
    this.doubts.push({ kind: "lost again", law, case: testCase, settled: faultsEnd, last, repeat });
  }

  /** Runs a case for `length`, and returns the property's last few relapse times. Undefined if it did not finish. */
  async #relapseTimes(
    testCase: Case,
    law: string,
    length: number,
  ): Promise<readonly number[] | undefined> {
    const { protocol, examiner, signal } = this.#setup;
    const running = examiner.examine({ protocol, case: testCase, depth: { laws: "all", length } });
    const outcome = await unlessAborted(running, signal);
    return outcome?.losses?.find((each) => each.law === law)?.times;
  }
}
