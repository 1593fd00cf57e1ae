/**
 * Random benchmark files that use the hooks, options and events of one tool, as its source declares them. Each hook and
 * listener changes a shared state, and each task logs the state that it finds.
 *
 * Left out is what hearsay isolates on purpose: effects of one group on another.
 */
import { times, type Random } from "../../random.js";

/**
 * Defines the globals of a generated file. `mark` adds to the state. `step` keeps only a task's latest steps, because
 * the number of calls is the tool's choice.
 * @param isReliant whether task "b" has more work once task "a" has been called
 */
const prelude = (file: string, isReliant: boolean): string => `
const marks = [], steps = {};
let logged, hasCalledA = false;
Object.assign(globalThis, {
  round: 0,
  later: () => new Promise((done) => setImmediate(done)),
  mark: (...words) => void marks.push(words.join(" ")),
  markOnce: (text) => void (marks.includes(text) || marks.push(text)),
  step: (name, ...words) => void (steps[name] = [...(steps[name] ?? []), words.join(" ")].slice(-3)),
  lastStep: (name) => steps[name]?.at(-1),
  seen(name, ...more) {
    hasCalledA ||= name === "a";
    const isFilled = ${isReliant} && hasCalledA && name === "b";
    for (let item = 0; isFilled && item < 1000; item++);
    const line = JSON.stringify({ task: name + " in round " + round, isFilled, marks, steps: steps[name], more });
    if (line !== logged) process.getBuiltinModule("fs").appendFileSync("${file}.log", line + "\\n");
    logged = line;
  },
});`;

const some = (random: Random, probability: number, parts: readonly string[]): string[] =>
  parts.filter(() => random.chance(probability));

const namesOf = (random: Random): string[] => ["a", "b", "c"].slice(0, random.int(1, 3));

/** A function that runs `body` at once or, if it may, after a turn of the event loop. */
function functionOf(random: Random, parameters: string, body: string, mayWait: boolean): string {
  const plain = `function (${parameters}) { ${body} }`;
  if (!mayWait) return plain;
  return random.pick(
    plain,
    `async function (${parameters}) { await later(); ${body} }`,
    `function (${parameters}) { return later().then(() => { ${body} }); }`,
  );
}

/** tinybench's `FnOptions`. */
function taskHooks(random: Random, name: string, mayWait: boolean): string[] {
  const hook = (body: string): string => functionOf(random, "mode", body, mayWait);
  return some(random, 0.35, [
    `beforeAll: ${hook(`mark("beforeAll", this.name, mode);`)}`,
    `beforeEach: ${hook(`step("${name}", "beforeEach", this.name, mode);`)}`,
    `afterEach: ${hook(`step("${name}", "afterEach", this.name, mode);`)}`,
    `afterAll: ${hook(`mark("afterAll", this.name, mode, lastStep("${name}"));`)}`,
  ]);
}

function taskFunction(random: Random, name: string, mayWait: boolean): string {
  // tinybench 6 also calls the function while adding it, without `this`. hearsay leaves that call out.
  const body = `if (this) { seen("${name}", this.name); step("${name}", "call"); }`;
  return functionOf(random, "", body, mayWait);
}

/** tinybench's `BenchOptions`. Version 2 does not await `teardown`, and lets `setup` change a task's options. */
function benchOptions(random: Random, version: number, mayWait: boolean): string[] {
  const newHooks = version === 2 ? taskHooks(random, "set up", mayWait).join() : "";
  const changes = newHooks.replaceAll('"set up"', "task.name");
  const change = random.pick(
    `Object.assign(task.opts, { ${changes} });`,
    `task.opts = { ${changes} };`,
  );
  const setup = `mark("setup", task.name, mode); ${changes && change}`;
  const teardown = `mark("teardown", task.name, mode, lastStep(task.name));`;
  return [
    `time: 0, iterations: 5, warmupTime: 0, warmupIterations: ${random.pick(0, 2, 2, 2)}`,
    ...some(random, 0.5, [`setup: ${functionOf(random, "task, mode", setup, mayWait)}`]),
    ...some(random, 0.25, [
      `teardown: ${functionOf(random, "task, mode", teardown, mayWait && version > 2)}`,
      "warmup: false",
      "throws: true",
      "retainSamples: true",
      "now: () => performance.now()",
      "signal: new AbortController().signal",
    ]),
  ];
}

