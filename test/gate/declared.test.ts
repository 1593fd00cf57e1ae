/** Which benches the suites of two folders declare, and the tasks of a Bench. Processes and tinybench are simulated. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { afterAll, expect, it, vi } from "vitest";
import type { Reply, Request } from "../../src/gate/messages.js";
import { declaredSuites } from "../../src/gate/suites/list.js";
import { standIn } from "../../src/gate/suites/stand-ins.js";
import type { SuiteTask } from "../../src/gate/suites/task.js";
import { hearsayHere } from "../cli/in-process.js";
import { lineOf } from "../outcomes.js";
import { rowOf } from "./drawn-rows.js";

const root = mkdtempSync(join(tmpdir(), "hearsay-declared-"));
afterAll(() => rmSync(root, { recursive: true }));
const log = vi.hoisted((): string[] => []);

function reply(request: Request): Reply {
  if (request.ask === "together") {
    log.push(lineOf(request.plan));
    if (request.source.bench !== "a.js") throw new Error("it ended\nat line 1");
    return {
      rows: [1, 2].map((quads) => rowOf(`a/${quads}`, 1, { quads, change: 1, noise: 0, drift: 0 })),
    };
  }
  const { root: side, suite } = request as { root: string; suite: string };
  if (suite === "broken.js") throw new Error("no module\nat line 1");
  return {
    benches: [
      { id: suite, arms: ["both", basename(side)] },
      { id: "empty", arms: [] },
      { id: `${suite} 2`, arms: ["x"] },
    ],
  };
}

vi.mock("node:module", async (real) => ({
  ...(await real<object>()),
  registerHooks: () => log.push("hooks"),
}));
vi.mock("../../src/gate/arm-process.js", () => ({
  ArmProcess: class {
    readonly ask = (request: Request): Promise<Reply> => Promise.resolve(request).then(reply);
    readonly stop = (): number => log.push("stop");
  },
}));

for (const [side, files] of Object.entries({ base: ["a", "old", "broken"], head: ["a", "new"] })) {
  mkdirSync(join(root, side));
  for (const file of files) writeFileSync(join(root, side, `${file}.js`), "");
}

it("benches of both sides are listed, and a broken file of the base is a note", async () => {
  log.length = 0;
  const found = await declaredSuites(join(root, "base"), join(root, "head"), ["*.js"], (line) =>
    log.push(line),
  );
  expect(
    found.filter(({ id }) => id.endsWith(".js")).map(({ arms, suites }) => lineOf([arms, suites])),
  ).toEqual([
    "[[both, head, base], {base: a.js, head: a.js}]",
    "[[both, head], {base: null, head: new.js}]",
    "[[both, base], {base: old.js, head: null}]",
  ]);
  expect(found).toHaveLength(6);
  expect(log).toEqual([
    ...Array<string>(5).fill("stop"),
    '"broken.js" of the base cannot be loaded: no module',
  ]);
});

it("a quick bench has one process for each bench, and rows for one that fails", async () => {
  log.length = 0;
  const { code, stdout } = await hearsayHere(
    ["bench", "a.js", "--quick", "--no-report"],
    join(root, "head"),
  );
  const plan = "{seed: 1, quads: 20, msMax: 1000}";
  expect([code, log]).toEqual([4, ["stop", plan, "stop", plan, "stop"]]);
  expect(stdout.replace(/quick-\w{8}/, "quick-ID")).toMatchSnapshot();
});

it("a Bench runs each task once, and its setup surrounds the hooks of a task", async () => {
  log.length = 0;
  const tasks: SuiteTask[] = [];
  const recorder = {
    installed: null,
    vitest: {},
    created: () => log.push("created"),
    added: (_: object, task: SuiteTask) => tasks.push(task),
  };
  standIn(recorder);
  standIn(recorder);
  class Real {
    constructor(options: object) {
      log.push(lineOf(options));
    }
    add(_name: string, _run: unknown, _options?: object): void {}
  }
  const { recorded } = Reflect.get(globalThis, Symbol.for("hearsay.suite")) as {
    recorded: (real: typeof Real) => typeof Real;
  };
  const hook = (name: string) => () => log.push(name);
  const own = { beforeAll: hook("before"), afterAll: hook("after") };
  const [around, plain] = [{ setup: hook("setup"), teardown: hook("teardown") }, {}].map(
    (options) => new (recorded(Real))(options),
  );
  expect(log.splice(0).slice(-2)).toEqual([
    "{time: 0, iterations: 1, warmup: false, warmupIterations: 0}",
    "created",
  ]);
  for (const bench of [around!, plain!])
    for (const options of [own, undefined]) bench.add("t", hook("run"), options);
  for (const { options } of tasks) {
    await options.beforeAll?.();
    await options.afterAll?.();
  }
  expect(log.join(" ")).toBe("setup before after teardown setup teardown before after");
  expect(tasks[3]!.options).toEqual({});
});
