/** Everyday TypeScript gives the same numbers as steps, on both backends, and as plain JavaScript. */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import type { Protocol } from "../../src/protocols/protocol.js";
import { packageRoot } from "../../src/shared/artifacts.js";
import { withIndexChecks } from "../../src/simulator/compile/readable.js";
import { addModule, loadSteps, smallScenario } from "../../src/simulator/run/own-protocol.js";
import { TrialExecutor } from "../../src/simulator/run/trials.js";
import { WorkerPool } from "../../src/simulator/workers/pool.js";
import { Random } from "../random.js";
import { INPUTS, LISTED, MODEL, OWN, SHARED, generated, inJavaScript } from "./snippets.js";

const random = new Random(Number(process.env["HEARSAY_TEST_SEED"]));
const plain = [
  ...LISTED,
  ...Array.from({ length: process.env["HEARSAY_FULL"] ? 1500 : 120 }, () => generated(random)),
];
const bodies = [...plain, ...Object.keys(OWN)];

// Each node runs one body with one input.
const STEPS = `import { type Entry, type Node, Role, nodes } from "./model.js";
${SHARED}
${bodies.map((body, k) => `function body${k}(node: Node): f64 { ${body} }`).join("\n")}
export function onTurn(node: Node) {
  ${INPUTS.map((input, k) => `if (node.id % ${INPUTS.length} == ${k}) setUp(node, ${input.join()});`).join("\n")}
  switch (Math.floor(node.id / ${INPUTS.length})) {
    ${bodies.map((_, k) => `case ${k}: node.result = body${k}(node); break;`).join("\n")}
  }
  node.state = stateOf(node);
}`;

let folder = "";
let protocol: Protocol;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "hearsay-everyday-"));
  process.env["XDG_CACHE_HOME"] = join(folder, "cache");
  const own = join(folder, "everyday");
  mkdirSync(own);
  const declaration = JSON.stringify({ summary: "a test", parameters: {}, model: MODEL });
  writeFileSync(join(own, "protocol.ts"), `export default ${declaration};`);
  writeFileSync(join(own, "steps.ts"), STEPS);
  protocol = await loadSteps(own);
});

afterAll(() => {
  delete process.env["XDG_CACHE_HOME"];
  rmSync(folder, { recursive: true, force: true, maxRetries: 20, retryDelay: 100 });
});

/** The bodies whose numbers differ. */
async function differences(steps: Protocol, backend: "ts" | "wasm"): Promise<string[]> {
  const pool = new WorkerPool(1);
  const scenario = smallScenario(steps, bodies.length * INPUTS.length);
  const executor = new TrialExecutor(scenario, pool);
  await executor.runTrial(backend, 1, () => undefined).finally(() => pool.close());
  const [results, states] = ["result", "state"].map((name) => {
    const { buffer, byteOffset } = executor.field(name);
    return new Float64Array(buffer, byteOffset, scenario.nodes);
  });
  const expected = [...inJavaScript(plain), ...Object.values(OWN).map((result) => [[result]])];
  return expected.flatMap((inputs, k) =>
    inputs.flatMap((numbers, input) => {
      const node = k * INPUTS.length + input;
      const got = [results![node], states![node]].slice(0, numbers.length);
      // As texts, 0 and -0 are equal, and so are all NaN.
      return got.join() === numbers.join()
        ? []
        : `${bodies[k]} with input ${input}: ${got.join()}, not ${numbers.join()}`;
    }),
  );
}

it("gives the numbers of JavaScript in TypeScript, also with checks", async () => {
  expect(await differences(protocol, "ts")).toEqual([]);
  expect(await differences(withIndexChecks(protocol), "ts")).toEqual([]);
});

it("gives the numbers of JavaScript in WebAssembly", async () => {
  await addModule(protocol);
  expect(await differences(protocol, "wasm")).toEqual([]);
});

it("has types with which an editor accepts the listed bodies", () => {
  const listed = [...LISTED, ...Object.keys(OWN)].map(
    (body, k) => `function body${k}(node: Node): f64 { ${body} }`,
  );
  writeFileSync(
    join(folder, "everyday", "listed.ts"),
    [STEPS.split("\n")[0], SHARED, ...listed].join("\n"),
  );
  const paths = { "hearsay/steps": [join(packageRoot, "dist", "steps.d.ts")] };
  const compilerOptions = {
    strict: true,
    noEmit: true,
    module: "preserve",
    target: "es2024",
    types: [],
    paths,
  };
  writeFileSync(
    join(folder, "tsconfig.json"),
    JSON.stringify({ compilerOptions, files: ["everyday/listed.ts"] }),
  );
  const compiler = join(packageRoot, "node_modules", "typescript-7", "bin", "tsc");
  const { stdout, status } = spawnSync(process.execPath, [compiler, "-p", "."], {
    cwd: folder,
    encoding: "utf8",
  });
  expect([stdout, status]).toEqual(["", 0]);
});
