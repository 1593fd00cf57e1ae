/** Lists the modules that this process has loaded. V8 knows them all, whichever loader has supplied them. */
import { Session } from "node:inspector";
import { relativePath } from "../../../shared/paths.js";
import { fileOf } from "../../project/folder.js";

/** @returns paths from `root`, without those of packages */
export function loadedFiles(root: string): string[] {
  const files: string[] = [];
  const session = new Session();
  session.connect();
  session.on("Debugger.scriptParsed", ({ params }) => {
    const file = fileOf(params.url);
    if (file !== null) files.push(relativePath(root, file));
  });
  // It reports the earlier scripts at once.
  session.post("Debugger.enable");
  session.disconnect();
  return files.filter((file) => !file.includes("node_modules/"));
}
