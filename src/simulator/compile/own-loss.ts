/**
 * Detects steps that apply message loss themselves, so that the engine does not apply it a second
 * time.
 */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";

const COMMENTS = /\/\*[\s\S]*?\*\/|\/\/.*/g;
const LOSS_NAMES = /\b(?:isMessageLost|isPushLost|isReplyLost|resendTicks|LOSS_BELOW)\b/;

/** true when a file in the protocol's folder uses one of the loss functions. */
export function appliesLoss(folder: string): boolean {
  return globSync("**/*.ts", { cwd: folder, exclude: ["**/node_modules"] })
    .filter((file) => !file.endsWith(".test.ts"))
    .some((file) =>
      LOSS_NAMES.test(readFileSync(join(folder, file), "utf8").replace(COMMENTS, "")),
    );
}
