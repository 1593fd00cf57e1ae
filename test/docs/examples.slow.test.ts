/**
 * Runs the docs' examples of the library and of scenario files, as a user would paste them. A line
 * `console.log(x); // prints: 42` states its output. test/cli/examples.slow.test.ts runs the commands.
 */
import { execFileSync } from "node:child_process";
import { globSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { packageRoot } from "../../src/shared/artifacts.js";
import { builtinNames } from "../../src/simulator/scenario/find.js";
import { commandsOf, PAGES, words } from "../cli/examples.js";
import { emptyFolder, hearsay } from "../cli/hearsay.js";
import { hearsayHere } from "../cli/in-process.js";
import { onlyInFull, sample } from "../sample.js";
import { read } from "./generated.js";

function codeBlocks(page: string, language: string): string[] {
  const block = new RegExp(`^\`\`\`${language}\n(.*?)^\`\`\`$`, "gms");
  return [...read(page).matchAll(block)].map(([, code]) => code!);
}

function runExample(code: string): string[] {
  const flags = ["--input-type=module-typescript", "--disable-warning=ExperimentalWarning"];
  const output = execFileSync(process.execPath, [...flags, "--eval", code], {
    cwd: packageRoot,
    encoding: "utf8",
  });
  return output.split("\n").slice(0, -1);
}

describe("examples of the library", () => {
  const pages = [
    "README.md",
    ...globSync("docs/library/!(README).md", { cwd: packageRoot }).sort(),
  ];

  it("are found", () => expect(pages.length).toBeGreaterThan(4));

  it.each(pages)("print what %s states", (page) => {
    const examples = codeBlocks(page, "ts");
    expect(examples.length).toBeGreaterThan(0);
    for (const code of examples) {
      const stated = [...code.matchAll(/\/\/ prints: (.*)$/gm)].map(([, text]) => text!.trim());
      expect(stated.length, `${page}: an example states no output`).toBeGreaterThan(0);
      expect(runExample(code)).toEqual(stated);
    }
  });
});

it("the README's speed-ups by engine are those of the measured table", () => {
  const figuresOf = (page: string, firstCell: string): number[] => {
    const row = read(page)
      .split("\n")
      .findLast((line) => line.startsWith(`| ${firstCell}`))!;
    return row.replaceAll("*", "").split("|").slice(2, -1).map(parseFloat);
  };
  const measured = figuresOf("docs/wasm.md", "the whole round, ");
  expect(measured).toHaveLength(4);
  expect(figuresOf("README.md", "speed-up")).toEqual(measured.slice(1));
});

it("the first hunt of the manual repeats with the lines that it shows", async () => {
  const shown = codeBlocks("docs/optional/hunt.md", "text").find((text) =>
    text.includes("repeat: "),
  )!;
  const folder = emptyFolder();
  await hearsayHere(
    words(commandsOf("docs/optional/hunt.md").find((line) => line.startsWith("new node"))!),
    folder,
  );
  const repeat = words(/repeat: hearsay (.*)/.exec(shown)![1]!);
  const { code, stdout } = hearsay([...repeat, "--no-report"], { cwd: folder });
  expect(code).toBe(4);
  expect(stdout.split("\n")).toEqual(expect.arrayContaining(shown.split("\n")));
});

it("the README, --help and package.json begin with the same sentences", async () => {
  const { description } = JSON.parse(read("package.json")) as { description: string };
  const { stdout } = await hearsayHere(["--help"], emptyFolder());
  for (const text of [read("README.md"), stdout])
    expect(text.replaceAll("**", "").replace(/\s+/g, " ")).toContain(description);
});

describe("scenario files", () => {
  // A protocol that begins with a dot is a file of the reader.
  const files = PAGES.flatMap((page) =>
    codeBlocks(page, "yaml")
      .filter((text) => /\bprotocol: \w/.test(text) && !text.includes("protocol: ."))
      .map((text) => [page, text] as const),
  );

  it("are found", () => expect(files.length).toBeGreaterThan(4));

  it.each(sample(files, 2))("of %s run", async (_, text) => {
    const folder = emptyFolder();
    writeFileSync(join(folder, "example.yaml"), text);
    const small = "--nodes 200 --trials 1 --max-rounds 5 --backend wasm --no-observe --no-report";
    const { code, stderr } = await hearsayHere(
      ["run", "example.yaml", ...small.split(" ")],
      folder,
    );
    expect(code, stderr).toBe(0);
  });
});

it("prints the lines that the page of advise shows", async (context) => {
  // It simulates hundreds of trials.
  onlyInFull(context);
  const page = "docs/optional/advise.md";
  const folder = emptyFolder();
  const example = codeBlocks(page, "sh")[0]!;
  const [writing, command] = example.trim().split("npx hearsay ");
  execFileSync("sh", ["-c", writing!], { cwd: folder });
  const { stdout } = await hearsayHere(words(command!), folder);
  // The first block lists commands, and the second has the output.
  const shown = codeBlocks(page, "text")[1]!;
  expect(stdout.split("\n")).toEqual(expect.arrayContaining(shown.split("\n")));
});

it("the pages of suites and systems name every built-in suite", () => {
  const text = read("docs/simulate/suites.md") + read("docs/simulate/systems.md");
  const isNamed = (name: string): boolean =>
    text.includes(`\`${name}\``) || text.includes(`run ${name}\n`);
  expect(builtinNames().filter((name) => !isNamed(name))).toEqual([]);
  expect(builtinNames()).toEqual(expect.arrayContaining(text.match(/(?<=^\*\*`)[\w-]+/gm)!));
});
