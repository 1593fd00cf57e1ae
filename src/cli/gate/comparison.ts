/** One comparison of a base with a head, for gate, compare, bisect, calibrate and history. stages.ts says what each leaves out. */
import type { Context } from "../frame/context.js";
import { judge } from "./judging.js";
import { list } from "./listing.js";
import { optionsOf } from "./options.js";
import { makePlan } from "./plan.js";
import { startRecord, withJournal, type StoredTiming } from "./recording.js";
import type { Request } from "./run.js";
import { partOfShard } from "./targets.js";
import { time } from "./timing.js";
import { count } from "./counting.js";
import { check } from "./checking.js";

/** Stores the record, and prints only progress. */
export async function runComparison(request: Request, context: Context): Promise<StoredTiming> {
  const { flags, plan: given } = request;
  const plan = typeof given === "string" ? await makePlan(flags, given, context) : given;
  return request.withSides(plan, async (sides) => {
    const run = await list(sides, optionsOf(request, sides, context), context);
    try {
      const shard = partOfShard(run.allTargets, run.scenarios, flags);
      const counted = await count(shard.targets, run);
      const checked = await check(counted, run);
      const started = await startRecord(checked, shard.scenarios, run);
      return await withJournal(started, run, async (recording) => {
        const timed = await time(checked, recording, run);
        return judge(timed, checked, recording, run);
      });
    } finally {
      run.restore();
    }
  });
}
