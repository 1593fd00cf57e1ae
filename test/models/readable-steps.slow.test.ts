/** Readable steps in a user's folder: each rule of the form on both backends, the templates, and the examples of the docs. */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { TEMPLATES } from "../../src/cli/new/protocol-templates.js";
import { writeProtocol } from "../../src/cli/new/protocol.js";
import { packageRoot } from "../../src/shared/artifacts.js";
import { checkProtocol } from "../../src/optional/hunt/search/mild.js";
import { loadProtocol, loadSteps } from "../../src/runs/own-protocol.js";
import { runProtocol } from "../../src/runs/run-protocol.js";
import { openSuite } from "../../src/runs/suite.js";
import { isFull, onlyInFull } from "../sample.js";
import { SEND_ONCE } from "./example-protocols.js";

let folder = "";

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "hearsay-readable-"));
  process.env["XDG_CACHE_HOME"] = join(folder, "cache");
});

afterAll(() => {
  delete process.env["XDG_CACHE_HOME"];
  rmSync(folder, { recursive: true, force: true, maxRetries: 20, retryDelay: 100 });
});

function write(name: string, files: Readonly<Record<string, string>>): string {
  mkdirSync(join(folder, name));
  for (const [file, text] of Object.entries(files)) writeFileSync(join(folder, name, file), text);
  return join(folder, name);
}

type Settings = NonNullable<Parameters<typeof runProtocol>[1]>;

/** For protocols that repeat the forms of others. Each WebAssembly module takes seconds to compile. */
const CHEAPER: Settings = isFull ? {} : { backend: "ts" };

/** Measures of one trial, by default in WebAssembly. */
async function meansOf(path: string, settings: Settings, names: readonly string[]) {
  const given = { trials: 1, backend: "wasm" as const, observe: false, ...settings };
  const { summary } = (await runProtocol(path, given)).arms[0]!;
  return names.map((name) => summary[name]?.mean);
}

const declaration = (
  model: string,
  more = "",
): string => `import { defineProtocol } from "hearsay/protocol";
export default defineProtocol({ summary: "a test", ${more} model: { measuredAs: "own", ${model} },
  parameters: { keys: { description: "", default: 3, min: 1, max: 9 },
    mode: { description: "", default: 1, min: 0, max: 1, choices: ["push", "push-pull"] } } });`;

