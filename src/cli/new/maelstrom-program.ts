/** Writes the file of `hearsay new node --from broadcast`: a Maelstrom program, which also runs under Maelstrom itself. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, isAbsolute, join } from "node:path";
import { packageRoot } from "../../shared/artifacts.js";
import { InputError } from "../../shared/errors.js";
import { shellWord } from "../../shared/shell.js";

/**
 * @returns what to type next
 * @throws InputError for a file that exists
 */
export function writeMaelstromProgram(name: string): string {
  const file = `${name.replace(/(\.node)?(\.[cm]?[jt]s)?$/, "")}.mjs`;
  if (existsSync(file)) throw new InputError(`${file} already exists: choose another NAME`);
  const text = readFileSync(join(packageRoot, "docs", "nodes", "broadcast.mjs"), "utf8");
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text, { flag: "wx", mode: 0o755 });
  const path = shellWord(isAbsolute(file) || file.startsWith(".") ? file : `./${file}`);
  const subject = `${path} --workload broadcast`;
  return `wrote ${file}

Benchmark it: hearsay run ${subject} --nodes 25 --rate 100 --latency 100
Hunt for bugs: hearsay hunt ${subject}
`;
}
