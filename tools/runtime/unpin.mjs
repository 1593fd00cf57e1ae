/**
 * `prepare` runs this with npm's own Node when the pinned Node cannot start. The pinned one comes first in the PATH of
 * every script, so its link has to go.
 */
import { spawnSync } from "node:child_process";
import { rmSync } from "node:fs";
import { fileURLToPath } from "node:url";

const link = fileURLToPath(new URL("../../node_modules/.bin/node", import.meta.url));
const { error, stderr, signal, status } = spawnSync(link, ["-e", "0"], { encoding: "utf8" });
const cause =
  error?.message ?? (stderr.trim().split("\n")[0] || `it ended with ${signal ?? status}`);
const problem = `hearsay: the pinned Node cannot start (${cause.replaceAll(`${link}: `, "")})`;

if (process.features.typescript) {
  rmSync(link, { force: true });
  console.error(`${problem}; using your Node ${process.versions.node} instead`);
} else {
  console.error(`${problem}, and yours is ${process.versions.node}; install Node 22.18 or newer`);
  process.exitCode = 1;
}
