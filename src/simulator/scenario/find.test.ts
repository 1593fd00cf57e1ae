import { describe, expect, it } from "vitest";
import { protocols } from "../../protocols/registry.js";
import { resolveScenario } from "./resolve.js";
import { builtinNames, findSuite } from "./find.js";

describe("findSuite", () => {
  it("finds the preset of a system, which names the protocol", async () => {
    const { scenarios } = await findSuite("consul-lan");
    expect(resolveScenario(scenarios)).toMatchObject({ name: "consul-lan", nodes: 100_000 });
    expect(resolveScenario((await findSuite("valkey")).scenarios)).toMatchObject({ nodes: 6 });
    await expect(findSuite("gossipsub-v1")).rejects.toThrow(/did you mean "?gossipsub-v1\.1/);
    await expect(findSuite("memberlist")).rejects.toThrow(
      /there are .*consul-lan, .*memberlist-local/,
    );
  });

  it("finds a protocol by its id, and no built-in suite has that name", async () => {
    for (const { id } of protocols) {
      expect(builtinNames()).not.toContain(id);
      const { scenarios } = await findSuite(id);
      expect(scenarios.map(({ settings }) => settings.protocol)).toEqual([id]);
    }
  });
});

describe("values that tune tries", () => {
  it("lie in the range of their parameter", () => {
    const all = protocols.flatMap(({ id, parameters }) =>
      Object.entries(parameters).flatMap(([name, { tunable = [], min, max, integer }]) =>
        tunable.map((value) => ({ at: `${id}.${name}`, value, min, max, integer })),
      ),
    );
    expect(all.length).toBeGreaterThan(20);
    for (const { at, value, min, max, integer } of all) {
      expect(value >= min && value <= max && (!integer || Number.isInteger(value)), at).toBe(true);
    }
  });
});
