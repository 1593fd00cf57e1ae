/** Built-in scenarios run with any number of nodes. Their fixed numbers must scale, or be reduced to fit. */
import { describe, expect, it } from "vitest";
import { planTrial } from "../engine/plan/plan.js";
import { builtinNames, findSuite } from "./find.js";
import { resolveScenario, resolveVariants } from "./resolve.js";

describe("built-in scenarios", () => {
  it.each([50, 77])("fit %i nodes", async (nodes) => {
    const flags = { settings: { nodes }, label: (field: string) => `--${field}` };
    for (const name of builtinNames()) {
      const suite = await findSuite(name);
      const variants = suite.scenarios.flatMap((layer) => resolveVariants([layer, flags]).variants);
      for (const variant of variants) {
        const scenario = await variant.scenario.build();
        expect(scenario.nodes).toBe(nodes);
        expect(scenario.title).not.toMatch(/[{}]|\d,?000 (?:nodes|instances)|million/);
        planTrial(scenario);
      }
    }
  });

  it("fit thousands of nodes, whatever the size of a table", async () => {
    for (const layer of (await findSuite("redis")).scenarios) {
      for (const nodes of [1100, 2000, 10_000]) {
        const flags = { settings: { nodes }, label: (field: string) => `--${field}` };
        planTrial(await resolveScenario([layer, flags]).build());
      }
    }
  });

  it("let outages grow with the nodes", async () => {
    const outages = async (name: string, nodes: number): Promise<unknown[]> => {
      const flags = { settings: { nodes }, label: (field: string) => `--${field}` };
      const layer = (await findSuite("k8s")).scenarios.find((each) => each.settings.name === name);
      const { network } = await resolveScenario([layer!, flags]).build();
      return network.environment!.outages.map((outage) => outage.nodes);
    };
    const range = (first: number, end: number): object => ({ kind: "range", first, end });
    expect(await outages("watch-restart", 1000)).toEqual([range(100, 200)]);
    expect(await outages("watch-restart", 50)).toEqual([range(5, 10)]);
    const batches = await outages("watch-rolling", 50);
    expect(batches).toHaveLength(20);
    expect([batches[0], batches.at(-1)]).toEqual([range(10, 12), range(48, 50)]);
  });

  it("have fewer racks on fewer nodes, but one layer that sets both is refused", async () => {
    const [layer] = (await findSuite("dc-aware")).scenarios;
    const label = (field: string): string => `--${field}`;
    const few = await resolveScenario([layer!, { settings: { nodes: 50 }, label }]).build();
    expect(few.network.zones).toEqual({ dcs: 10, racks: 5 });
    const both = { settings: { nodes: 50, network: { racks: 20 } }, label };
    await expect(resolveScenario([layer!, both]).build()).rejects.toThrow("from 1 to 5, got 20");
  });
});
