/** A trial that is large enough for huge pages, with and without them. Each needs a process, which decides once. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { readText } from "../../src/records/machine.js";
import type { RunRecord } from "../../src/records/run/record.js";
import { hearsay, emptyFolder } from "./hearsay.js";

const RUN =
  "run replica-sync --nodes 200000 --max-rounds 4 --trials 1 --backend wasm --workers 1 --no-observe --no-report --quiet --json";

/** Writes at exit how many mappings of the process have asked for huge pages. */
const COUNT_ADVISED = `import { readFileSync, writeFileSync } from "node:fs";
  process.on("exit", () => writeFileSync("advised", String(readFileSync("/proc/self/smaps", "utf8").split(/^VmFlags:.* hg/m).length - 1)));`;

function runWith(variables: NodeJS.ProcessEnv, nodeOptions = "") {
  const cwd = emptyFolder();
  const NODE_OPTIONS = `--import data:text/javascript,${encodeURIComponent(COUNT_ADVISED)} ${nodeOptions}`;
  const env = { HEARSAY_HUGE_PAGES: "", ...variables, NODE_OPTIONS };
  const { code, stdout, stderr } = hearsay(RUN.split(" "), { cwd, env });
  expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
  const { environment, arms } = JSON.parse(stdout) as RunRecord;
  return {
    hasAsked: Number(readFileSync(`${cwd}/advised`, "utf8")) > 0,
    hugePages: environment.hugePages,
    class: environment.class,
    digest: arms[0]!.trials[0]!.digest,
  };
}

it("falls back silently with the same digest, and the record and its class say so", ({ skip }) => {
  const mode = readText("/sys/kernel/mm/transparent_hugepage/enabled") ?? "";
  skip(!mode.includes("[madvise]"), "it needs Linux with transparent_hugepage=madvise");
  const usual = runWith({});
  expect(usual).toMatchObject({ hasAsked: true, hugePages: true });
  const off = runWith({ HEARSAY_HUGE_PAGES: "0" });
  expect(off).toMatchObject({ hasAsked: false, hugePages: false, digest: usual.digest });
  expect(off.class).not.toBe(usual.class);
  expect(runWith({}, "--no-experimental-ffi")).toEqual(off);
});
