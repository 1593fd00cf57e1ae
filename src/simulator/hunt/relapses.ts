/**
 * Finds liveness properties that keep flapping long after the last fault, but never without faults. `eventually` does
 * not require them to stay true, so this is not a failure. It does suggest a reconnect loop or a flapping member, so it
 * makes the hunt inconclusive.
 */
import type { Case, Doubt } from "../../records/hunt/record.js";
import { unlessAborted } from "../../shared/aborted.js";
import { BRIEF, type Outcome } from "./examine.js";
import type { HuntSetup } from "./failures.js";
import { settingsOf } from "./faults.js";
import { RELAPSES } from "./lateness.js";
import { replayArguments } from "./repeat.js";

/** How long a long trial runs after the last fault, as a multiple of the deadline. */
const PATIENCE = 10;
/** Long trials are expensive, so each property gets `first` of them, and then one more per `cases` cases. */
const TRIES = { first: 3, cases: 25 } as const;

export class Relapses {
  readonly doubts: Doubt[] = [];
  readonly #setup: HuntSetup;
  /** Properties that have already been reported, or that also flap without faults. */
  readonly #decided = new Set<string>();
  readonly #tries = new Map<string, number>();
  #cases = 0;

  constructor(setup: HuntSetup) {
    this.#setup = setup;
  }

  /** Tests each property that became false well after the faults of this passing case had ended (`settled`). */
  async add(testCase: Case, { findings, losses = [], settled = 0 }: Outcome): Promise<void> {
    const triesMax = TRIES.first + ++this.#cases / TRIES.cases;
    if (findings.length > 0 || testCase.faults.length === 0) return;
    for (const { law, times } of losses) {
      const tries = this.#tries.get(law) ?? 0;
      const isSuspect = times.some((at) => at > settled + BRIEF * this.#setup.space.within);
      if (!isSuspect || this.#decided.has(law) || tries + 1 > triesMax) continue;
      this.#tries.set(law, tries + 1);
      await this.#test(testCase, law, settled);
    }
  }

  /** Reruns the case for much longer, and records a doubt if the property keeps flapping only when there are faults. */
  async #test(testCase: Case, law: string, settled: number): Promise<void> {
    const { subject, protocol, space, examiner, signal } = this.#setup;
    const { within } = space;
    const length = settled + PATIENCE * within;
    const lossesIn = async (each: Case): Promise<readonly number[] | undefined> => {
      const outcome = examiner.examine({ protocol, case: each, depth: { laws: "all", length } });
      return (await unlessAborted(outcome, signal))?.losses?.find((lost) => lost.law === law)
        ?.times;
    };
    const times = (await lossesIn(testCase))?.filter((at) => at > settled + within) ?? [];
    const last = times.at(-1) ?? 0;
    const midpoint = (settled + length) / 2;
    // A property that was stable for the second half of the wait has calmed down.
    if (times.length < RELAPSES || last < midpoint) return;
    const lossesWithoutFaults = await lossesIn({ ...testCase, faults: [] });
    if (lossesWithoutFaults === undefined) return;
    this.#decided.add(law);
    if (lossesWithoutFaults.some((at) => at > within)) return;
    const repeat = replayArguments(subject, { ...settingsOf(testCase), protocol });
    this.doubts.push({ kind: "lost again", law, case: testCase, settled, last, repeat });
  }
}
