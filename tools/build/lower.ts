/** Writes the types of each model beside its steps, and the portable text of all steps into lowered/. */
import { globSync, readFileSync, rmSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import type * as BuiltIn from "../../src/simulator/compile/built-in.js";
import type * as Types from "../../src/simulator/compile/vocabulary/types-text.js";
import { keyOf, listSources, write } from "./part.ts";
import { runStep } from "./stamp.ts";

export type Lowering = typeof BuiltIn & typeof Types;

/** @param toolsKey stands for the code of `tools`, and for the declarations */
export async function writeLowered(
  tools: Lowering,
  toolsKey: string,
  declared: BuiltIn.BuiltIn,
): Promise<void> {
  const { root } = declared;
  const models = tools.modelFiles(declared);
  for (const [path, words] of models) {
    const steps = relative(dirname(path), join(root, "assembly/internal")).replaceAll("\\", "/");
    write(path, tools.typesText(words, steps));
  }
  for (const file of globSync("src/protocols/{*/model.ts,shared/steps/*.model.ts}")) {
    const isOld =
      !models.has(join(root, file)) && readFileSync(file, "utf8").startsWith(tools.WRITTEN);
    if (isOld) rmSync(file);
  }
  const files = tools.stepFiles(root);
  const sources = [
    ...files.map((file) => `src/protocols/${file}`),
    ...listSources("assembly").filter((file) => file !== "assembly/protocols.ts"),
  ];
  await runStep("lowered", keyOf(sources, toolsKey), () => {
    const lower = tools.builtInLowering(root, models);
    for (const file of files) write(join(tools.LOWERED, file), lower(file));
    return { inputs: [], outputs: files.map((file) => `${tools.LOWERED}/${file}`).sort() };
  });
  for (const file of globSync("**/*.ts", { cwd: tools.LOWERED })) {
    if (!files.includes(file.replaceAll("\\", "/"))) rmSync(join(tools.LOWERED, file));
  }
}
