/** Each answer in docs/simulate/suites.md is the first sentence of the page that its command writes. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import type { PageAbout } from "../../src/report/document.js";
import { partsOf, withPart } from "../../tools/docs/generated.ts";
import { words } from "../cli/examples.js";
import { emptyFolder } from "../cli/hearsay.js";
import { hearsayHere } from "../cli/in-process.js";
import { isFull } from "../sample.js";
import { expectGenerated, read } from "./generated.js";

const PAGE = "docs/simulate/suites.md";
const MISSED =
  "The command exits with 1, because some of its runs miss the [goal](trials-and-goals.md#goals).";
const ENTITIES = { quot: '"', "#39": "'", lt: "<", gt: ">", amp: "&" };

function answerIn(html: string): string {
  const data = /<meta name="hearsay" content="([^"]*)">/.exec(html)![1]!;
  const text = data.replace(/&(#?\w+);/g, (_, name: keyof typeof ENTITIES) => ENTITIES[name]);
  return (JSON.parse(text) as PageAbout).answer.replaceAll("\u00a0", " ");
}

const commands = partsOf(read(PAGE)).map(([command]) => command);

// The others take a minute or more.
it.each(isFull ? commands : ["run aggregation"])(
  "hearsay %s gives the answer of the guide",
  async (command) => {
    const folder = emptyFolder();
    // The second backend and the traced trial do not change the answer.
    const flags = ["--backend", "wasm", "--no-observe", "-o", folder];
    const { code, stderr } = await hearsayHere([...words(command), ...flags], folder);
    expect(code, stderr).toBeLessThan(2);
    const page = readdirSync(folder).find((file) => /(?<!^index)\.html$/.test(file))!;
    const answer = answerIn(readFileSync(join(folder, page), "utf8"));
    const text = `\n    npx hearsay ${command}\n\n> ${answer}${code === 1 ? `\n\n${MISSED}` : ""}`;
    expectGenerated(PAGE, (old) => withPart(old, command, text));
  },
);
