/** Steps that use `send` may decide the loss of their messages themselves. The engine must not lose these again. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";

const COMMENTS = /\/\*[\s\S]*?\*\/|\/\/.*/g;
const LOSS_NAMES = /\b(?:isMessageLost|isPushLost|isReplyLost|resendTicks|LOSS_BELOW)\b/;

/** true when a file of the protocol's folder asks for the loss. */
export function appliesLoss(folder: string): boolean {
  return globSync("**/*.ts", { cwd: folder, exclude: ["**/node_modules"] })
    .filter((file) => !file.endsWith(".test.ts"))
    .some((file) =>
      LOSS_NAMES.test(readFileSync(join(folder, file), "utf8").replace(COMMENTS, "")),
    );
}
