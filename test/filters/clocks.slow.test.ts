/** A filter's clocks, timers and random numbers are simulated. */
import { expect, it } from "vitest";
import type { SweepRecord } from "../../src/records/sweep/record.js";
import { hearsay } from "../cli/hearsay.js";
import { digestsOf, EXACT, meanIn, projectWith, recordOf } from "./project.js";
import { onlyInFull, sample } from "../sample.js";

const RUN = "--nodes 60 --max-rounds 14 --trials 2 --backend wasm";

/** Forgets an id after 400 ms of this clock. */
const byClock = (now: string, top = ""): string => `${top} let seen;
  export function create(nodes) { seen = Array.from({ length: nodes }, () => new Map()); }
  export const has = (node, id, round) => ${now} - seen[node].get(id) < 399;
  export const addUnseen = (node, id, round) => !has(node, id, round) && Boolean(seen[node].set(id, ${now}));`;

const BY_INTERVAL = byClock("time", "let time = 0; setInterval(() => (time += 50), 50);");

const run = (source: string, flags = RUN) =>
  recordOf(projectWith({ "mine.mjs": source }), `${flags} --set filter=./mine.mjs`);

it("every clock and timer advances by 200 ms in a round", async (context) => {
  onlyInFull(context);
  const expected = await run(byClock("200 * round"));
  expect(meanIn(expected, "acceptedAgain")).toBeGreaterThan(0);
  expect(JSON.stringify(expected)).toContain("a round lasts 200 ms");
  for (const source of sample(
    [
      byClock("now()", "const { now } = Date;"),
      byClock("new Date()"),
      byClock("performance.now()"),
      byClock("1000 * process.uptime()"),
      byClock("Number(hrtime.bigint()) / 1e6", 'import { hrtime } from "node:process";'),
      BY_INTERVAL,
      EXACT.replace(".add(id)", ".add(id) && setTimeout(() => sets[node].delete(id), 400)"),
    ],
    3,
  ))
    expect(digestsOf(await run(source)), source).toEqual(digestsOf(expected));
});

it("a timer that outlasts the trial is recorded, but not the last of many short ones", async () => {
  const timerOf = async (ms: number) => {
    const source = EXACT.replace(
      ".add(id)",
      `.add(id) && setTimeout(() => sets[node].delete(id), ${ms})`,
    );
    return (await run(source)).arms[0]!.trials[0]!.unfiredTimer;
  };
  expect(await timerOf(60_000)).toEqual({ delayMs: 60_000, trialMs: 2800 });
  expect(await timerOf(400)).toBeUndefined();
});

it("a round of the event clock lasts a period", async () => {
  const flags = `${RUN} --latency 20ms --period 100ms`;
  const digests = async (now: string) => digestsOf(await run(byClock(now), flags));
  expect(await digests("Date.now()")).toEqual(await digests("100 * round"));
});

it("crypto depends on the seed alone", async () => {
  const salt = `[crypto.getRandomValues(new Uint8Array(4)), crypto.randomUUID(), random.randomBytes(4).join(),
    random.randomInt(1e9), random.randomUUID(), random.getRandomValues(new Uint8Array(4))].join()`;
  const source = `import * as random from "node:crypto"; let salt; ${EXACT}`
    .replace("{ sets =", `{ salt = random.hash("md5", ${salt}, "buffer").readInt32LE() | 1; sets =`)
    .replaceAll("(id)", "(Math.imul(id, salt) >>> 28)");
  const last = await run(source, RUN.replace("--trials 2", "--trials 1 --seed 2"));
  expect(digestsOf(last)).toEqual(digestsOf(await run(source, `${RUN} --seed 1`)).slice(1));
});

it("an interval from the import fires only in trials", () => {
  const source = byClock("round", "setInterval(() => seen.length, 50);");
  const line = `run replica-sync ${RUN} --no-report --set filter=./mine.mjs`;
  const { code } = hearsay(line.split(" "), { cwd: projectWith({ "mine.mjs": source }) });
  expect(code).toBe(0);
});

it.for([
  ["mjs", "export default"],
  ["cjs", "module.exports ="],
] as const)(
  "the files of a sweep share neither timers nor a module in .%s",
  async ([type, exporting], context) => {
    onlyInFull(context);
    const source = byClock("clock.ms", `import clock from "./clock.${type}"; clock.step += 100;`);
    const cwd = projectWith({
      [`clock.${type}`]: `const clock = { ms: 0, step: 0 }; ${exporting} clock;
      setInterval(() => (clock.ms += Math.round(clock.step * Math.random())), 50);`,
      "one.mjs": source,
      "two.mjs": source,
    });
    const line = `run replica-sync ${RUN} --no-report --json --set filter=./one.mjs,./two.mjs`;
    const { runs } = JSON.parse(hearsay(line.split(" "), { cwd }).stdout) as SweepRecord;
    const alone = meanIn(await recordOf(cwd, `${RUN} --set filter=./two.mjs`), "acceptedAgain");
    expect(runs.map(({ summary }) => summary["acceptedAgain"]!.mean)).toEqual([alone, alone]);
  },
);
