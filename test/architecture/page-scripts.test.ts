/** What the scripts of the pages must not contain. test/report opens the pages, but needs a browser. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { artifact } from "../../src/shared/artifacts.js";
import { PAGE_ENTRIES } from "../../tools/build/bundles.ts";

// One import of a value from a file with a schema is enough to bundle it.
it.each(Object.keys(PAGE_ENTRIES))(
  "%s has no zod, whose eval violates the page's policy",
  (name) => {
    expect(readFileSync(artifact("report", `${name}.js`), "utf8").includes("_zod")).toBe(false);
  },
);