/** The body of a function of `node`, and its result. It runs many times, so it sets all that it reads. */
const RULES: Readonly<Record<string, readonly [string, number]>> = {
  sumWraps: ["const a = 0xffffffff; return (a + 2) >>> 0;", 1],
  differenceWraps: ["const a: u32 = (1 - settings.keys) as u32; return a;", 2 ** 32 - 2],
  productWraps: ["const a = 0xfffffff1; const b: u32 = a * a; return b;", 225],
  bitsHaveNoSign: ["return (settings.keys << 30 | 1) >> 0;", 3 * 2 ** 30 + 1],
  quotient: ["return 7 / 2 + Math.floor(7 / settings.keys) + (7 % 4);", 8.5],
  signed: ["node.offset = -7; return ((node.offset * 3) >> 1) + Math.abs(-2);", -9],
  rounding: ["return Math.floor(-1.5) + Math.ceil(1.2) + Math.round(2.5) + Math.max(1, 9, 4);", 12],
  roots: ["return Math.round(Math.exp(Math.log(20))) + Math.sqrt(16) + Math.clz32(1);", 55],
  powers: ["return 3 * 2 ** settings.keys + 0.5 ** 2 + ((2 ** 40) as u32) - 0xffffffff;", 24.25],
  constants: ["return PRODUCT + HALF + twice() + twice(1);", 30.5],
  lessThan: ["const isBig = now < 1; return 0 < (isBig ? 2 : 1) ? 1 : 0;", 1],
  choice: ["return settings.mode == Mode.pushPull ? sizes.room : 0;", 6],
  cases: [
    "let a = 0; switch (settings.keys) { case 2: a = 9; case 3: a++; case 4: { a += 2; break; } default: a = 9; } return a;",
    3,
  ],
  loops: [
    "let a = 0; for (;;) { a++; if (a == 4) break; } do a *= 2; while (a < 9); while (a > 12) a--; return a;",
    12,
  ],
  endless: ["for (let a = 0; ; a++) if (a == settings.keys) return a;", 3],
  packed: [
    "node.flag = true; node.small = 9; node.role = Role.leader; node.flag = false; return node.whole;",
    18,
  ],
  narrow: [
    "node.byte = 257; node.single = 0.1; return node.byte + (node.single == 0.1 ? 0 : 1);",
    2,
  ],
  nulls: [
    "node.peer = origin; const a = node.peer == origin; node.peer = null; return a && node.peer == null ? 1 : 0;",
    1,
  ],
  counting: [
    "let a = 0; let b = 0.5; for (let i = 0; i < 9; i++) { const isOdd = i % 2 == 1; if (isOdd) a++; if (a < 2 || i == 8) b++; }" +
      "if (a == 0) a++; else a += 10; return 100 * a + b;",
    1404.5,
  ],
  shortCopies: [
    "for (let i = 0; i < 3; i++) { node.grid[0][i] = 1; node.grid[1][i] = 2; } node.grid[1].clear(); const a = node.grid[0][2];" +
      "node.grid[1][2] = 7; node.grid[0].copy(node.grid[1]); return 100 * a + 10 * node.grid[0][2] + node.grid[0][0];",
    170,
  ],
  lists: [
    "const t = node.table; t.clear(); t.names[2] = 5; t.entries[1].weight = 0.5; t.last = 7; node.grid[1][2] = 3;" +
      "let a = 0.0; for (const e of t.entries) a += e.weight; return a + t.names[2] + t.last + t.entries.length + node.grid[1][2];",
    21.5,
  ],
  copies: [
    "const e = node.table.entries; e[0].weight = 4; e[2].copy(e[0]); e[0].clear(); return e[2].weight - e[0].weight;",
    4,
  ],
  callsOnce: [
    "node.byte = 0; node.grid[0].clear(); node.grid[0][step(node)] += 5; return node.byte + node.grid[0][1];",
    6,
  ],
  sets: [
    "const s = node.set; s.clear(); s.add(3); s.add(32); s.add(69); s.add(5); s.delete(5);" +
      "let a = 0; for (const i of s) a += i; return a + s.count() + (s.has(32) && s.next(70) == null ? 1000 : 0);",
    1107,
  ],
  setAlgebra: [
    "const s = node.set; const t = scratch.other; s.clear(); s.add(1); s.add(40); t.copy(s); t.add(2); s.add(9);" +
      "const common = s.countCommon(t); t.deleteAll(s); const a = t.intersects(s) || t.isEmpty() ? 0 : 100;" +
      "t.addAll(s); s.delete(1); t.keepOnly(s); return a + common + t.words[0];",
    614,
  ],
  groups: [
    "let a = 0; for (const v of keys) { v.match[v] = v + 1; a += v.match[v]; } return a + keys.length;",
    9,
  ],
  shards: [
    "shard.next = 2; world.decided = 3; return shard.next + world.decided + (shard.has(node) ? 10 : 0);",
    15,
  ],
  neighbours: [
    "let a = 0; for (const peer of node.neighbours) a += peer; return a + node + node.neighbours.length;",
    9,
  ],
  portable: ["return mulHigh(0x80000000, 6) + fromOtherFile(node);", 7],
  messages: ["return node.received;", 18.5 + 2 + 30],
  timers: ["return node.rang;", 30],
  timerLikeMessage: ["return node.echoed;", 4 + 100],
};

const MODEL = `enums: { Role: ["follower", "leader"] }, sizes: { room: ({ parameters }) => 2 * parameters.keys },
  types: { Entry: { id: "u8", weight: "f64" }, Table: { names: "u16[keys]", entries: "Entry[room]", last: "u8" } },
  node: { offset: "i32", byte: "u8", single: "f32", peer: "Node?", table: "Table", grid: "u8[2][keys]", set: "bits[70]",
    row: { flag: "bool:1", small: "u32:3", role: "Role:1", whole: "u32 @0" }, received: "f64", rang: "u32", echoed: "u32", sent: "u16[keys]", some: "u8[<=9]" },
  groups: { Voter: { count: "keys", members: { match: "u32[keys]" } } }, shard: { next: "u32" }, world: { decided: "u32" },
  scratch: { other: "bits[70]" }, timers: { ring: { began: "u32" }, echo: "listed" }, counts: { asks: "" },
  messages: { ask: { small: "u32:3", peer: "Node?:8", half: "f64", list: "u16[keys]", last: "u32", some: "u8[<=9]" }, answer: { sum: "f64" },
    listed: { list: "u16[keys]" } },
  gauges: { ${Object.keys(RULES)
    .map((name) => `${name}: { meaning: "", of: "min" }`)
    .join()} }`;

