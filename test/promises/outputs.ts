/** Checks that what a command prints with --json still has every field that surface.txt lists, with the same type. */
import { expect } from "vitest";
import { hearsayHere } from "../cli/in-process.js";
import { listedLines } from "./listed.js";

export interface Output {
  /** The prefix of the command's lines in surface.txt: "history list". */
  readonly name: string;
  /** The command without --json. An argument with a space is in double quotes. */
  readonly command: string;
  /** JSON Lines: a header, then entries. */
  readonly isLines?: true;
  /**
   * The depth of the fields that are compared, if another command prints the same kind of record.
   */
  readonly depth?: number;
  /** Exit codes that depend on measured times. */
  readonly codes?: readonly number[];
}

/** The content of these fields depends on the machine. The schemas of records guard it. */
const OPAQUE = /\.(observed|environment|machine)$/;
/** Whether these fields have a value depends on measured times, or on the system. */
const VARYING = /\.evidence\.|\.blockCallsHead|\.rare\b/;

export async function expectPromisedOutput(output: Output, cwd: string): Promise<void> {
  const { name, command, isLines, depth = Infinity, codes = [0] } = output;
  const args = [...command.matchAll(/"([^"]*)"|\S+/g)].map(([word, quoted]) => quoted ?? word);
  const { code, stdout, stderr } = await hearsayHere([...args, "--json"], cwd);
  expect(codes, stderr).toContain(code);
  const prefix = `${name} --json`;
  const texts = isLines ? stdout.trimEnd().split("\n") : [stdout];
  const printed = texts.flatMap((text, index) => {
    const place = isLines ? ` ${index === 0 ? "header" : "entry"}` : "";
    return fieldLines(JSON.parse(text), prefix + place, depth);
  });
  const steady = printed.filter((line) => !VARYING.test(line));
  const listed = listedLines((line) => line.startsWith(prefix), steady);
  expect(listed.length, `surface.txt has no ${prefix}`).toBeGreaterThan(0);
  // A field that was null is listed without a type. Further fields pass, because some depend on the machine.
  const offered = new Set(printed.flatMap((line) => [line, line.replace(/: \w+$/, "")]));
  expect(
    listed.filter((line) => !offered.has(line)),
    "taken away",
  ).toEqual([]);
}

/** A line for each field. A field that is null has no type. */
function fieldLines(value: unknown, path: string, depth: number): string[] {
  if (value === null) return [path];
  if (Array.isArray(value)) {
    return [`${path}: array`, ...value.flatMap((each) => fieldLines(each, `${path}[]`, depth))];
  }
  const line = `${path}: ${typeof value}`;
  if (typeof value !== "object" || depth === 0 || OPAQUE.test(path)) return [line];
  const fields = Object.entries(value);
  // Every measure has the same statistics, so they are listed once.
  const parent = path.replace(/\.summary\.\w+$/, ".summary.*");
  return [
    line,
    ...fields.flatMap(([name, each]) => fieldLines(each, `${parent}.${name}`, depth - 1)),
  ];
}
