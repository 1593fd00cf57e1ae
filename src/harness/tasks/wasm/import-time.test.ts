import { expect, it } from "vitest";
import { inspection } from "../../project/inspection.js";
import { timeWithoutOverhead } from "./import-time.js";

it("leaves the loader's work out of a load time, and nested work only once", async () => {
  const { asHarnessWork } = inspection;
  let clock = 0;
  const load = (): Promise<string> => {
    clock += 7;
    inspection.asHarnessWork(() => inspection.asHarnessWork(() => (clock += 2)));
    inspection.asHarnessWork(() => (clock += 3));
    return Promise.resolve("glue");
  };
  expect(await timeWithoutOverhead(load, () => clock)).toEqual({ value: "glue", ms: 7 });
  expect(inspection.asHarnessWork).toBe(asHarnessWork);
});
