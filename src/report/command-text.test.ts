/** Tests how records store command lines, and how these are parsed again. */
import { fc, test } from "@fast-check/vitest";
import { expect, it } from "vitest";
import { findCommand } from "./documents/history/find.js";
import {
  argumentsOf,
  commandText,
  commandWithOtherBuild,
  flagsOf,
  withBaseHash,
} from "./command-text.js";

test.prop([fc.array(fc.string().filter((text) => !text.includes("://")))])(
  "parses a command line back into its arguments",
  (args) => {
    expect(argumentsOf(commandText(args))).toEqual(args);
  },
);

it("leaves out a queue, and every value that may contain a password", () => {
  const build = "DATABASE_URL='postgres://u:a b@h/d' npm run build";
  expect(commandText(["run", "--queue", "x", "push", "--queue=y"])).toBe("hearsay run push");
  expect(commandText(["gate", "--build", build, "--build=PGPASSWORD=a make", "-o", "a@b"])).toBe(
    "hearsay gate --build '…' '--build=…' -o a@b",
  );
});

it("finds the named flags in either form", () => {
  const args = ["gate", "--suite", "a b.js", "--seed", "1", "--build=npm run b", "--suite", "c.js"];
  expect(flagsOf(args, ["--suite", "--build"])).toEqual([
    "--suite",
    "a b.js",
    "--build=npm run b",
    "--suite",
    "c.js",
  ]);
});

it.each([
  ["npm run build", true],
  ["yarn build && (cd packages/a && pnpm run build:wasm)", true],
  ["NPM_TOKEN=abc npm run build", false],
  ["npm run build -- --token abc", false],
  ["npm run build && curl -u me:abc files.example", false],
  ["npm run build\nlogin abc", false],
  ["--token=abc", false],
  ["./build.sh abc", false],
])("stores the build %j: %s", (build, isStored) => {
  const stored = isStored ? build : "…";
  const text = commandText(["gate", "--build", build, `--build=${build}`]);
  expect(argumentsOf(text)).toEqual(["gate", "--build", stored, `--build=${stored}`]);
});

it("advises a build from the project's scripts, without repeating a token", () => {
  const args = ["gate", "--build=TOKEN=abc make", "--count"];
  expect(argumentsOf(commandWithOtherBuild(args, "node gen.js && TOKEN=abc make"))).toEqual([
    "gate",
    "--count",
    "--build",
    "node gen.js && …",
  ]);
});

it("offers a search with a benchmark's whole name, and without the token of an older record", () => {
  const benchmark = "parse https://me@host";
  const gap = { from: "a", to: "b", commits: 2 };
  const command = findCommand(
    { gap, benchmark, key: "", isWorse: true },
    { argumentsOf: () => ["gate", "--build", "TOKEN=abc make"] },
  );
  expect(argumentsOf(command!)).toEqual([
    "bisect",
    benchmark,
    "--good",
    "a",
    "--bad",
    "b",
    "--build",
    "…",
  ]);
});

it.each([
  ["gate --base=HEAD^1 --count", true, "gate --base 0123456789ab...HEAD --count"],
  ["gate --edits --base main", false, "gate --base 0123456789ab --edits"],
  ["gate --count", true, "gate --base 0123456789ab...HEAD --edits --count"],
])("names the base of %j by its hash", (given, isAncestor, expected) => {
  expect(withBaseHash(given.split(" "), "0123456789abcdef", isAncestor).join(" ")).toBe(expected);
});
