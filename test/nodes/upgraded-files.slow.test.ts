/** What a rolling upgrade does to the project's files on a node's disk. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { words } from "../cli/examples.js";
import { emptyFolder } from "../cli/hearsay.js";
import { hearsayHere } from "../cli/in-process.js";

const NODE = `import fs from "node:fs";
export default { nodes: 2, files: ["version", "starts"], start() {
  fs.appendFileSync("starts", "+");
  console.log(fs.readFileSync("version", "utf8"), fs.readFileSync("starts", "utf8"));
} };`;

it("replaces the files that differ between the versions, and keeps the node's changes to others", async () => {
  const folder = emptyFolder();
  for (const version of ["old", "new"]) {
    mkdirSync(join(folder, version));
    const files = { "package.json": "{}", "a.node.mjs": NODE, starts: "", version };
    for (const [name, text] of Object.entries(files))
      writeFileSync(join(folder, version, name), text);
  }
  const line = "run ./old/a.node.mjs --mix ./new/a.node.mjs@2s..4s --trials 1 --log --no-report";
  expect((await hearsayHere(words(line), folder)).stderr).toContain("node 0: new ++\n");
});
