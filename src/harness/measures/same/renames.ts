/** Recognises an edit that only renames local variables. Step counts do not see such names, so they find no edited function. */
import { typeScriptParser } from "../../../shared/text/typescript.js";
import { shapeOf } from "./shape.js";

export function onlyRenamesLocals(before: string, after: string): boolean {
  const shape = shapeOfScript(before);
  return shape !== null && shape === shapeOfScript(after);
}

/** Null if the text is no script. */
function shapeOfScript(text: string): string | null {
  try {
    const tree = typeScriptParser().parse(text, { ecmaVersion: "latest", sourceType: "module" });
    return JSON.stringify(shapeOf(tree));
  } catch {
    return null;
  }
}
