import { expect, it } from "vitest";
import { marked, partOf, partsOf, withPart } from "./generated.ts";

const page = `# Page\n\n${marked("a | b", "old\n\nrows")}\n\ntext\n\n${marked("c", "other")}\n`;

it("replaces one part, and takes its text as it is", () => {
  const written = withPart(page, "a | b", "$& new");
  expect(partsOf(written)).toEqual([
    ["a | b", "$& new"],
    ["c", "other"],
  ]);
  expect(withPart(written, "a | b", partOf(page, "a | b"))).toBe(page);
});

it("refuses a part that the page lacks", () => {
  expect(() => withPart(page, "d", "")).toThrow("the page has no <!-- generated: d -->");
});