const STEPS = `import { mulHigh } from "hearsay/steps";
import {} from "./model.js";
import { fromOtherFile } from "./other.js";
export { onAnswer } from "./other.js";
const PRODUCT = 3 * Math.floor(17 / 2);
const HALF = 1 / 2;
function twice(a: u32 = 2): u32 { return 2 * a; }
function step(node: Node): u32 { node.byte++; return node.byte; }
export function onStart(node: Node): void {
  node.sent[2] = 4; node.some.push(1); node.some.push(30);
  node.send.ask(nodes[(node + 1) % 4], { last: 8, small: 14, peer: null, half: 0.5, list: node.sent, some: node.some });
  node.later.ring(30, { began: now });
  node.later.echo(-5, { list: node.sent });
  node.sent[0] = now;
}
export function onListed(node: Node): void {}
export function onEcho(node: Node, m: Echo): void { node.echoed = m.list[2] + 100 * (now - node.sent[0]); }
export function onAsk(node: Node, m: Ask): void {
  count.asks++;
  m.reply.answer({ sum: m.small + m.half + m.list[2] + m.last + m.some.length + m.some[1] + (m.peer == null ? 0 : 99) });
}
export function onRing(node: Node, m: Ring): void { node.rang = now - m.began; }
${Object.entries(RULES)
  .map(([name, [body]]) => `export function ${name}(node: Node): f64 { ${body} }`)
  .join("\n")}`;

const OTHER = `import {} from "./model.js";
export function fromOtherFile(node: Node): u32 { return nodes.length; }
export function onAnswer(node: Node, m: Answer): void { node.received = m.sum; }`;

it("computes each rule of the form alike on both backends", async () => {
  const own = write("rules", {
    "protocol.ts": declaration(MODEL),
    "steps.ts": STEPS,
    "other.ts": OTHER,
  });
  const { arms: variants, agreement } = await runProtocol(own, {
    nodes: 4,
    trials: 1,
    stop: { maxRounds: 5 },
  });
  expect([variants.length, agreement.digestsEqual]).toEqual([2, true]);
  // An ask has 52 bytes of headers, and 20 of members. Its bounded list has a length and two entries.
  const rules = Object.entries(RULES).map(([name, [, value]]) => [name, value] as const);
  const expected = { ...Object.fromEntries(rules), asks: 4, bytesAsk: 78 };
  for (const { summary } of variants) {
    expect(
      Object.fromEntries(Object.keys(expected).map((name) => [name, summary[name]?.mean])),
    ).toEqual(expected);
  }
});

it("names the line of an index outside a list in check, and of a null in the first trial", async (context) => {
  onlyInFull(context);
  const steps = (statement: string): string =>
    `import {} from "./model.js";\nexport function onTurn(node: Node): void {\n  ${statement}\n}\n`;
  const protocol = declaration('node: { list: "u8[keys]", peer: "Node?" }');
  const index = write("index", { "protocol.ts": protocol, "steps.ts": steps("node.list[2]++;") });
  await expect(checkProtocol(await loadProtocol(index), { seed: 1, cases: 40 })).rejects.toThrow(
    /index\/steps\.ts:3: the index of node\.list\[2\] must be below [12], got 2/,
  );
  const none = write("none", {
    "protocol.ts": protocol,
    "steps.ts": steps("node.peer.list[0]++;"),
  });
  await expect(loadProtocol(none)).rejects.toThrow("none/steps.ts:3: node.peer is null");
});

