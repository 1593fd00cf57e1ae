/**
 * How far each model can be trusted. The facts are in trust.json beside the model, in `follows` or `source` of its
 * declaration, and in `models` of the files in bench/oracle. The table in the docs and the lines on the pages of runs are written from them:
 *   npx vitest run test/models/trust.test.ts -u
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { z } from "zod";
import { readPublished, type PublishedCase } from "../../bench/published/source.js";
import { findProtocol, protocols } from "../../src/protocols/registry.js";
import { renderReport } from "../../src/report/documents/run/page.js";
import { packageRoot } from "../../src/shared/artifacts.js";
import { withPart } from "../../tools/docs/generated.ts";
import { capitalised } from "../../src/shared/capital.js";
import { expectGenerated } from "../docs/generated.js";
import { makeRecord } from "../report/fixture.js";

const trustSchema = z.strictObject({
  /** The source of the model's rules. */
  basis: z.enum(["source code", "publication", "own design"]),
  leavesOut: z.string().min(1),
  /** The running system and its size, as docs/simulate/validation.md has them. */
  comparedWith: z.string().min(1).optional(),
  /** What was fitted or chosen with a figure in view, in sentences. Fits to a published figure are in its case. */
  fitted: z.array(z.string()).optional(),
});

/** The levels, most trusted first. */
const LEVELS = {
  system: "compared with the running system",
  figures: "compared with published figures or formulas",
  "source code": "checked only against the system's source code",
  publication: "based only on a published description",
  "own design": "not compared with any system",
} as const;

const sources = readdirSync(join(packageRoot, "bench", "oracle"))
  .filter((name) => name.endsWith(".json"))
  .map((name) => name.slice(0, -".json".length))
  .sort()
  .map((id) => ({ id, ...readPublished(id) }));

/** A figure counts as proof when it is judged, and nothing was fitted to it. */
function isProof({ acceptance, tolerance, fitted = {} }: PublishedCase): boolean {
  const judged = Object.keys(tolerance ?? {});
  return acceptance !== "reference-only" && judged.some((name) => !(name in fitted));
}

/** @throws for a model without its file */
function trustOf(id: string) {
  const file = join(packageRoot, "src", "protocols", id, "trust.json");
  const facts = trustSchema.parse(JSON.parse(readFileSync(file, "utf8")));
  const figures = sources.filter(({ models }) => models?.includes(id)).map((each) => each.id);
  const compared = figures.length > 0 ? "figures" : facts.basis;
  const level = facts.comparedWith === undefined ? compared : "system";
  const detail = facts.comparedWith === undefined ? "" : ` (${facts.comparedWith})`;
  const { source, follows: release = source } = findProtocol(id)!;
  const follows = facts.basis === "own design" ? undefined : release;
  return { ...facts, id, follows, figures, level, trust: `${LEVELS[level]}${detail}` };
}

const ids = protocols.map(({ id }) => id).sort();

it.each(ids)("%s names its source, and its README names the same release", (id) => {
  const { source, follows = "" } = findProtocol(id)!;
  expect(source).not.toBe("");
  expect(trustOf(id).basis === "own design" && follows !== "").toBe(false);
  const readme = readFileSync(join(packageRoot, "src", "protocols", id, "README.md"), "utf8");
  expect(readme.replace(/\s+/g, " ")).toContain(follows);
});

it("counts only sources that judge a figure to which nothing was fitted, for models that exist", () => {
  for (const { id, models = [], cases } of sources) {
    expect(ids, id).toEqual(expect.arrayContaining([...models]));
    expect(cases.some(isProof) || models.length === 0, id).toBe(true);
    for (const { fitted = {}, expected } of cases)
      expect(Object.keys(expected), id).toEqual(expect.arrayContaining(Object.keys(fitted)));
  }
});

