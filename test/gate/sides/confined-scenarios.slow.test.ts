/** A user's code in a simulation is confined as a benchmark file is, in each thread. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { emptyFolder } from "../../cli/hearsay.js";
import { PROTECTIONS, Repository } from "../repository.js";
import { onlyInFull } from "../../sample.js";

const SCENARIO =
  "{ name: a, protocol: replica-sync, nodes: 50, stop: { maxRounds: 9 }, parameters: { updates: 2, filter: ./filter.js } }";
const GATE = ["gate", "--suite=a.bench.yaml", "--rounds=2", "--no-report"];

/** The head's filter runs this code when it loads, and so in each thread. */
function projectOf(code: string) {
  const data = join(emptyFolder(), "notes");
  writeFileSync(data, "mine");
  const filter = (text: string): string => `const DATA = ${JSON.stringify(data)};
    const fs = process.getBuiltinModule("node:fs"), threads = process.getBuiltinModule("node:worker_threads");
    ${text}
    export function addUnseen(rows, rowWords, nodes, ids, count, unseen) { unseen.fill(1, 0, count); }`;
  const repository = new Repository({ "a.bench.yaml": SCENARIO, "filter.js": filter("") });
  repository.write({ "filter.js": filter(code) });
  repository.env["TMPDIR"] = emptyFolder();
  return { repository, read: () => readFileSync(data, "utf8") };
}

const CAUGHT_WRITE = 'try { fs.writeFileSync(DATA, ""); } catch {}';

it.for(PROTECTIONS)("keeps the data from a write in a worker: %s", async (protection, context) => {
  const { repository, read } = projectOf(`if (!threads.isMainThread) ${CAUGHT_WRITE}`);
  repository.protect(protection, context);
  const { code, stderr } = await repository.hearsay(...GATE);
  const isRefused = /a\.bench\.yaml.* refused a write .*--no-isolate/.test(stderr);
  const refuses = protection === "restricted";
  expect([read(), code === 2, isRefused], stderr).toEqual(["mine", refuses, refuses]);
});

it("confines a thread that has flags of its own", async (context) => {
  const script = `const fs = require("node:fs"), DATA = require("node:worker_threads").workerData; ${CAUGHT_WRITE}`;
  const { repository, read } =
    projectOf(`const options = { eval: true, execArgv: [], workerData: DATA };
    await new Promise((done) => new threads.Worker(${JSON.stringify(script)}, options).on("exit", done));`);
  repository.protect("restricted", context);
  const { stderr } = await repository.hearsay(...GATE);
  expect([read(), stderr]).toEqual(["mine", expect.stringContaining("refused a write")]);
});

it("refuses nothing that hearsay itself needs", async (context) => {
  onlyInFull(context);
  const { repository } = projectOf('fs.writeFileSync("in-the-copy", "");');
  repository.protect("restricted", context);
  const { record } = await repository.gate(...GATE.slice(1, 3));
  expect([...new Set(record.rows.map(({ status }) => status))]).toEqual(["measured"]);
});

it("runs one process at a time with --no-isolate, and lets it exit", async () => {
  const { repository, read } = projectOf(`if (threads.isMainThread) {
      fs.appendFileSync(DATA, "(");
      process.on("exit", () => fs.appendFileSync(DATA, ")"));
    }`);
  repository.commit({});
  repository.write({ "a.bench.yaml": SCENARIO.replace("50", "60") });
  const { code, stderr } = await repository.hearsay(...GATE, "--no-isolate");
  expect([code === 2, read()], stderr).toEqual([false, expect.stringMatching(/^mine(\(\)){3,}$/)]);
});
