import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, it } from "vitest";
import { isHarness } from "./scripts.js";

it("takes a generated module for hearsay's own, also under the name that require() gives it", () => {
  const generated = "hearsay:tinybench#file:///app/node_modules/tinybench/index.js";
  const urls = [generated, pathToFileURL(generated).href, resolve("hearsay.js")];
  expect(urls.map(isHarness)).toEqual([true, true, false]);
});
