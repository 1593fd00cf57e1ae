/** How threads share jobs. All run in the thread of the test: a helper acts within a part of thread 0. */
import { expect, it } from "vitest";
import { CONTROL_BYTES, PARTS_MAX, TrialAborted, abortTrial, resetControl } from "./control.js";
import { Team } from "./team.js";

type Part = (thread: number, worker: number, ...words: number[]) => void;

/** Threads with one job, and a clock that stands still. */
function teamOf(workers: number, part: Part, buffer = new SharedArrayBuffer(CONTROL_BYTES)) {
  const threads = Array.from({ length: workers }, () => new Team(buffer, 0, workers, () => 0));
  const [job] = threads.map((team, thread) => team.define((...words) => part(thread, ...words)));
  return { threads, job: job!, buffer };
}

it("thread 0 runs the parts that no helper has taken, and a late helper runs none", () => {
  const ran: number[][] = [];
  const { threads, job } = teamOf(3, (thread, worker) => ran.push([thread, worker]));
  job();
  threads[1]!.help(1);
  expect(ran).toEqual([
    [0, 0],
    [0, 2],
    [0, 1],
  ]);
  expect(threads[0]!.threads).toBe(1);
});

it("a helper runs its own worker first, then the others, with the arguments of the job", () => {
  const ran: string[] = [];
  const { threads, job } = teamOf(40, (thread, worker, ...words) => {
    ran.push(`${thread} ${worker} ${words.join()}`);
    if (worker === 0) threads[38]!.help(38);
  });
  job(7, 0, 0xffffffff);
  const others = [38, 39, ...Array.from({ length: 37 }, (_, index) => index + 1)];
  expect(ran).toEqual(
    ["0 0", ...others.map((worker) => `38 ${worker}`)].map((who) => `${who} 7,0,4294967295`),
  );
  expect(threads[0]!.threads).toBe(40);
});

/**
 * Share of jobs in which the helper runs its part.
 * @param helperMs time of its part; that of thread 0 is `ownMs`
 */
function helpedShare(ownMs: number, helperMs: number): number {
  let helped = 0;
  const buffer = new SharedArrayBuffer(CONTROL_BYTES);
  let leaderNow = 0;
  let helperNow = 0;
  let waitMs = 0;
  // The wait for the helper passes between the two readings that follow the part of thread 0.
  const leader = new Team(buffer, 0, 2, () => {
    const now = leaderNow;
    [leaderNow, waitMs] = [now + waitMs, 0];
    return now;
  });
  const helper = new Team(buffer, 0, 2, () => helperNow);
  helper.define(() => {
    helped++;
    helperNow += helperMs;
    waitMs = Math.max(0, helperMs - ownMs);
  });
  const job = leader.define((worker) => {
    leaderNow += ownMs;
    if (worker === 0) helper.help(1);
  });
  const jobs = 50_000;
  for (let count = 0; count < jobs; count++) job();
  return helped / jobs;
}

it("keeps a helper that saves time", () => {
  expect([helpedShare(0.1, 0.1), helpedShare(0.1, 0.2), helpedShare(0.1, 0.02)]).toEqual([1, 1, 1]);
});

it("goes on alone when a helper is slow, has no work, or the jobs are too small, and tries it again", () => {
  // One job loses 4.7 ms, and 235 jobs fit into the pause after it.
  expect(1 / helpedShare(0.1, 5)).toBeCloseTo(236, -1);
  // The credit lasts for 125 and for 250 offers. The pause of 2.5 ms has 125 and 1250 jobs.
  expect(helpedShare(0.01, 0)).toBeCloseTo(125 / 250, 1);
  expect(helpedShare(0.001, 0.001)).toBeCloseTo(250 / 1500, 1);
});

it("ends a job, and a thread that waits, when the host aborts", () => {
  const { threads, job, buffer } = teamOf(2, () => undefined);
  abortTrial(buffer, 0);
  expect(job).toThrow(TrialAborted);
  expect(() => threads[1]!.serve(1)).toThrow(TrialAborted);
});

it("a worker that is done takes the last parts of a slow worker", () => {
  const ran: number[][] = [[], []];
  const { threads, job } = teamOf(2, (thread, worker) => {
    threads[thread]!.share(8, 4 - 4 * worker, (part) => {
      ran[worker]!.push(part);
      if (part === 5) threads[1]!.help(1);
    });
  });
  job();
  expect(ran).toEqual([
    [4, 5],
    [0, 1, 2, 3, 7, 6],
  ]);
});

it("a worker runs at most twice its share, and the others run the rest", () => {
  const ran: number[][] = [[], [], [], []];
  const { threads, job } = teamOf(4, (thread, worker) => {
    threads[thread]!.share(8, 2 * (3 - worker), (part) => ran[worker]!.push(part));
  });
  threads[0]!.stayAlone();
  job();
  expect(ran).toEqual([[6, 7, 5, 4], [3, 2, 1, 0], [], []]);
});

it("runs all parts after many jobs with fewer parts, and in the next trial", () => {
  const buffer = new SharedArrayBuffer(CONTROL_BYTES);
  for (const between of [0, 255, 256]) {
    resetControl(buffer, 0);
    let ran = 0;
    const { threads, job } = teamOf(
      1,
      (_thread, _worker, parts) => threads[0]!.share(parts, 0, () => ran++),
      buffer,
    );
    job(PARTS_MAX);
    for (let count = 0; count < between; count++) job(1);
    if (between > 0) job(PARTS_MAX);
    expect(ran).toBe(between > 0 ? 2 * PARTS_MAX + between : PARTS_MAX);
  }
});
