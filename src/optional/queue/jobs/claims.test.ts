/** Jobs, claims and the sender, with a database that only answers from lists. test/queue/queue.slow.test.ts uses a real database. */
import { describe, expect, it, onTestFinished } from "vitest";
import type { TrialRecord } from "../../../records/run/record.js";
import { withoutSeries } from "../../../runs/side-by-side.js";
import { Claims } from "./claims.js";
import type { QueueDatabase } from "./database.js";
import * as jobs from "./jobs.js";
import { Sender, type Finished, type Queued } from "./sender.js";

function databaseOf(boss: object): QueueDatabase {
  return {
    use: (work: (given: object) => unknown) => Promise.resolve(boss).then(work),
  } as unknown as QueueDatabase;
}

describe("a job", () => {
  it("has an id, a size and a version that all machines agree on", () => {
    expect(jobs.uuidOf("0123456789abcdefghijklmnopqrstuvwxyz")).toBe(
      "01234567-89ab-cdef-ghij-klmnopqrstuv",
    );
    const sizes = [256, 1024, 4096].flatMap((mib) =>
      [0, 1].map((more) => jobs.sizeOf(mib * 2 ** 20 + more)),
    );
    expect(sizes).toEqual([256, 1024, 1024, 4096, 4096, undefined]);
    expect(jobs.engineName("0123456789")).toMatch(/^\d+\.\d+\.\d+\S*-01234567$/);
    const runner = { engine: "e", memoryMib: 5 };
    expect([jobs.runnerOf(jobs.runnerName(runner)), jobs.runnerOf("sender e")]).toEqual([
      runner,
      undefined,
    ]);
  });

  it("is kept for 30 days, and its files for 60", () => {
    expect({ ...jobs.TRIAL_QUEUE, files: jobs.PARCEL_QUEUE_OPTIONS.retentionSeconds }).toEqual({
      retryLimit: 20,
      heartbeatSeconds: 30,
      expireInSeconds: 86_400,
      retentionSeconds: 2_592_000,
      deleteAfterSeconds: 2_592_000,
      files: 5_184_000,
    });
  });

  it("returns only the last time of its series", () => {
    const trial = {
      seed: 1,
      series: { time: [0, 4, 9], coverage: [1], messages: [1] },
    } as TrialRecord;
    expect(withoutSeries(trial)).toEqual({
      seed: 1,
      series: { time: [9], coverage: [], messages: [] },
    });
  });
});

describe("a runner", () => {
  /** @param waiting trials by the name of their queue */
  function runnerWith(memoryMib: number, waiting: Record<string, number>) {
    const finished: string[] = [];
    const boss = {
      fetch: (name: string) => ((waiting[name] ?? 0) > 0 ? [{ name, id: waiting[name]!-- }] : []),
      complete: (name: string) => finished.push(`complete ${name}`),
      fail: (name: string) => finished.push(`fail ${name}`),
    };
    const claims = new Claims(databaseOf(boss), "e", memoryMib);
    onTestFinished(() => claims[Symbol.dispose]());
    return { claims, finished };
  }

  it("takes trials while they fit into its memory, and gets the memory back", async () => {
    const { claims, finished } = runnerWith(1280, { "e/256": 1, "e/1024": 3, "e/4096": 1 });
    const small = await claims.take();
    const large = await claims.take();
    const none = await claims.take();
    expect([small?.name, large?.name, none]).toEqual(["e/256", "e/1024", undefined]);
    await claims.end(small!, { failure: "" });
    expect(await claims.take()).toBeUndefined();
    await claims.giveBack(large!);
    expect((await claims.take())?.name).toBe("e/1024");
    expect(finished).toEqual(["complete e/256", "fail e/1024"]);
  });

  it("stays within its memory when its slots ask at the same time", async () => {
    const { claims } = runnerWith(2048, { "e/1024": 4 });
    const taken = await Promise.all([1, 2, 3, 4].map(() => claims.take()));
    expect(taken.map((claim) => claim?.name)).toEqual(["e/1024", "e/1024", undefined, undefined]);
  });

  it("looks first into the queue of its last trial", async () => {
    const waiting = { "e/256": 0, "e/1024": 2 };
    const { claims } = runnerWith(4096, waiting);
    await claims.take();
    waiting["e/256"] = 1;
    expect([(await claims.take())?.name, (await claims.take())?.name]).toEqual(["e/1024", "e/256"]);
  });
});

describe("a sender", () => {
  const trialsOf = (length: number, queue: string): Queued[] =>
    Array.from({ length }, (_, index) => ({ id: `${index}`, queue }) as Queued);

  function senderWith(rows: readonly Finished[], members: readonly string[] = []) {
    const log: string[] = [];
    const executeSql = (_: string, [ids]: string[][]) => ({
      rows: rows.filter(({ id }) => ids!.includes(id)),
    });
    const boss = {
      getDb: () => ({ executeSql }),
      getInstances: () => members.map((name) => ({ name, host: "", live: true })),
      insert: (queue: string, all: Queued[]) =>
        log.push(`insert ${queue} ${all[0]?.id} to ${all.at(-1)?.id}`),
      deleteJob: (queue: string, ids: string[]) => log.push(`delete ${queue} ${ids.join()}`),
    };
    return { sender: new Sender(databaseOf(boss), "e", (line) => log.push(line)), log };
  }

  it("adds trials in batches, and removes earlier jobs that ended without a result first", async () => {
    const { sender, log } = senderWith([
      { id: "1", state: "completed", output: { trial: "{}" } },
      { id: "2", state: "completed", output: { failure: "" } },
      { id: "3", state: "cancelled", output: null },
      { id: "1000", state: "failed", output: null },
    ]);
    await sender.put([...trialsOf(2000, "a"), ...trialsOf(1, "b")]);
    await sender.withdraw(trialsOf(2, "b"));
    expect(log).toEqual([
      "delete a 2,3",
      "insert a 0 to 999",
      "delete a 1000",
      "insert a 1000 to 1999",
      "insert b 0 to 0",
      "delete b 0,1",
    ]);
  });

  it.each([
    [["sender e"], "waiting for a runner of this version (e)"],
    [
      ["runner f 4096"],
      "waiting for a runner of this version (e); runners of other versions are connected: f",
    ],
    [
      ["runner e 256", "runner e 1023"],
      "waiting for a runner with 1,024 MiB of memory: the largest runner has 1,023 MiB",
    ],
    [["runner e 256", "runner e 1024"], ""],
  ])("reports once why it waits among %j", async (members, reason) => {
    const { sender, log } = senderWith([], members);
    const waiting = [...trialsOf(1, "e/256"), ...trialsOf(1, "e/1024")];
    for (let look = 0; look < 2; look++) await sender.checkStalled(waiting);
    expect(log.filter((line) => line.startsWith("waiting")).join("\n")).toBe(reason);
    expect(log.filter((line) => line.startsWith("insert"))).toHaveLength(4);
  });
});
