/**
 * Runs the examples of the simulator's commands, from help texts, README and docs, with few nodes
 * and rounds. Those of the README always run. The others are sampled.
 * help.test.ts parses the examples of all commands.
 */
import { copyFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { packageRoot } from "../../src/shared/artifacts.js";
import { sample } from "../sample.js";
import {
  commandsOf,
  examplesOf,
  helpOf,
  inlineCommandsOf,
  NAMES,
  PAGES,
  words,
} from "./examples.js";
import { emptyFolder } from "./hearsay.js";
import { hearsayHere } from "./in-process.js";

/** Enough for the node that the examples crash, 17. */
const NODES = 40;

/** Flags that make a command small. They follow those of the example, and replace them. */
const SMALL: Readonly<Record<string, readonly string[]>> = {
  run: ["--trials", "1", "--max-rounds", "3", "--backend", "wasm", "--no-observe"],
  tune: ["--trials", "2", "--max-rounds", "20", "--budget", "3s"],
  views: ["--rounds", "3", "--trials", "1"],
  list: [],
};

/** Examples with a file that the reader makes: a protocol or a program to compile, or a scenario. */
const NEEDS_READER =
  /\.\/my-|\.\/(?:tell|send)-once|foca_node|\.node\.ts|\.mjs|(?:sweep|beside)\.yaml/;

function scaledDown(line: string): string[] {
  const args = words(line.replace(/\s*\|.*/, ""));
  const at = args.indexOf("--nodes");
  const isSmall = at >= 0 && Number(args[at + 1]) <= NODES;
  const hasOwnSize = args[0] === "list" || isSmall || args.includes("overlay.csv");
  const rest = at < 0 || hasOwnSize ? args : args.toSpliced(at, 2);
  const small = args.includes("--microscope") ? ["--max-rounds", "3"] : SMALL[args[0]!]!;
  return [...rest, ...(hasOwnSize ? [] : ["--nodes", String(NODES)]), ...small];
}

const runnable = (lines: readonly string[]): string[] =>
  [...new Set(lines.map((line) => line.replace("package.json", "overlay.csv")))].filter(
    (line) => Object.hasOwn(SMALL, words(line)[0]!) && !NEEDS_READER.test(line),
  );

const inReadme = runnable(commandsOf("README.md"));
const inHelp = runnable(NAMES.flatMap((name) => examplesOf(helpOf(name)))).filter(
  (line) => !inReadme.includes(line),
);
const first = [...inReadme, ...inHelp];
const others = runnable(
  PAGES.flatMap((page) => [...commandsOf(page), ...inlineCommandsOf(page)]),
).filter((line) => !first.includes(line));

/** A folder with the files that examples name. */
function readerFolder(): string {
  const cwd = emptyFolder();
  const programs = { node: "node", old: "node", new: "node", watch: "watch" };
  for (const [name, source] of Object.entries(programs)) {
    copyFileSync(join(packageRoot, "test/programs", `${source}.wasm`), join(cwd, `${name}.wasm`));
  }
  const ring = Array.from({ length: NODES }, (_, node) => `${node},${(node + 1) % NODES},5`);
  writeFileSync(join(cwd, "overlay.csv"), ["from,to,latency", ...ring, ""].join("\n"));
  return cwd;
}

it("finds the examples", () => {
  expect([first.length > 15, others.length > 40]).toEqual([true, true]);
});

it.each([...inReadme, ...sample(inHelp, 5), ...sample(others, 3)])("hearsay %s", async (line) => {
  const { code, stdout, stderr } = await hearsayHere(scaledDown(line), readerFolder());
  // Such a short trial may miss a goal, or leave it undecided.
  expect(line.includes("--goal") ? [0, 1, 3] : [0], stderr).toContain(code);
  expect(stdout).not.toMatch(/\bNaN\b|\bundefined\b|\[object /);
  if (!line.includes("--quiet")) expect(stdout).not.toBe("");
});
