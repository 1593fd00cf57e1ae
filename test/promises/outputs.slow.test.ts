/** What commands print with --json, for those that measure times or need a database. */
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, it, onTestFinished } from "vitest";
import { packageRoot } from "../../src/shared/artifacts.js";
import { QueueDatabase } from "../../src/optional/queue/jobs/database.js";
import { queueName, runnerName } from "../../src/optional/queue/jobs/jobs.js";
import { gateRepository } from "../cli/gate-repository.js";
import { emptyFolder } from "../cli/hearsay.js";
import { hasPostgres, postgresServer } from "../queue/postgres.js";
import { expectPromisedOutput, type Output } from "./outputs.js";

const QUIET = "--no-report --quiet";
/** An exact row needs no timing. */
const SIZES = `--size kernels.js --only size/ ${QUIET}`;
/** The times are meaningless here, so every verdict is allowed. */
const timed = (name: string, ...more: string[]): Output => ({
  name,
  command: [name, ...more, "--only b/one/ts --rounds 2 --quads 1", QUIET].join(" "),
  isLines: true,
  depth: 1,
  codes: [0, 1, 3],
});

const OUTPUTS: readonly Output[] = [
  { name: "bench", command: `bench random/raw-words --quick --rounds 1 ${QUIET}`, depth: 2 },
  { name: "validate", command: `validate pittel --quick ${QUIET}`, depth: 3 },
  { name: "wasm", command: `wasm --only size ${QUIET}`, depth: 2 },
  { name: "gate", command: `gate --base HEAD~1 ${SIZES}`, isLines: true, depth: 2 },
  timed("calibrate"),
  timed("history measure", "--reference HEAD~1"),
  timed("history anchor", "HEAD"),
  { name: "bisect", command: `bisect "size/kernels.js raw" --good HEAD~1 --bad HEAD ${QUIET}` },
];

let cwd = "";
beforeAll(() => {
  cwd = mkdtempSync(join(tmpdir(), "hearsay-promises-"));
  gateRepository(cwd, { digest: "same", prepare: "void 0" });
});
afterAll(() => rmSync(cwd, { recursive: true, force: true }));

it.each(OUTPUTS)("$name --json keeps its fields", (output) => expectPromisedOutput(output, cwd));

it("advise --json keeps its fields", async () => {
  const folder = emptyFolder();
  const lines = [
    "cluster-enabled yes",
    "cluster-node-timeout 15000",
    "cluster-slave-no-failover no",
  ];
  writeFileSync(join(folder, "redis.conf"), `${lines.join("\n")}\n`);
  const command = `advise redis.conf --nodes 6 --trials 4 --goal "promotedFirst <= 10 s" ${QUIET}`;
  await expectPromisedOutput({ name: "advise", command }, folder);
});

it("gate --count --json keeps its fields", async () => {
  const folder = emptyFolder();
  const library = (times: number): string =>
    `export function sum(n) { let s = 0; for (let i = 0; i < ${times} * n; i++) s += i % 7; return s; }`;
  const bench = `import { Bench } from "tinybench"; import { sum } from "./lib.js";
    await new Bench().add("sum", () => sum(200)).run();`;
  gateRepository(folder, {}, { "lib.js": library(1), "a.bench.js": bench });
  const tool = join("node_modules", "tinybench");
  symlinkSync(join(packageRoot, tool), join(folder, tool), "junction");
  writeFileSync(join(folder, "lib.js"), library(4));
  const command = `gate --count --suite a.bench.js ${QUIET}`;
  await expectPromisedOutput({ name: "gate counted", command, isLines: true, codes: [1] }, folder);
});

it.skipIf(!hasPostgres("queue --json"))("queue --json keeps its fields", async () => {
  const server = await postgresServer();
  onTestFinished(() => server.remove());
  const url = await server.database();
  const engine = "1.0.0-00000000";
  const database = await QueueDatabase.open(url, {
    name: runnerName({ engine, memoryMib: 256 }),
    engine,
    note: () => undefined,
    signal: new AbortController().signal,
  });
  try {
    await database.use(async (boss) => {
      const queue = queueName(engine, 256);
      const id = await boss.send(queue, { title: "a trial" });
      await boss.complete(queue, id!, { failure: "a reason" }, { includeQueued: true });
    });
    await expectPromisedOutput({ name: "queue", command: `queue --queue ${url}` }, cwd);
  } finally {
    await database[Symbol.asyncDispose]();
  }
});
