import { expect, it } from "vitest";
import { scenarioOf } from "../../simulator/scenario/resolve.js";
import { withDefaultWorkers } from "./default-workers.js";
import { scenarioNotes } from "./scenario-notes.js";

const LARGE = { protocol: "replica-sync", nodes: 1e6 };

async function fitted(suite: readonly object[], cores = 6, freeBytes = 16e9) {
  const scenarios = await Promise.all(suite.map((each) => scenarioOf({ ...LARGE, ...each })));
  return withDefaultWorkers(scenarios, () => Promise.resolve({ cores, freeBytes }));
}

it.each([
  [[{}], [6]],
  [[{ preset: "multi-dc" }], [4]],
  [[{ preset: "multi-dc", nodes: 2e5 }], [1]],
  [[{ nodes: 1e5 }], [1]],
  [[{ workers: 1 }], [1]],
  [
    [{}, { backend: "wasm" }],
    [6, 1],
  ],
  [
    [{}, { nodes: 1e5 }],
    [1, 1],
  ],
  [
    [{}, { workers: 2 }],
    [1, 2],
  ],
])("gives %j the workers %j", async (suite, expected) => {
  expect((await fitted(suite)).map(({ workers }) => workers)).toEqual(expected);
});

it("takes only idle cores, and only those for which there is memory", async () => {
  expect(await fitted([{}], 1)).toMatchObject([{ workers: 1 }]);
  expect(await fitted([{}], 16, 5e8)).toMatchObject([{ workers: 2 }]);
});

it("has no note on workers that the user did not ask for", async () => {
  const notesWith = async (settings: object) => scenarioNotes((await fitted([settings], 7))[0]!);
  expect(await notesWith({})).toEqual([]);
  expect(await notesWith({ workers: 7 })).toHaveLength(1);
});
