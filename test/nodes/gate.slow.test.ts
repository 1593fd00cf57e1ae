/** A cluster of TypeScript nodes as a benchmark of the gate. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { benchOf, Repository } from "../gate/repository.js";
import { onlyInFull } from "../sample.js";

const NODE = `import { createSocket } from "node:dgram";
import { BYTES } from "./lib.js";
export default {
  nodes: 4,
  within: 5,
  start({ id, nodes, addressOf }) {
    let heard = 0;
    const socket = createSocket("udp4", () => heard++).bind(1);
    setInterval(() => socket.send(Buffer.alloc(BYTES), 1, addressOf((id + 1) % nodes)), 1000);
    return () => heard;
  },
  eventually: { "all have heard": (views) => views.every((heard) => heard > 0) },
};`;
const FLAGS = ["gate", "--base", "HEAD~1", "--suite", "./ring.node.ts", "--no-report"];

function repository(change: Record<string, string>): Repository {
  const made = new Repository({ "ring.node.ts": NODE, "lib.js": "export const BYTES = 72;" });
  made.commit(change);
  return made;
}

it("fails a commit that doubles the traffic, and names the measure", async () => {
  const { code, stdout } = await repository({ "lib.js": "export const BYTES = 172;" }).hearsay(
    ...FLAGS,
  );
  expect(stdout.replace(/\s+/g, " ")).toMatch(
    /bytesPerNode [^%]* \+100 %.*ring\.node\.ts regressed: payloadBytesPerNode /,
  );
  expect(code).toBe(1);
});

it("fails a commit that loses a cork(), although the payload stays the same", async (context) => {
  onlyInFull(context);
  const batches = (write: string): string => `import { connect, createServer } from "node:net";
    export default {
      nodes: 2,
      within: 3,
      start({ id }) {
        if (id === 0) return void createServer((socket) => socket.resume()).listen(1);
        const socket = connect(1, "node-0");
        const write = () => { for (let k = 0; k < 20; k++) socket.write("record"); };
        socket.on("connect", () => setInterval(() => { ${write} }, 500));
      },
    };`;
  const made = new Repository({
    "ring.node.ts": batches("socket.cork(); write(); socket.uncork();"),
  });
  made.commit({ "ring.node.ts": batches("write();") });
  const { code, record } = await made.gate(...FLAGS.slice(1));
  const rows = record.rows.filter(({ kind }) => kind === "cluster");
  const states = Object.fromEntries(rows.map(({ metric, verdict }) => [metric, verdict.state]));
  expect(states).toMatchObject({ payloadBytesPerNode: "same", writesPerNode: "regressed" });
  expect(code).toBe(1);
});

it("passes a commit that changes nothing in the cluster, and has compared each measure", async (context) => {
  onlyInFull(context);
  const { code, record } = await repository({ "notes.txt": "" }).gate(...FLAGS.slice(1));
  const rows = record.rows.filter(({ kind }) => kind === "cluster");
  expect(Object.fromEntries(rows.map(({ metric, verdict }) => [metric, verdict.state]))).toEqual({
    messagesPerNode: "same",
    bytesPerNode: "same",
    payloadBytesPerNode: "same",
    writesPerNode: "same",
    workPerNode: "same",
    allHaveHeardAfterFault: "same",
    allHaveHeardLasting: "same",
  });
  expect(code).toBe(0);
});

it("fails a commit whose nodes die, although they send less", async (context) => {
  onlyInFull(context);
  const dying = 'export const BYTES = 72; setTimeout(() => { throw new Error("late"); }, 12_000);';
  const { code, stdout } = await repository({ "lib.js": dying }).hearsay(...FLAGS);
  expect(stdout.replace(/\s+/g, " ")).toContain(
    "ring.node.ts fails: nodes crash from errors in their own code",
  );
  expect(code).toBe(4);
});

it("ends with the budget, and calls the cluster undecided", async () => {
  const endless = "export const BYTES = 72; for (;;);";
  const flags = [...FLAGS.slice(1), "--budget", "1s", "--strict"];
  const { code, record } = await repository({ "lib.js": endless }).gate(...flags);
  expect(record.rows.filter(({ kind }) => kind === "cluster")).toMatchObject([
    { verdict: { state: "inconclusive", note: "the budget ran out before it was compared" } },
  ]);
  expect(code).toBe(3);
});

it("never runs a file with the ending unless it is named", async () => {
  const made = new Repository({ "lib.js": "export const one = () => 1;" });
  const mark = join(made.folder, "ran");
  made.commit({
    "src/a.bench.js": benchOf({ one: "() => lib.one()" }, "../lib.js"),
    "src/server.node.js": `import { writeFileSync } from "node:fs"; writeFileSync(${JSON.stringify(mark)}, ""); export default {};`,
  });
  const { record } = await made.gate("--base", "HEAD", "--count", "--suite", "src/*.js");
  expect(record.rows.map(({ kind }) => kind)).not.toContain("cluster");
  expect(existsSync(mark)).toBe(false);
});
