import { expect, it } from "vitest";
import { inspection } from "../../project/inspection.js";
import { timeWithoutOverhead } from "./import-time.js";

it("leaves the loader's work out of a load time, and nested work only once", async () => {
  const { unnoted } = inspection;
  let clock = 0;
  const load = (): Promise<string> => {
    clock += 7;
    inspection.unnoted(() => inspection.unnoted(() => (clock += 2)));
    inspection.unnoted(() => (clock += 3));
    return Promise.resolve("glue");
  };
  expect(await timeWithoutOverhead(load, () => clock)).toEqual({ value: "glue", ms: 7 });
  expect(inspection.unnoted).toBe(unnoted);
});