describe("a protocol with timers, links, a group and roles", () => {
  const model = `node: { starts: "u32 durable", boss: "Node?", row: { small: "u8:3", offset: "i32" } }, link: { uses: "u32" },
    groups: { Voter: { count: "keys", members: { votes: "u32" } } }, timers: { ring: {}, late: {} },
    counts: { rings: "", lates: "", stale: "", strangers: "" }, gauges: { starts: "", up: { meaning: "", of: "sum" } }`;
  const roles = `roles: { fans: ({ row }) => row("boss")[0] === 0, low: ({ row }) => row("offset")[0] < 0 },`;
  const steps = `import {} from "./model.js";
export function onStart(node: Node): void {
  node.starts++; node.later.ring(2000); node.later.late(2e7);
  if (node == 1) node.boss = nodes[0]; else node.offset = -1;
  for (const link of node.links) { count.stale += link.uses; link.uses++; }
  for (const voter of keys) if (voter == node) { count.stale += voter.votes; voter.votes++; }
  for (let i = 0; i < node.links.length; i++) if (node.neighbours[i] != node.links[i].peer) count.strangers++;
}
export function onRing(node: Node): void { count.rings++; }
export function onLate(node: Node): void { count.lates++; }
export function starts(node: Node): u32 { return node.starts; }
export function up(node: Node): u32 { return 1; }`;
  let own = "";
  beforeAll(() => {
    own = write("restarts", { "protocol.ts": declaration(model, roles), "steps.ts": steps });
  });
  const network = { topology: "k-out", degree: 1 } as const;
  const measured = async (settings: Settings, ...names: string[]) =>
    meansOf(own, { nodes: 4, network, ...settings }, names);

  it("drops the timers of a node that has restarted, clears its state, and starts it again", async (context) => {
    onlyInFull(context);
    const outages = [{ from: "1 s", until: "1.5 s", share: 0.5, state: "lost" as const }];
    // The pause delays the old timers by more than the time of the restart.
    const settings = { environment: { outages }, pause: ["0..3@1.9s..5s"] };
    expect(await measured(settings, "rings", "starts", "stale", "strangers")).toEqual([
      4, 1.5, 0, 0,
    ]);
    // Under churn a timer may be the first to notice a restart.
    const churn = { law: "weibull", session: 9, downtime: 1, shape: 1, state: "lost" } as const;
    const churned = await runProtocol(own, { nodes: 100, trials: 1, environment: { churn } });
    expect(churned.agreement.digestsEqual).toBe(true);
  });

  it("runs a timer of hours", async () => {
    const clock = { kind: "event", periodMs: 1e5 } as const;
    expect(await measured({ clock, stop: { maxRounds: 210 } }, "lates")).toEqual([4]);
  });

  it("gives roles the members of a node as the steps see them", async () => {
    expect(await measured({ crash: ["fans@1s"] }, "up")).toEqual([3]);
    expect(await measured({ crash: ["low@1s"] }, "up")).toEqual([1]);
  });
});

