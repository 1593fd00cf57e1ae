/**
 * Published figures reproduced: every case of a source, as `hearsay validate` runs them. A hard case must
 * pass; a soft one must not be grossly off. HEARSAY_FULL=1 runs what takes minutes.
 */
import { describe, expect, it } from "vitest";
import { measureCase, publishedSources } from "../../bench/published/suite.js";
import { caseLabel, judge, readPublished, type Effort } from "../../bench/published/source.js";
import { isFull, sample } from "../sample.js";

/**
 * One test per case; a case that is for reference only has none, unless its source shows them.
 * @param count size of the sample. The nightly run has every case
 * @param isWanted chooses cases by their parameters
 */
export function reproduces(
  id: string,
  usual: Effort = "normal",
  count = 3,
  isWanted: (parameters: Readonly<Record<string, unknown>>) => boolean = () => true,
): void {
  const effort = isFull ? "full" : usual;
  const source = publishedSources.find((each) => each.id === id)!;
  const file = readPublished(id);
  const cases = [...file.cases.entries()].filter(
    ([, { acceptance, parameters }]) =>
      (acceptance !== "reference-only" || source.showsReferences === true) && isWanted(parameters),
  );
  describe(id, () => {
    sample(cases, count).forEach(([index, published]) => {
      const { acceptance } = published;
      it(`${index}: ${caseLabel(file.cases, published)}`, async ({ skip }) => {
        const outcome = await measureCase(source, published, effort);
        const { verdict, measures, note } = judge(id, file, index, outcome, 0);
        expect(note ?? "").not.toContain("does not know");
        if (verdict === "skipped") skip(note ?? "");
        if (verdict === "off") console.log(`${id} ${index}: beyond its tolerance`, measures);
        expect(verdict, note ?? JSON.stringify(measures)).not.toBe("fail");
        for (const { name, measured } of measures) expect(measured, name).not.toBeNaN();
        // "open": the figure matches, but only `validate --full` has enough trials to prove it.
        if (acceptance === "hard") expect(["pass", "open"]).toContain(verdict);
      });
    });
  });
}
