/**
 * A round for a file that has the user's real data, so that no two of its processes may be open at once. One process does
 * all the work of its side, and runs the file to its end. Then the other side's does. The round gets their stored replies.
 * Its quads therefore pair blocks that lie seconds apart, and only the spread across rounds shows the error.
 */
import type { WarmUpPlan } from "../../../shared/statistics/steady.js";
import type { Reply, Request } from "../../tasks/processes/messages.js";
import type { Child, Children, Machine, Pair } from "../../tasks/processes/pair.js";
import type { Inspected } from "../../tasks/suites/timed.js";
import type { SideCalls } from "../../verdicts/block-size.js";
import { inspectWithRetries } from "./dead-code.js";
import { QUADS_MIN, QUADS_MS_MAX } from "./quads.js";

/** What the round will ask of each side. */
interface SidePlan {
  readonly compares: boolean;
  readonly calibration: Request | undefined;
  /** Null if each side takes them from its calibration. */
  readonly calls: SideCalls | null;
  readonly warmUp: WarmUpPlan;
  readonly inspects: boolean;
  readonly quads: number;
}

/** Stands in for a side's process. A request without a stored reply gets a process of its own. */
class RecordedSide implements Child {
  readonly pid = 0;
  readonly #start: () => Child;
  readonly #stored = new Map<Request["ask"], Reply[]>();
  /** The requests that bring a new process to the state of the latest one. */
  #setUp: Request[] = [];
  #current: Child | undefined;
  #isStopped = false;
  #cleanUpError: string | undefined;

  constructor(start: () => Child) {
    this.#start = start;
  }

  async ask(request: Request): Promise<Reply> {
    const stored = this.#stored.get(request.ask)?.shift();
    if (stored !== undefined) return stored;
    if (request.ask === "prepare") this.#setUp = [];
    return this.#inNewProcess(async (child) => {
      for (const earlier of this.#setUp) await child.ask(earlier);
      return this.#send(child, request);
    });
  }

  /** Runs `work` in a new process, and stores the replies to what it asks. */
  record<T>(work: (ask: Child["ask"], pid: number) => Promise<T>): Promise<T> {
    this.#stored.clear();
    this.#setUp = [];
    return this.#inNewProcess((child) =>
      work(async (request) => {
        const reply = await this.#send(child, request);
        this.#stored.getOrInsert(request.ask, []).push(reply);
        return reply;
      }, child.pid),
    );
  }

  stop(): void {
    this.#isStopped = true;
    this.#current?.stop();
  }

  cleanUp = (): Promise<string | undefined> => Promise.resolve(this.#cleanUpError);
  close = (): Promise<void> => Promise.resolve();

  #send(child: Child, request: Request): Promise<Reply> {
    if (request.ask === "prepare" || request.ask === "warm-up") this.#setUp.push(request);
    return child.ask(request);
  }

  async #inNewProcess<T>(work: (child: Child) => Promise<T>): Promise<T> {
    if (this.#isStopped) throw new Error("it was stopped");
    const child = (this.#current = this.#start());
    try {
      return await work(child);
    } finally {
      this.#cleanUpError = await child.cleanUp?.();
      await child.close();
    }
  }
}

export function oneAtATime(machine: Machine): Machine {
  return { ...machine, start: (options) => new RecordedSide(() => machine.start(options)) };
}

/**
 * Runs one side after the other, in random order and on the same core.
 * @returns the number of quads that their blocks make; undefined unless the sides come from `oneAtATime`
 */
export async function recordSides(
  sides: Children,
  pair: Pair,
  plan: SidePlan,
  random: () => number,
): Promise<{ readonly quads: number; readonly isPinned: boolean } | undefined> {
  if (!(sides.base instanceof RecordedSide)) return undefined;
  const { machine } = sides;
  const coreChoice = random();
  const record = (side: keyof Pair) =>
    (sides[side] as RecordedSide).record(async (ask, pid) => {
      const prepared = await ask({ ask: "prepare", source: pair[side], compares: plan.compares });
      if (prepared.missing) return { quads: 0, isPinned: false };
      const calibrated = plan.calibration && (await ask(plan.calibration));
      const calls = plan.calls?.[side] ?? calibrated!.calls!;
      const { startsWorkers } = await ask({ ask: "warm-up", calls, ...plan.warmUp });
      if (plan.inspects)
        await inspectWithRetries(() => ask({ ask: "inspect", calls }) as Promise<Inspected>);
      const isPinned = !startsWorkers && (await machine.shareCore([pid], coreChoice));
      const end = machine.now() + QUADS_MS_MAX / 2;
      let quads = 0;
      for (; quads < plan.quads && (quads < QUADS_MIN || machine.now() < end); quads++)
        for (let block = 0; block < 2; block++) await ask({ ask: "block", calls, collects: false });
      await ask({ ask: "collections" });
      return { quads, isPinned };
    });
  const order = random() < 0.5 ? (["base", "head"] as const) : (["head", "base"] as const);
  const first = await record(order[0]);
  const second = await record(order[1]);
  return {
    quads: Math.min(first.quads, second.quads),
    isPinned: first.isPinned && second.isPinned,
  };
}
