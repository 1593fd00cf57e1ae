import { expect, it } from "vitest";
import { errorLineOf, runStep } from "./step.js";

it("gives the exit code of a step that fails without output", async () => {
  const options = { cwd: ".", env: {}, args: undefined, signal: undefined };
  await expect(runStep("exit 3", options)).rejects.toThrow("exit code 3");
});

it("takes the message of an uncaught error, and not the line of code that Node prints first", async () => {
  const args = ["-e", 'throw new Error("no " + "login")'];
  const options = { cwd: ".", env: {}, args, signal: undefined };
  const output = await runStep(process.execPath, options).catch(({ message }: Error) => message);
  expect(errorLineOf(output!)).toBe("Error: no login");
});