const TINYBENCH_EVENTS = [
  "add",
  "remove",
  "warmup",
  "start",
  "cycle",
  "complete",
  "reset",
  "error",
  "abort",
];

function tinybench(random: Random, version: number): string {
  const isSync = version > 2 && random.chance(0.25);
  const listeners = (target: string, label: string): string[] =>
    some(random, random.pick(0, 0.4), TINYBENCH_EVENTS).map(
      (type) =>
        `${target}.addEventListener("${type}", (event) => mark("${label} ${type}", event.task?.name));`,
    );
  const add = (name: string): string[] => {
    const isAsync = !isSync && random.chance(0.4);
    const options = taskHooks(random, name, !isSync);
    if (version > 2 && random.chance(0.3)) options.push(`async: ${isAsync}`);
    if (version > 2 && name === "c" && random.chance(0.3))
      options.push("signal: AbortSignal.abort()");
    return [
      `bench.add("${name}", ${taskFunction(random, name, isAsync)}, { ${options.join()} });`,
      ...listeners(`bench.getTask("${name}")`, name),
    ];
  };
  const call = (target: string, method: string): string =>
    isSync ? `${target}.${method}Sync();` : `await ${target}.${method}();`;
  const run = (): string =>
    random.pick(
      call("bench", "run"),
      `${version === 2 ? call("bench", "warmup") : ""} ${call("bench", "run")}`,
      `for (const task of bench.tasks) { mark("loop", task.name);
        ${random.pick("", call("task", "warmup"))} ${call("task", "run")} }`,
    );
  const between = ["bench.reset();", 'bench.getTask("a").reset();', add("d").join("")];
  return [
    `import { Bench } from "tinybench";`,
    `const bench = new Bench({ ${benchOptions(random, version, !isSync).join()} });`,
    ...listeners("bench", "bench"),
    ...namesOf(random).flatMap(add),
    ...some(random, 0.2, ['bench.remove("b");']),
    `round = 1; ${run()}`,
    ...(random.chance(0.4) ? [...some(random, 0.5, between), `round = 2; ${run()}`] : []),
  ].join("\n");
}

function vitestHooks(random: Random, place: string): string {
  const hooks = ["beforeAll", "afterAll", "beforeEach", "afterEach"].map(
    (kind) => `${kind}(${functionOf(random, "", `mark("${kind} of the ${place}");`, true)});`,
  );
  const arounds = ["aroundAll", "aroundEach"].map(
    (kind) => `${kind}(async (inner) => { mark("${kind} of the ${place}"); await inner(); });`,
  );
  return some(random, 0.4, [...hooks, ...arounds]).join("\n");
}

/** The options of both kinds go to both places, where Vitest ignores some. */
function vitest(random: Random, version: number): string {
  const options = (name: string): string =>
    `{ ${[...benchOptions(random, version === 4 ? 2 : 6, true), ...taskHooks(random, name, true)].join()} }`;
  const names = namesOf(random);
  const declare4 = (name: string): string =>
    `bench${name === "a" ? "" : random.pick("", "", ".skip", ".runIf(true)")}("${name}", ${taskFunction(random, name, true)}, ${options(name)});`;
  const registrations = names.map(
    (name) => `bench("${name}", ${options(name)}, ${taskFunction(random, name, true)})`,
  );
  const runs =
    names.length > 1 && random.chance(0.6)
      ? [`bench.compare(${registrations.join()}, ${options("none")})`]
      : registrations.map((one) => `${one}.run(${options("none")})`);
  const awaited = runs.map((run) => `await ${run};`).join("\n");
  const tasks =
    version === 4
      ? names.map(declare4).join("\n")
      : `test("t", async ({ bench }) => { ${awaited} });`;
  return `import { afterAll, afterEach, aroundAll, aroundEach, beforeAll, beforeEach, describe, ${version === 4 ? "bench" : "test"} } from "vitest";
    round = 1; ${vitestHooks(random, "file")}
    describe("group", () => { ${vitestHooks(random, "group")} ${tasks} });`;
}

