/**
 * A command line gives a result or is refused in one line. No figure of a result is negative or not a number.
 * A run takes a sample of 1,000 lines; HEARSAY_FULL=1 takes all, in some minutes.
 */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { protocols } from "../../src/protocols/registry.js";
import { modelMeasures } from "../../src/simulator/metrics/measures.js";
import { times } from "../random.js";
import { sample } from "../sample.js";
import { randomLine, type RandomLine } from "./random-lines.js";
import { emptyFolder } from "./hearsay.js";
import { hearsayHere } from "./in-process.js";

const LINES = times(1000, (index) => ({ index, ...randomLine(index) }));
const NO_VALUE = /.{0,60}(\bNaN\b|\bundefined\b|\bnull\b|Infinity).{0,60}/;

/** Changes and errors that have a sign. */
const SIGNED = new Set(
  protocols.flatMap((protocol) =>
    modelMeasures(protocol).flatMap(({ name, signed }) => (signed ? [name] : [])),
  ),
);

/** The paths of negative figures, and of shares of nodes above 1. An interval of a mean may reach beyond both. */
function impossible(value: unknown, path: string): string[] {
  if (typeof value === "number") {
    const isTooHigh = value > 1 && /\.metrics\.(coverage|residue)$/.test(path);
    const name = /\.(?:metrics|summary)\.(?!.*ci95)(\w+)/.exec(path)?.[1];
    const isTooLow = value < 0 && name !== undefined && !SIGNED.has(name);
    return isTooLow || isTooHigh ? [`${path} = ${value}`] : [];
  }
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([name, each]) => impossible(each, `${path}.${name}`));
}

async function expectSound({ line, scenario }: RandomLine): Promise<void> {
  const cwd = emptyFolder();
  if (scenario !== undefined) writeFileSync(join(cwd, "scenario.json"), JSON.stringify(scenario));
  const { code, stdout, stderr } = await hearsayHere(line.split(" "), cwd);
  const context = `hearsay ${line} ${JSON.stringify(scenario) ?? ""}`;
  expect([0, 2], `${context}: ${stderr.trimEnd().split("\n").at(-1)}`).toContain(code);
  expect(NO_VALUE.exec(stdout + (code === 0 ? stderr : ""))?.[0], context).toBeUndefined();
  if (code === 2) {
    expect(stderr, context).toMatch(/(^|\n)hearsay: .*\n$/);
    return;
  }
  for (const name of readdirSync(join(cwd, "reports"))) {
    const text = readFileSync(join(cwd, "reports", name), "utf8");
    if (name.endsWith(".json")) {
      expect(impossible(JSON.parse(text), ""), context).toEqual([]);
      // JSON writes NaN as null, which the schema refuses in most places.
      const again = await hearsayHere(["report", join("reports", name), "--md"], cwd);
      expect([again.code, again.stderr], context).toEqual([0, ""]);
      expect(
        /.{0,60}(\bNaN\b|\bundefined\b|Infinity).{0,60}/.exec(again.stdout)?.[0],
        context,
      ).toBeUndefined();
    }
  }
}

it.each(sample(LINES, 12))("#$index gives a valid result or a refusal", expectSound);
