/** A folder of a user, with some of the packages of this repository. */
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { packageRoot } from "../../src/shared/artifacts.js";
import { emptyFolder } from "../cli/hearsay.js";

export type Files = Readonly<Record<string, string | Uint8Array>>;

/** @param packages their names; "vitest@4" and "tinybench@2" are installed without their versions */
export function projectWith(packages: readonly string[], files: Files): string {
  const cwd = emptyFolder();
  mkdirSync(join(cwd, "node_modules"));
  for (const name of packages) {
    const from = /@\d$/.test(name) ? join(packageRoot, "tools", "vitest-4") : packageRoot;
    const path = join("node_modules", name.replace(/@\d$/, ""));
    symlinkSync(join(from, path), join(cwd, path), "junction");
  }
  for (const [name, content] of Object.entries({ "package.json": '{"type":"module"}', ...files })) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true });
    writeFileSync(join(cwd, name), content);
  }
  return cwd;
}
