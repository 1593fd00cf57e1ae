/** Tests how records store command lines, and how these are parsed again. */
import { fc, test } from "@fast-check/vitest";
import { expect, it } from "vitest";
import { argumentsOf, commandText, flagsOf } from "./command-text.js";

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