describe("the templates of hearsay new protocol", () => {
  const names = Object.keys(TEMPLATES);
  /** These are also compiled to WebAssembly, and their tests are run. */
  const tested = isFull ? names : [];
  const page = readFileSync(join(packageRoot, "docs/simulate/your-protocols.md"), "utf8");
  const example = (file: string): string =>
    page.split(`\`\`\`ts\n// ${file}\n`)[1]!.split("```")[0]!;

  it.for(names)(
    "%s compiles, and its scenario file compares it with a built-in protocol",
    async (from, context) => {
      // The test for an editor, below, needs this folder.
      if (from !== "election") onlyInFull(context);
      writeProtocol(join(folder, `my-${from}`), from);
      const load = tested.includes(from) ? loadProtocol : loadSteps;
      const { scenarios } = await openSuite(join(folder, `my-${from}`, "compare.yaml"), [], load);
      expect(scenarios.map(({ settings }) => settings.protocol === `my-${from}`)).toEqual([
        true,
        false,
      ]);
    },
  );

  it("have tests that pass, by the command of the README", (context) => {
    onlyInFull(context);
    const readme = readFileSync(join(folder, "my-rumor", "README.md"), "utf8");
    const command = /^npx -c "(.*)"$/m
      .exec(readme)![1]!
      .replace(/my-rumor(\S+)/, (_, files: string) =>
        ["--test-isolation=none", ...tested.map((from) => `my-${from}${files}`)].join(" "),
      );
    mkdirSync(join(folder, "node_modules"));
    symlinkSync(packageRoot, join(folder, "node_modules", "hearsay"), "dir");
    const { HOME, PATH, XDG_CACHE_HOME } = process.env;
    const env = { HOME, XDG_CACHE_HOME, PATH: `${dirname(process.execPath)}:${PATH}` };
    const { status, stdout } = spawnSync("sh", ["-c", command], {
      cwd: folder,
      encoding: "utf8",
      env,
    });
    expect(status, stdout).toBe(0);
    expect(stdout).toMatch(new RegExp(`pass ${tested.length}\\b`));
  });

  it("are the example of the docs", () => {
    expect(example("my-rumor/protocol.ts")).toBe(TEMPLATES.rumor.declaration);
    expect(example("my-rumor/steps.ts")).toBe(TEMPLATES.rumor.steps);
  });

  it("lose messages on links", async () => {
    const network = { topology: "k-out", degree: 3, lossRatio: 0.5 } as const;
    const { arms: variants } = await runProtocol(write("send-once", SEND_ONCE), {
      nodes: 1000,
      trials: 1,
      network,
      ...CHEAPER,
    });
    const { lost, messages } = variants[0]!.summary;
    expect(lost!.mean! / messages!.mean!).toBeCloseTo(0.5, 1);
  });

  it.each<[string, Settings]>([
    ["a message takes many periods", { network: { latency: "constant", latencyMs: 2000 } }],
    ["the informed nodes are paused", { clock: { kind: "event" }, pause: ["0..9@1ms..3s"] }],
  ])("do not end a protocol with links early when %s", async (_, { network, ...settings }) => {
    const ring = { ...network, topology: "ring", degree: 2 } as const;
    const given = { nodes: 10, network: ring, ...settings, ...CHEAPER };
    expect(await meansOf(join(folder, "send-once"), given, ["residue"])).toEqual([0]);
  });

  it("have no error for an editor, which finds a null that the lowering leaves to it", () => {
    const types = (file: string): string[] => [join(packageRoot, "dist", file)];
    const paths = {
      "hearsay/steps": types("steps.d.ts"),
      "hearsay/protocol": types("types/src/protocol.d.ts"),
    };
    const compilerOptions = {
      strict: true,
      noEmit: true,
      module: "nodenext",
      target: "es2024",
      types: [],
      paths,
    };
    const wrong =
      'import type { Node } from "./model.js";\nexport const f = (node: Node) => node.leader.isUp;\n';
    writeFileSync(join(folder, "my-election", "wrong.ts"), wrong);
    const include = ["my-*/*.ts", "send-once/*.ts"];
    writeFileSync(
      join(folder, "tsconfig.json"),
      JSON.stringify({ compilerOptions, include, exclude: ["**/*.test.ts"] }),
    );
    writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
    const compiler = join(packageRoot, "node_modules", "typescript", "bin", "tsc");
    const { stdout } = spawnSync(process.execPath, [compiler, "-p", "."], {
      cwd: folder,
      encoding: "utf8",
    });
    expect(stdout).toMatch(/^my-election\/wrong\.ts\(2,\d+\): .* is possibly 'null'\.\n$/);
  });
});

it("keeps the order of a user's connection under random latency, and delivers each message once", async () => {
  const path = write("ordered", {
    "protocol.ts":
      declaration(`node: { sent: "u32", last: "u32" }, messages: { next: { number: "u32" } },
      connections: ["next"], counts: { right: "in order", wrong: "others" }`),
    "steps.ts": `import { type Next, type Node, count, nodes } from "./model.js";
      export function onTurn(node: Node): void {
        node.sent++;
        node.send.next(nodes[(node + 1) % nodes.length], { number: node.sent });
      }
      export function onNext(node: Node, m: Next): void {
        if (m.number == node.last + 1) count.right++;
        else count.wrong++;
        node.last = m.number;
      }`,
  });
  const { arms: variants } = await runProtocol(path, {
    nodes: 10,
    trials: 1,
    network: { latency: "uniform", latencyMsMin: 1, latencyMsMax: 900, lossRatio: 0.05 },
    environment: { duplicateRatio: 0.3 },
    ...CHEAPER,
  });
  const { right, wrong } = variants[0]!.summary;
  expect(wrong!.mean).toBe(0);
  expect(right!.mean).toBeGreaterThan(400);
});

