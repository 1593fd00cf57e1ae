/** Ends the process with one line if `npm ci` has not run. */
import { createRequire } from "node:module";

try {
  createRequire(import.meta.url).resolve("esbuild");
} catch {
  console.error("hearsay: its packages are not installed: run npm ci first");
  process.exit(2);
}
