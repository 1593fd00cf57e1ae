/** What the playground draws for each entry of its menu, and what it says about each pair of them. */
import { describe, expect, it } from "vitest";
import { compileWasm } from "../../src/kernels/backend/wasm.js";
import { answerFor, curvesFor } from "../../src/optional/playground/browser/answer.js";
import { STATE, type Reply } from "../../src/optional/playground/browser/jobs.js";
import { MENU } from "../../src/optional/playground/browser/menu.js";
import { runJob } from "../../src/optional/playground/worker/job.js";
import { readCommand } from "../../src/optional/playground/worker/read.js";
import { useModules } from "../../src/optional/playground/worker/stand-ins/wasm.js";
import { parseAddress } from "../../src/report/playground/address.js";
import { onlyInFull, sample } from "../sample.js";

useModules({ kernels: compileWasm(), own: {} });
const MODELS = Object.values(MENU)
  .flat()
  .map(([, address]) => parseAddress(address).name);

/** One trial, as a worker of the page runs it. */
async function play(address: string) {
  const replies: Reply[] = [];
  const command = parseAddress(`${address}&trials=1`);
  await runJob({ command, wants: "picture", isAllowed: true }, (reply) => replies.push(reply));
  const { film } = replies.find((reply) => reply.kind === "film")!;
  const { record } = replies.find((reply) => reply.kind === "record")!;
  return { film, record };
}

it.each(sample(Object.values(MENU).flat(), 6))(
  "%s draws a node down while it is down",
  async (_, address) => {
    const small = `${address.replace(/&(crash|backend)=[^&]*/g, "")}&nodes=16`;
    const isInMs =
      (await (await readCommand(parseAddress(small))).resolved.build()).clock.kind === "event";
    const [from, until, unit] = isInMs ? [2000, 7000, "ms"] : [2, 7, ""];
    const { film } = await play(`${small}&crash=3@${from}${unit}..${until}${unit}`);
    const isDown = film.states.map((states) => states[3] === STATE.down);
    const changes = film.times.filter((_time, at) => isDown[at] !== (isDown[at - 1] ?? false));
    expect(changes).toEqual([from, until]);
  },
);

describe("a pinned run", () => {
  const RUMORS = ["push", "pull", "push-pull", "flood", "rumor-mongering"];
  const DETECTORS = ["swim-basic", "consul-lan", "cassandra-gossip", "akka", "redis-cluster"];
  const CONDITIONS: [flags: string, groups: string[][]][] = [
    // The presets bring their own latency, and Cassandra's calm run measures its heartbeats.
    ["nodes=16", [RUMORS, ["swim-basic", "redis-cluster"]]],
    ["nodes=16&latency=cities&crash=3@2s", [RUMORS, DETECTORS]],
  ];
  it.for(CONDITIONS)(
    "with %s gives a verdict only among models that do the same work",
    async ([flags, groups], context) => {
      onlyInFull(context);
      const records = [];
      for (const name of MODELS) records.push((await play(`${name}&${flags}`)).record);
      const compared = [];
      for (const [first, pinned] of records.entries()) {
        for (const [second, record] of records.entries()) {
          if (first === second) continue;
          const pair = `${MODELS[first]} ${MODELS[second]}`;
          const { sentence, facts } = answerFor(record, pinned);
          if (!sentence.includes("not comparable")) {
            compared.push(pair);
            continue;
          }
          expect(new Set(facts.map(({ of }) => of)).size, pair).toBe(2);
          expect(
            facts.filter(({ verdict, before }) => verdict ?? before),
            pair,
          ).toEqual([]);
          expect(curvesFor(record, pinned).pinned, pair).toBeUndefined();
        }
      }
      const expected = groups.flatMap((group) =>
        group.flatMap((one) =>
          group.filter((each) => each !== one).map((other) => `${one} ${other}`),
        ),
      );
      expect(compared.toSorted()).toEqual(expected.toSorted());
    },
  );

  it.each([
    ["ethereum-consensus", "gossipsub-v1.1", /messageBytes: 100000 → 1024;.* degree: 25 → 8;/],
    ["push", "push-pull&coverage=0.5", /coverage that ends a trial: 1 → 0.5/],
    ["push", "push-sum", /main measure: time until 99.% know → time until 99.% have an estimate/],
  ])("lists how %s differs from %s", async (pinned, current, listed) => {
    const before = await play(`${pinned}&nodes=50`);
    const after = await play(`${current}&nodes=50`);
    expect(answerFor(after.record, before.record).notes[0]).toMatch(listed);
  });
});
