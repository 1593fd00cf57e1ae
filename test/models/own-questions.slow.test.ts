/** Conditions, gauges and their curves, from a user's folder to pages and figures. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { runProtocol } from "../../src/runs/run-protocol.js";
import { hearsayHere } from "../cli/in-process.js";
import { isFull, onlyInFull } from "../sample.js";
import { MAJORITY } from "./example-protocols.js";

let folder = "";

function write(name: string, protocol: string, steps: string): void {
  mkdirSync(join(folder, name));
  writeFileSync(join(folder, name, "protocol.ts"), protocol);
  writeFileSync(join(folder, name, "steps.ts"), steps);
}

const WORDS = '<i>#1</i> & "co" are_red';

/** A node is red in the rounds from `from` to `to`. It leads itself, and sends one message as it starts. */
const BLINK = `import { defineProtocol } from "hearsay/protocol";
const round = (value: number) => ({ description: "", default: value, min: 0, max: 99 });
export default defineProtocol({ summary: "a test", parameters: { from: round(3), to: round(99) },
  model: { measuredAs: "election", node: { age: "u32", leader: "Node" },
    messages: { hello: {} }, counts: { hellos: "hellos" },
    until: { done: { meaning: ${JSON.stringify(WORDS)} } } } });`;
const BLINK_STEPS = `import { type Node, count, nodes, settings } from "./model.js";
export function onStart(node: Node): void { node.leader = node; node.send.hello(nodes[nodes.length - 1 - node]); }
export function onHello(node: Node): void { count.hellos++; }
export function onTurn(node: Node): void { node.age++; }
export function leaderOf(node: Node): Node | null { return node.leader; }
export function done(node: Node): bool { return node.age >= settings.from && node.age <= settings.to; }`;

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "hearsay-questions-"));
  process.env["XDG_CACHE_HOME"] = join(folder, "cache");
  write("majority", MAJORITY["protocol.ts"], MAJORITY["steps.ts"]);
  write("blink", BLINK, BLINK_STEPS);
});

afterAll(() => {
  delete process.env["XDG_CACHE_HOME"];
  rmSync(folder, { recursive: true, force: true, maxRetries: 20, retryDelay: 100 });
});

async function hearsay(line: string, ...more: string[]) {
  const { code, stdout, stderr } = await hearsayHere([...line.split(" "), ...more], folder);
  return { code, stdout, text: (stdout + stderr).replace(/\s+/g, " ") };
}

const read = (file: string): string => readFileSync(join(folder, file), "utf8");
const SMALL = "--backend wasm --no-observe --no-report";
/** For protocols that only one test runs. Each WebAssembly module takes seconds to compile. */
const backendOr = <const T>(inFull: T) => (isFull ? inFull : "ts");

async function store(file: string, line: string): Promise<void> {
  writeFileSync(join(folder, file), (await hearsay(`run ${line} ${SMALL} --json`)).stdout);
}

/** The words that a reader sees. */
const visible = (html: string): string =>
  html.replace(/<(script|style)\b.*?<\/\1>/gs, "").replace(/<[^>]*>/g, " ");

