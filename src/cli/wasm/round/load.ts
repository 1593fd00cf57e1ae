/** Reads --run, the load whose round is timed in each engine. */
import { runsOwnCode } from "../../../harness/project/simulated-files.js";
import { InputError } from "../../../shared/errors.js";
import { shellWords } from "../../../shared/shell.js";
import { usefulWorkers } from "../../../simulator/engine/plan/prepare.js";
import type { Scenario } from "../../../simulator/scenario/scenario.js";
import { openScenario } from "../../gate/open-scenario.js";
import { errorLine, EXIT, exitCodeOf } from "../../terminal/exit.js";

/** @throws InputError unless the texts are one load of a built-in model */
export async function openLoad(texts: readonly string[]): Promise<Scenario> {
  if (texts.length > 1) throw new InputError("--engine takes only one --run");
  const args = shellWords(texts[0]!);
  if (runsOwnCode(process.cwd(), args))
    throw new InputError(
      "--run names your own code, but --engine times only built-in models; use hearsay bench --run",
    );
  // An engine times both backends, whichever the text names.
  const scenario = await openScenario([...args, "--backend", "wasm"]).catch((error: unknown) => {
    if (exitCodeOf(error) !== EXIT.input) throw error;
    throw new InputError(errorLine(error).replace("hearsay", "in --run"));
  });
  return { ...scenario, workers: usefulWorkers(scenario) };
}
