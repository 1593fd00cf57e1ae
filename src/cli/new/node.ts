/** Writes the files of `hearsay new node`: a copy of an example in docs/nodes, and a test that hunts for its bugs. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, isAbsolute, join } from "node:path";
import { packageRoot } from "../../shared/artifacts.js";
import { checkChoice, shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { isNodeFile } from "../../shared/node-files.js";
import { shellWord } from "../../shared/shell.js";
import { writeMaelstromProgram } from "./maelstrom-program.js";

const EXAMPLES_FOLDER = join(packageRoot, "docs", "nodes");

/** The examples, each with the flags of a first run. */
const EXAMPLES = {
  starter: "--nodes 200 --loss 0.05 --crash 17@10s..20s",
  election: "--crash 0@2s..3s",
  swim: "--nodes 32 --crash 17@20s",
  gossipsub: "--nodes 32 --latency 50ms --trials 2",
  yjs: "--partition 0..2@5s..30s",
  ws: "--crash 0@5s..8s",
} as const;

/**
 * @param from one of EXAMPLES, or "broadcast", which is a standalone program for the Maelstrom test bench
 * @returns what to type next.
 * @throws InputError for a file that exists
 */
export function writeNode(name: string, from = "starter"): string {
  const examples = Object.keys(EXAMPLES) as (keyof typeof EXAMPLES)[];
  const example = checkChoice("--from", from, [...examples, "broadcast"]);
  // The last part of the path is empty, or only dots.
  if (/(^|[/\\])\.*$/.test(name))
    throw new InputError(`NAME must be a file name, such as "members", got ${shown(name)}`);
  if (example === "broadcast") return writeMaelstromProgram(name);
  // "members", "members.ts" and "members.node" all become "members.node.ts".
  const file = isNodeFile(name) ? name : `${name.replace(/(\.node)?(\.ts)?$/, "")}.node.ts`;
  // `isNodeFile` also accepts JavaScript names such as "members.node.js", but the examples are TypeScript.
  if (!file.endsWith("ts")) throw new InputError(`NAME must end in .node.ts, got ${shown(name)}`);
  if (existsSync(file)) throw new InputError(`${file} already exists: choose another NAME`);
  const text = readFileSync(join(EXAMPLES_FOLDER, `${example}.node.ts`), "utf8");
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text, { flag: "wx" });
  const test = `${file.replace(/\.[cm]?ts$/, "")}.test.ts`;
  const hadTest = existsSync(test);
  if (!hadTest) writeFileSync(test, testText(basename(file)), { flag: "wx" });
  const path = shellWord(isAbsolute(file) || file.startsWith(".") ? file : `./${file}`);
  const packages = [...(isInstalled("vitest") ? [] : ["vitest"]), ...packagesOf(text)];
  // --ignore-scripts, because install scripts build native add-ons, which a simulated node cannot call anyway.
  const install = `Install its packages: npm install --save-dev --ignore-scripts ${packages.join(" ")}`;
  return [
    `wrote ${file}`,
    hadTest ? `left ${test} as it is` : `wrote ${test}`,
    "",
    ...(packages.length === 0 ? [] : [install]),
    `Benchmark it: hearsay run ${path} ${EXAMPLES[example]}`,
    `Hunt for bugs: hearsay hunt ${path}`,
    `Test it in watch mode: npx vitest ${shellWord(test)}`,
    "",
  ].join("\n");
}

function testText(file: string): string {
  const path = JSON.stringify(`./${file}`);
  return `import { check } from "hearsay";
import { test } from "vitest";

// Never called: it tells "vitest related" and "vitest --changed" which files this test depends on.
export const sources = () => import(${path});

// Failures saved by "hearsay hunt --keep" run first, then the random cases.
test("satisfies its properties under faults", { timeout: 300_000 }, async ({ signal }) => {
  await check(new URL(${path}, import.meta.url), { cases: 20, signal });
});
`;
}

function isInstalled(name: string): boolean {
  try {
    import.meta.resolve(name);
    return true;
  } catch {
    return false;
  }
}

/** The packages that an example imports, at the versions that docs/nodes/package.json lists. */
function packagesOf(text: string): string[] {
  const { dependencies } = JSON.parse(
    readFileSync(join(EXAMPLES_FOLDER, "package.json"), "utf8"),
  ) as {
    dependencies: Record<string, string>;
  };
  return Object.entries(dependencies)
    .filter(([name]) => text.includes(`from "${name}"`))
    .map(([name, version]) => `${name}@${version}`);
}