describe("a protocol with its own measures", () => {
  it("ends when its condition holds, with one digest on both backends and any workers", async () => {
    const path = join(folder, "majority");
    const given = { nodes: 140_000, trials: 1, observe: false, parameters: { red: 0.9 } };
    const one = await runProtocol(path, { ...given, workers: 1 });
    const two = await runProtocol(path, { ...given, workers: 2, backend: "wasm" });
    const { digest, metrics, rounds, series } = one.arms[0]!.trials[0]!;
    expect(one.agreement.digestsEqual).toBe(true);
    expect(two.arms[0]).toMatchObject({ workers: 2, trials: [{ digest }] });
    expect(metrics).toMatchObject({ done: rounds, colours: 1, blank: 0, doneLost: 0 });
    // The first sample follows onStart. Before it, all nodes are blank.
    expect(series.measures!["colours"]![0]).toBe(2);
    expect(series.measures!["won"]![0]).toBeCloseTo(0.9, 2);
  });

  it("measures again after a restart, and waits for it", async () => {
    const outages = [{ from: 40, until: 45, share: 0.3, state: "lost" as const }];
    const given = { nodes: 500, trials: 1, environment: { outages }, parameters: { red: 0.7 } };
    const { metrics, rounds } = (await runProtocol(join(folder, "majority"), given)).arms[0]!
      .trials[0]!;
    expect(metrics["done"]).toBeLessThan(40);
    expect(metrics["doneLost"]).toBe(1);
    expect(metrics["doneAfterFault"]).toBe(metrics["doneLasting"]! - 45);
    expect(rounds).toBe(105);
  });

  it("has a page with every curve, and with no word of other protocols", async () => {
    await store("one.json", "./majority --nodes 300 --trials 5");
    await hearsay("report one.json -o one.html");
    const page = visible(read("one.html"));
    for (const title of ["Blank nodes", "Colours in use", "Changes of colour, cumulative"])
      expect(page).toContain(`${title}, by round`);
    expect(page).toContain("A trial that has ended keeps its last value");
    expect(page).not.toMatch(/rumor|leader|informed/i);
  });

  it("is a measure for goals, sweeps, tune and the answer of a file", async () => {
    const file = "protocol: ./majority\nname: a\nnodes: 100\nanswer: [changes, done]\n";
    writeFileSync(join(folder, "a.yaml"), file);
    expect((await hearsay(`run a.yaml ${SMALL}`)).text).toMatch(/[\d,.]+ changes of colour\./);
    writeFileSync(join(folder, "a.yaml"), file.replace("done", "dome"));
    expect((await hearsay("run a.yaml")).text).toMatch(/^.{0,150}did you mean done\? $/);
    const missed = await hearsay(
      `run ./majority --nodes 100,200 ${SMALL} --goal`,
      "done <= 2 rounds",
    );
    expect(missed.code).toBe(1);
    const tune = "tune ./majority --nodes 100 --set red=0.5,0.95 --no-report --least done --goal";
    expect((await hearsay(tune, "won <= 1 rounds")).text).toContain("red=0.95");
  });

  it("gives figures and CSV over time, also of a sweep", async () => {
    await store("sizes.json", "./majority --nodes 100,200,400");
    const figure = "report sizes.json --svg --x time --measure blank --x-title <t> --legend";
    const { stdout } = await hearsay(figure, "200 nodes=n & m", "--log", "y");
    expect(stdout.match(/class="band"/g)).toHaveLength(3);
    expect(stdout).toContain(">n &amp; m<");
    expect(stdout).toContain(">&lt;t&gt;<");
    expect(stdout).not.toMatch(/NaN|Infinity/);
    expect((await hearsay(figure, "300 nodes=x")).code).toBe(2);
    const means = await hearsay(figure, "200 nodes=n & m", "--log", "y", "--mean");
    expect(means.text).toContain("Lines are means over the trials");
    expect(means.stdout).not.toBe(stdout);
    const sizes = (await hearsay("report sizes.json --svg")).stdout;
    const [a, b, c] = [100, 200, 400].map((n) =>
      Number(new RegExp(`x="([\\d.]+)"[^>]*>${n}<`).exec(sizes)![1]),
    );
    expect(b! - a!).toBeCloseTo(c! - b!, 1);
    const csv = (await hearsay("report one.json --csv --x time --measure colours")).stdout;
    expect(csv.split("\r\n").slice(0, 2)).toEqual([
      "scenario,measure,unit,time (rounds),median,mean,p10,p90,running,trials",
      "majority,colours,number,0,2,2,2,2,5,5",
    ]);
  });
});

describe("a condition reads as what it is", () => {
  const run = (flags: string) => hearsay(`run ./blink --nodes 10 ${SMALL} ${flags}`.trim());

  it.for([
    ["", `${WORDS} after 3 rounds.`],
    ["--set from=0", `“${WORDS}” holds from the start.`],
    ["--set to=5", `${WORDS} after 3 rounds, but this does not last.`],
    ["--set from=99", `“${WORDS}” is not reached within 60 rounds.`],
  ] as const)("with %j", async ([flags, words], context) => {
    onlyInFull(context);
    expect((await run(flags)).text).toContain(words);
  });

  it("finds no agreement before the nodes have started", async () => {
    const record = await runProtocol(join(folder, "blink"), { nodes: 10, trials: 1 });
    expect(record.arms[0]!.trials[0]!.metrics["firstAgreement"]).toBeNull();
  });

  it.each(["round", "event"] as const)(
    "delivers what onStart sends, on the %s clock",
    async (kind) => {
      const given = { nodes: 140_000, trials: 1, observe: false, stop: { maxRounds: 2 } };
      const trialOf = async (workers: number, lossRatio: number) => {
        const network = {
          lossRatio,
          ...(kind === "event" && {
            latency: "uniform" as const,
            latencyMsMin: 5,
            latencyMsMax: 90,
          }),
        };
        const settings = { ...given, workers, network, clock: { kind }, backend: "wasm" as const };
        const arm = (await runProtocol(join(folder, "blink"), settings)).arms[0]!;
        expect(arm.workers).toBe(workers);
        return arm.trials[0]!;
      };
      expect((await trialOf(2, 0)).metrics).toMatchObject({ hellos: 140_000, messagesHello: 1 });
      expect((await trialOf(1, 0.3)).digest).toBe((await trialOf(2, 0.3)).digest);
    },
  );

  it("is not compared with another condition of the same name", async () => {
    const { text, stdout } = await hearsay(`run ./blink,./majority --nodes 10 ${SMALL} --json`);
    writeFileSync(join(folder, "both.json"), stdout);
    const page = (await hearsay("report both.json --md")).stdout;
    expect(text).not.toContain("is faster");
    expect(page).toContain("so its values are not compared");
    expect(page).toMatch(/\| blink \| 3 rounds ± 0.10 \| – \|/);
    expect((await hearsay("report both.json --svg --measure done")).code).toBe(2);
    await hearsay("report both.json -o both.html");
    expect(read("both.html")).not.toContain("<i>#1");
  });
});

