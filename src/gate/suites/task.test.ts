import { expect, it } from "vitest";
import { prepareTask } from "./task.js";

it("makes all calls from one call site", async () => {
  const sites = new Set<string | undefined>();
  const run = (): number => sites.add(new Error().stack!.split("\n")[2]).size;
  const variant = await prepareTask({ name: "x", run, options: {} });
  sites.clear();
  expect(variant.loop()(run, 7)).toBe(7);
});
