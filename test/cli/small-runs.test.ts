/** Commands that run real trials of a few nodes: their records without times, and their words. */
import { existsSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import type { ViewsRecord } from "../../src/records/views/record.js";
import { hearsayHere } from "./in-process.js";

async function run(command: string) {
  const cwd = mkdtempSync(join(tmpdir(), "hearsay-small-"));
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }));
  const outcome = await hearsayHere(command.split(" "), cwd);
  const folder = join(cwd, "reports");
  return { ...outcome, files: existsSync(folder) ? readdirSync(folder).sort() : [] };
}

it("views runs consecutive seeds, and the backends in turns", async () => {
  const sizes = "--nodes 100 --rounds 2 --heal 1 --crash 0.25 --trials 2 --seed 4294967295";
  const { code, stdout, stderr, files } = await run(
    `views cyclon cyclon ${sizes} --json --no-report`,
  );
  const { overlays, pathSources, status } = JSON.parse(stdout) as ViewsRecord;
  expect([code, files.length, overlays.length, pathSources, status]).toEqual([
    0,
    1,
    1,
    20,
    "complete",
  ]);
  expect(stderr).toMatch(
    /^ {2}1\/1 cyclon: warm-up.*\n {2}ended after .*\nwrote reports.views-\w{8}\.json\n$/s,
  );
  const { trials, digestsEqual, bytesPerNode } = overlays[0]!;
  expect([digestsEqual, bytesPerNode > 0, ...trials.map(({ seed }) => seed)]).toEqual([
    true,
    true,
    2 ** 32 - 1,
    0,
  ]);
  for (const { arms: variants, inDegree, healing } of trials) {
    expect(variants.map(({ backend }) => backend)).toEqual(["wasm", "ts"]);
    for (const variant of variants)
      expect(variant.nsPerNodeRound).toBe((variant.elapsedMs * 1e6) / 200);
    expect(inDegree.reduce((sum, count) => sum + count)).toBe(100);
    expect(healing.map(({ round, largestShare }) => [round, largestShare])).toEqual([
      [0, 1],
      [1, 1],
    ]);
  }
});

it("views runs all overlays on one backend, and refuses what the service refuses", async () => {
  const all = await run("views --nodes 100 --rounds 0 --crash 0 --trials 1 --backend wasm");
  expect(all.stdout).toMatch(
    /\n7 overlays\.\nOnly one backend ran\.\n\nwrote .*\nwrote reports.views-all\.html\n$/,
  );
  const refused = await run("views cyclon --nodes 2 --crash 0.99 --quiet");
  expect([refused.code, refused.files]).toEqual([2, []]);
});

it("the microscope prints JSON lines, and refuses flags that it cannot use", async () => {
  const start = "run push --nodes 3 --microscope --no-report";
  const { code, stdout, stderr, files } = await run(`${start} --json`);
  expect([code, files]).toEqual([0, ["push-messages.jsonl"]]);
  expect(stderr).toMatch(/^wrote reports.push-messages\.jsonl\n$/);
  expect(JSON.parse(stdout.split("\n")[0]!)).toMatchObject({ command: `hearsay ${start} --json` });
  expect((await run(`${start} --strict`)).stderr).toBe(
    "hearsay: --microscope cannot be used with --strict\n",
  );
});

it.each([
  ["--cases 0", "--cases must be a whole number from 1 to 100,000"],
  ["--seed 2147483649", "--seed must be a whole number from 0 to 2,147,483,648"],
])("check refuses %s", async (flags, message) => {
  const { stderr } = await run(`check push ${flags}`);
  expect(stderr.replaceAll(",", "")).toContain(message.replaceAll(",", ""));
});

it.each(["bash", "zsh", "fish"])(
  "the completion of %s knows the values of a flag",
  async (shell) => {
    const lines = (await run(`completion ${shell}`)).stdout.split("\n");
    const about = lines.filter((line) =>
      /(views|report)\b.*(--backend|-l (backend|json|title)\b| -f$)|compadd|COMPREPLY/.test(line),
    );
    expect(about.join("\n")).toMatchSnapshot();
    expect(lines.find((line) => /run.*(--network"|-l network )/.test(line))).toMatch(
      /"complete (?!.*\bfile\b.*";)/,
    );
  },
);

it("list fills 80 columns, and has the limits of each kind of setting", async () => {
  const { stdout } = await run("list settings");
  const lines = stdout.split("\n");
  expect(Math.max(...lines.map(({ length }) => length))).toBe(80);
  expect(lines.slice(0, 16).join("\n")).toMatchSnapshot();
});