function fitsAndMisses(): string {
  const cases = sources.flatMap(({ id, cases: all }) =>
    all.map((each, index) => ({ ...each, place: `${id}, case ${index + 1}` })),
  );
  const figures = cases.flatMap(({ place, fitted = {}, expected }) =>
    Object.entries(fitted).map(
      ([name, what]) => `| ${place} | \`${name}\` = ${String(expected[name])} | ${what} |`,
    ),
  );
  const others = ids
    .map(trustOf)
    .flatMap(({ id, fitted = [] }) => fitted.map((sentence) => `- \`${id}\`: ${sentence}`));
  const causes = cases.flatMap(({ place, cause }) =>
    cause === undefined ? [] : `| ${place} | ${cause} |`,
  );
  return `## Figures to which something was fitted

A match with such a figure is not independent evidence. \`validate\` only shows it, and the tables above do not count it. A miss still counts.

| source | figure | what was fitted |
|---|---|---|
${figures.join("\n")}

The following choices were also made with the target figure known, so these comparisons are weaker than an independent test.

${others.join("\n")}

## Figures that are off

| source | what is known |
|---|---|
${causes.join("\n")}
`;
}

it("docs/simulate/validation.md names each model under its level of trust", () => {
  const all = ids.map(trustOf);
  const linkTo = (id: string): string => `[${id}](../../src/protocols/${id}/README.md)`;
  const at = (wanted: keyof typeof LEVELS) => all.filter(({ level }) => level === wanted);
  const systems = at("system").map(({ id, trust, figures }) => {
    const system = trust.slice(`${LEVELS.system} (`.length, -1);
    return `| ${linkTo(id)} | ${system} | ${figures.join(", ") || "none"} |`;
  });
  const published = at("figures").map(
    ({ id, figures }) => `| ${linkTo(id)} | ${figures.join(", ")} |`,
  );
  const others = (["source code", "publication", "own design"] as const).map(
    (level) =>
      `- **${capitalised(LEVELS[level])}:** ${at(level)
        .map(({ id }) => linkTo(id))
        .join(", ")}`,
  );
  const page = `# Validation

A comparison covers only its own figures. Each model's README names the release or paper that it follows, and what it leaves out.

## Compared with the running system

The real program is often older than the release that the model follows, and larger clusters were not measured. [The figures](#real-against-model) are below.

| model | system | \`validate\` sources |
|---|---|---|
${systems.join("\n")}

## Compared with published figures or formulas

\`npx hearsay validate SOURCE\` prints each figure next to ours, including those that disagree. Some [sources](../../bench/oracle/README.md) are
formulas that were derived from the rules.

| model | \`validate\` sources |
|---|---|
${published.join("\n")}

## Without reference figures

${others.join("\n")}

${fitsAndMisses()}`;
  expectGenerated("docs/simulate/validation.md", (old) =>
    withPart(old, "npm run docs", page.trimEnd()),
  );
});

it("the pages of runs have a line for each model", () => {
  const entries = ids.map(trustOf).map(({ id, trust, follows, leavesOut }) => {
    const release = follows === undefined ? "" : ` It follows ${follows}.`;
    const line = `The model ${id} was ${trust}.${release} It leaves out ${leavesOut}.`;
    return `  ${JSON.stringify([id, line])},`;
  });
  const text = `/** Written by npm run docs from src/protocols/NAME/trust.json: do not edit. */
export const TRUST_LINES: ReadonlyMap<string, string> = new Map([
${entries.join("\n")}
]);
`;
  expectGenerated("src/report/documents/run/trust-lines.ts", () => text);
});

it("the page of a run shows its model's line once, and none for a user's protocol", () => {
  const record = makeRecord({ name: "push", mode: "push", nodes: 4, trials: 3 });
  const linesOn = (...records: (typeof record)[]) =>
    renderReport(records, { generatedAt: record.createdAt }).match(/The model \S+ was [^.]*/g);
  expect(linesOn(record, { ...record, id: "other" })).toEqual([
    "The model push was compared with published figures or formulas",
  ]);
  const own = { ...record, scenario: { ...record.scenario, steps: "0".repeat(32) } };
  expect(linesOn(own)).toBeNull();
});