const BENCHMARK_EVENTS = ["start", "cycle", "complete", "error", "abort"];

/** benchmark.js repeats `setup`, `teardown` and a benchmark's "cycle" for each sample, so they mark the state once. */
function benchmarkJs(random: Random): string {
  const listeners = (label: string): string[] =>
    some(random, random.pick(0, 0.5), BENCHMARK_EVENTS).map(
      (type) =>
        `on${type[0]!.toUpperCase()}${type.slice(1)}(event) { markOnce("${label} ${type} " + event.target.name + round); }`,
    );
  const optionsOf = (name: string): string => {
    const hooks = some(random, 0.35, [
      `setup: function () { markOnce("setup ${name}"); var local = "of setup"; step("${name}", "setup"); step("${name}", "-"); step("${name}", "-"); }`,
      `teardown: function () { markOnce("teardown ${name}"); }`,
    ]);
    const call = `seen("${name}", typeof local);`;
    const fn = random.pick(
      `fn: function () { ${call} }`,
      `fn: ${JSON.stringify(call)}`,
      `defer: true, fn: function (deferred) { ${call} later().then(() => deferred.resolve()); }`,
    );
    return `{ name: "${name}", ${[fn, ...hooks, ...listeners(name)].join()} }`;
  };
  const run = (owner: string): string =>
    `await new Promise((done) => ${owner}.on("complete", () => setImmediate(done)).run({ async: ${random.chance(0.5)} }));`;
  const chosen = random.pick(
    "suite",
    "suite",
    'suite.filter(({ name }) => name !== "b")',
    "suite.clone()",
    "suite[0]",
  );
  return `import Benchmark from "benchmark";
    Object.assign(Benchmark.options, { minSamples: 2, maxTime: -1, minTime: 1e-6, delay: 0 });
    const suite = new Benchmark.Suite("suite", { ${listeners("suite").join()} });
    ${namesOf(random)
      .map((name) => `suite.add(${optionsOf(name)});`)
      .join("\n")}
    round = 1; ${run(chosen)}
    ${random.chance(0.3) ? `round = 2; ${run("suite")}` : ""}`;
}

function mitata(random: Random): string {
  const trial = (name: string): string => {
    const args = random.pick(
      "",
      '.args("x", [1, 2])',
      '.args("x", [{ n: 1 }, { n: 2 }])',
      '.args({ x: ["s"], y: [[1], [2]] })',
      '.range("x", 1, 8)',
    );
    const begin = `const key = "${name}" + JSON.stringify([state.get("x"), state.get("y")]);`;
    const call = functionOf(random, "input", "seen(key, input);", true);
    const parameter = functionOf(random, "", 'return "input";', true);
    const takesState = [
      `function* (state) { ${begin} yield ${functionOf(random, "", "seen(key);", true)}; }`,
      `async function* (state) { await later(); ${begin} yield { [0]: ${parameter}, bench: ${call} }; }`,
      `function* (state) { ${begin} yield { [0]: ${parameter}, manual(input) { seen(key, input); return 1; } }; }`,
      `(state) => { ${begin} for (const _ of state) seen(key); }`,
      `async (state) => { await later(); ${begin} for await (const _ of state) seen(key); }`,
    ];
    const plain = functionOf(random, "", `seen("${name}");`, true);
    const work = random.oneOf(args === "" ? [plain, ...takesState] : takesState);
    const style = random.pick("", ".baseline()", ".compact()", ".gc(false)", '.gc("inner")');
    return `bench("${name}", ${work})${args}${style}`;
  };
  const grouped = (code: string): string => {
    const kind = random.pick("group", "summary", "boxplot", "barplot", "lineplot", "compact");
    return random.pick(
      `${code};`,
      `${kind}(() => { ${code}; });`,
      `await ${kind}(async () => { await later(); ${code}; });`,
    );
  };
  const run = (round: number): string => {
    const options = some(random, 0.4, [
      "filter: /a|c/",
      "throw: true",
      'observe: (result) => (mark("observed", result.alias), result)',
    ]);
    return `${namesOf(random).map(trial).map(grouped).join("\n")}
      round = ${round}; await run({ format: "quiet", ${options.join()} });`;
  };
  return `import { barplot, bench, boxplot, compact, group, lineplot, run, summary } from "mitata";
    ${times(random.pick(1, 1, 2), (at) => run(at + 1)).join("\n")}
    ${random.chance(0.3) ? `round = 3; await ${trial("alone")}.run(); round = 4;` : ""}`;
}