it("tells a user's node which peer a broken connection led to", async () => {
  const path = write("told", {
    "protocol.ts": declaration(
      `node: { sent: "u32" }, messages: { ping: {} }, timers: { broken: { peer: "Node" } },
      connections: ["ping"], counts: { right: "with the peer", wrong: "others" }`,
      'onBreak: "broken", breakAfterMs: 2000,',
    ),
    "steps.ts": `import { type Broken, type Node, count, nodes } from "./model.js";
      export function onTurn(node: Node): void {
        node.sent++;
        if (node.sent <= 3) node.send.ping(nodes[(node + 1) % nodes.length]);
      }
      export function onPing(node: Node): void {}
      export function onBroken(node: Node, m: Broken): void {
        if (m.peer == nodes[(node + 1) % nodes.length]) count.right++;
        else count.wrong++;
      }`,
  });
  const network = { latency: "constant", latencyMs: 10 } as const;
  const settings: Settings = {
    nodes: 10,
    network,
    backend: "ts",
    partition: ["3@0s"],
    crash: ["7@0s"],
  };
  // Nodes 2 and 3 send across the cut, and node 6 to the node that is down.
  expect(await meansOf(path, settings, ["right", "wrong"])).toEqual([9, 0]);
});

it("takes no private function for a hook", async (context) => {
  onlyInFull(context);
  const names = [
    "receive",
    "act",
    "start",
    "measure",
    "nextWork",
    "onMessage",
    "eachTick",
    "handleMessages",
  ];
  const protocol = `import { defineProtocol, fanout } from "hearsay/protocol";
    export default defineProtocol({ summary: "a test", parameters: { fanout },
      model: { measuredAs: "rumor", messages: { rumor: {} }, copies: ["rumor"] } });`;
  const stepsWith = (helpers: readonly string[]): string => `import type { Node } from "./model.js";
    ${helpers.map((name) => `function ${name}(node: Node): void { node.inform(); }`).join("\n")}
    export function onTurn(node: Node): void { if (node.isInformed) node.gossip.rumor(); }
    export function onRumor(node: Node): void { ${helpers.map((name) => `${name}(node);`).join(" ")} }`;
  const digestWith = async (name: string, helpers: readonly string[], settings: Settings) => {
    const path = write(name, { "protocol.ts": protocol, "steps.ts": stepsWith(helpers) });
    const { arms } = await runProtocol(path, { nodes: 100, trials: 1, ...settings });
    return arms.map(({ trials }) => trials[0]!.digest);
  };
  const [digest] = await digestWith(
    "plain-helper",
    names.map((name) => `${name}Helper`),
    { backend: "ts" },
  );
  expect(await digestWith("hook-names", names, {})).toEqual([digest, digest]);
});

it("delivers the messages of onStart and of the first turns in one order, with any number of workers", async (context) => {
  onlyInFull(context);
  // With a gauge, all nodes start before the first tick.
  const path = write("first-messages", {
    "protocol.ts": declaration(
      'node: { hash: "u32" }, messages: { hello: { id: "u32" } }, timers: { wake: {} }, gauges: { odd: { meaning: "odd hashes", unit: "share" } }',
    ),
    "steps.ts": `import { type Hello, type Node } from "./model.js";
export function onStart(node: Node): void { node.gossip.hello({ id: node.id }); node.later.wake(1500); }
export function onTurn(node: Node): void { node.gossip.hello({ id: 1 }); }
export function onWake(node: Node): void { node.hash = node.hash ^ 5; }
export function onHello(node: Node, m: Hello): void { node.hash = (node.hash * 31 + m.id) >>> 0; }
export function odd(node: Node): bool { return node.hash % 2 == 1; }`,
  });
  for (const network of [{}, { latency: "constant", latencyMs: 50, lossRatio: 0.1 }] as const) {
    const settings = {
      ...CHEAPER,
      nodes: 2 ** 15,
      trials: 1,
      network,
      stop: { maxRounds: 3 },
      observe: false,
    };
    const alone = await runProtocol(path, { ...settings, workers: 1 });
    const shared = await runProtocol(path, { ...settings, workers: 3 });
    expect(shared.arms[0]!.workers).toBe(3);
    expect(shared.arms[0]!.trials[0]!.digest).toBe(alone.arms[0]!.trials[0]!.digest);
  }
});
