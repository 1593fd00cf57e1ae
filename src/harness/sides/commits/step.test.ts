import { expect, it } from "vitest";
import { runStep } from "./step.js";

it("gives the exit code of a step that fails without output", async () => {
  const options = { cwd: ".", env: {}, args: undefined, signal: undefined };
  await expect(runStep("exit 3", options)).rejects.toThrow("exit code 3");
});