function nodeBench(random: Random): string {
  const hooks = (place: string): string =>
    some(random, 0.4, ["before", "after", "beforeEach", "afterEach"])
      .map((kind) => {
        const body = `mark("${kind} of the ${place}", name, JSON.stringify(params));`;
        return `${kind}(${functionOf(random, "{ name, params }", body, true)});`;
      })
      .join("\n");
  const declare = (name: string): string => {
    const call = `seen("${name}", b.name, b.params);`;
    const body = random.pick(
      `b.start(); ${call} b.end(1);`,
      `${call} b.record({ operations: 2, duration_ns: 1000n });`,
    );
    const modifier = name === "c" ? random.pick("", ".skip") : "";
    const params = random.pick("{}", "{ size: 1 }");
    return `bench${modifier}("${name}", { samples: 2, warmup: 0, params: ${params} }, ${functionOf(random, "b", body, true)});`;
  };
  const grouped = (name: string): string => {
    const body = `${hooks(`group of ${name}`)} ${declare(name)}`;
    const group = `${random.pick("suite", "describe")}("of ${name}", ${functionOf(random, "", body, true)});`;
    return random.pick(declare(name), group);
  };
  const names = "after, afterEach, before, beforeEach, bench, describe, suite";
  const [start, end] = random.pick(
    [`import { ${names} } from "node:bench";`, ""],
    [
      `import { createRunner } from "node:bench"; const { ${names}, run } = createRunner();`,
      "for await (const _ of run());",
    ],
  );
  return `${start} round = 1; ${hooks("file")} ${namesOf(random).map(grouped).join("\n")} ${end}`;
}

/** By the name of the package, as `projectWith` takes it. */
export const GENERATORS = {
  "tinybench@2": (random: Random) => tinybench(random, 2),
  tinybench: (random: Random) => tinybench(random, 6),
  "vitest@4": (random: Random) => vitest(random, 4),
  vitest: (random: Random) => vitest(random, 5),
  benchmark: benchmarkJs,
  mitata,
  "node:bench": nodeBench,
};

export function generatedSuite(
  tool: keyof typeof GENERATORS,
  file: string,
  random: Random,
): string {
  return `${prelude(file, false)}\n${GENERATORS[tool](random)}\n`;
}

const RELIANT_MITATA = `import { bench, run } from "mitata";
  for (const name of ["a", "b"]) bench(name, function* () { yield () => seen(name); });
  await run({ format: "quiet" });`;

/** A file in which "b" relies on the function of "a". mitata's generated tasks are seldom in one group. */
export function reliantSuite(tool: keyof typeof GENERATORS, file: string, random: Random): string {
  let text = tool === "mitata" ? RELIANT_MITATA : "";
  while (!/seen\(("b"|name)/.test(text)) text = GENERATORS[tool](random);
  return `${prelude(file, true)}\n${text}\n`;
}