it("a condition with sameAs is compared with a built-in protocol", async (context) => {
  onlyInFull(context);
  const declaration = `import { defineProtocol, fanout } from "hearsay/protocol";
export default defineProtocol({ summary: "a test", parameters: { fanout },
  model: { measuredAs: "own", node: { isRed: "bool" }, messages: { paint: {} },
    until: { red: { meaning: "99 % are red", share: 0.99, sameAs: "timeTo99" } } } });`;
  const steps = `import { type Node, origin } from "./model.js";
export function onStart(node: Node): void { node.isRed = node == origin; }
export function onTurn(node: Node): void { if (node.isRed) node.gossip.paint(); }
export function onPaint(node: Node): void { node.isRed = true; }
export function red(node: Node): bool { return node.isRed; }`;
  write("paint", declaration, steps);
  // This is push, so the same seed gives the same time.
  const times = [];
  for (const name of [join(folder, "paint"), "push"]) {
    const { arms } = await runProtocol(name, { nodes: 500, trials: 3, backend: backendOr("wasm") });
    times.push(arms[0]!.trials.map(({ metrics }) => metrics["timeTo99"]));
  }
  expect(times[0]).toEqual(times[1]);
  const { text } = await hearsay(
    `run ./paint,push-pull --nodes 500 ${SMALL} --backend ${backendOr("wasm")}`,
  );
  expect(text).toMatch(/Going from paint to push-pull saves \d+ % of the time until 99 %/);
  // Under a fault, the borrowed name includes the recovery, and the condition's own name admits that it does not.
  const { goals } = await runProtocol(join(folder, "paint"), {
    nodes: 100,
    trials: 3,
    backend: backendOr("wasm"),
    environment: { outages: [{ share: 0.3, from: 30, until: 35, state: "lost" }] },
    goals: ["timeTo99 <= 30", "min(red) <= 30"],
  });
  expect(goals).toMatchObject([{ state: "missed" }, { state: "met", beforeFaultEnd: true }]);
});

it("a rumor has its origin before the first measurement, and its trial waits for the condition", async () => {
  const declaration = `import { defineProtocol, fanout, payloadBytes } from "hearsay/protocol";
export default defineProtocol({ summary: "a test", parameters: { fanout, payloadBytes },
  model: { measuredAs: "rumor", node: { age: "u8" }, messages: { rumor: {} }, copies: ["rumor"],
    until: { quiet: "no node spreads" } } });`;
  const steps = `import { type Node } from "./model.js";
export function onTurn(node: Node): void { if (!quiet(node)) { node.age++; node.gossip.rumor(); } }
export function onRumor(node: Node): void { node.inform(); }
export function quiet(node: Node): bool { return !node.isInformed || node.age == 20; }`;
  write("tires", declaration, steps);
  const { arms } = await runProtocol(join(folder, "tires"), {
    nodes: 50,
    trials: 1,
    backend: backendOr("both"),
  });
  const { metrics } = arms[0]!.trials[0]!;
  expect(metrics["quiet"]).toBe(metrics["timeTo100"]! + 20);
});

it("raft-gossip has a first agreement only when it starts without a leader", async () => {
  const network = { latency: "constant", latencyMs: 10 } as const;
  const agreement = async (start: string) => {
    const parameters = { start, relay: "off" };
    const record = await runProtocol("raft-gossip", { nodes: 5, trials: 3, network, parameters });
    return record.arms[0]!.summary["firstAgreement"]!;
  };
  // The shortest timeout, then a request for votes, a vote and a heartbeat.
  expect((await agreement("nobody")).min).toBeGreaterThanOrEqual(150 + 3 * 10);
  expect((await agreement("node 0")).count).toBe(0);
});
