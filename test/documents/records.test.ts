/** Reports and terminal texts of generated sweeps, validations and overlays. See outputs.ts. */
import { expect, it } from "vitest";
import { sweepContent } from "../../src/report/documents/sweep/document.js";
import { sweepRecordSchema } from "../../src/records/sweep/record.js";
import { validateContent } from "../../src/report/documents/validate/document.js";
import { validateRecordSchema } from "../../src/records/validate/record.js";
import { viewsContent, viewsSection } from "../../src/report/documents/views/document.js";
import { viewsRecordSchema } from "../../src/records/views/record.js";
import { upgradeSweep } from "../../src/records/upgrade/sweep.js";
import { overlaysTable } from "../../src/report/documents/views/tables.js";
import { htmlTable } from "../../src/report/table.js";
import type { ReportContent } from "../../src/report/content.js";
import { addContent, addFormats } from "./content.js";
import { randomSweep, randomValidations, randomViews } from "./random-records.js";
import { Outputs } from "./outputs.js";
import { terminalText } from "../terminal.js";

interface Kind {
  readonly pages: number;
  readonly make: (seed: number) => readonly [content: ReportContent, terminal: string];
}

const KINDS: Readonly<Record<string, Kind>> = {
  sweep: {
    pages: 200,
    make(seed) {
      const record = upgradeSweep(sweepRecordSchema.parse(randomSweep(seed)));
      const content = sweepContent([record]);
      return [content, terminalText(content)];
    },
  },
  validate: {
    pages: 80,
    make(seed) {
      const records = randomValidations(seed).map((each) => validateRecordSchema.parse(each));
      return [validateContent(records), terminalText(validateContent([records[0]!]))];
    },
  },
  views: {
    pages: 80,
    make(seed) {
      const records = randomViews(seed).map((each) => viewsRecordSchema.parse(each));
      const content = viewsContent(records);
      const sections = seed % 4 === 0 ? viewsSection(records) : content.sections;
      return [{ ...content, sections }, terminalText(viewsContent([records[0]!]))];
    },
  },
};

it.each(Object.keys(KINDS))("%s: no broken text, and the stored wordings", async (kind) => {
  const outputs = new Outputs();
  const { pages, make } = KINDS[kind]!;
  for (let seed = 0; seed < pages; seed++) {
    const [content, terminal] = make(seed);
    addContent(outputs, content);
    outputs.add("terminal", terminal);
    if (seed % 8 === 1) addFormats(outputs, content);
  }
  expect.soft(outputs.flaws()).toEqual([]);
  await expect(outputs.text()).toMatchFileSnapshot(`wordings/${kind}.txt`);
});

it("calls the spread of overlays a standard deviation, and no interval", () => {
  const overlay = randomViews(1)[0]!.overlays[0]!;
  const first = overlay.trials[0]!;
  const trials = [1, 2, 3].map((inDegreeSd) => ({
    ...first,
    points: [{ ...first.points[0]!, inDegreeSd }],
  }));
  const html = htmlTable(
    overlaysTable([{ label: "a", style: 0, overlay: { ...overlay, trials } }]),
  );
  expect(html).toContain(">2 ± 1<");
  expect(html).toContain("± standard deviation");
  expect(html).not.toContain("95 % interval");
});

it("has no chart of clustering when it is always 0, which a log scale cannot show", () => {
  const record = randomViews(1)[0]!;
  for (const point of record.overlays.flatMap(({ trials }) =>
    trials.flatMap(({ points }) => points),
  )) {
    point.clustering = 0;
  }
  const { sections } = viewsContent([record]);
  expect(JSON.stringify(sections).match(/views-[a-z]+/g)).toEqual(["views-sd", "views-paths"]);
});
