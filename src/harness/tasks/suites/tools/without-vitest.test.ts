import { expect, it } from "vitest";
import { withoutVitest } from "./without-vitest.js";

type AddHook = (hook: () => unknown) => void;

it("cleans up after a test that throws, before the next test runs", async () => {
  const runtime = withoutVitest();
  const { test } = runtime.exports;
  const calls: string[] = [];
  const importFile = (): void => {
    for (const name of ["cleanup 1", "cleanup 2"])
      (runtime.exports["beforeEach"] as AddHook)(() => () => calls.push(name));
    (runtime.exports["afterEach"] as AddHook)(() => calls.push("afterEach"));
    test("throws", () => Promise.reject(new Error("broken")));
    test("passes", () => calls.push("second test"));
  };
  const ignore = (): void => undefined;
  const [file] = await runtime.startTests(["a.bench.ts"], {
    config: { setupFiles: [] },
    importFile,
    extendTaskContext: ignore,
    onCollected: ignore,
  });
  const teardown = ["afterEach", "cleanup 2", "cleanup 1"];
  expect(calls).toEqual([...teardown, "second test", ...teardown]);
  expect(file!.tasks!.map(({ result }) => result?.errors?.[0]?.message)).toEqual([
    "broken",
    undefined,
  ]);
});
