/** Figures, LaTeX tables and tidy CSV, made by the command line from real runs. */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { RunRecord } from "../../src/records/run/record.js";
import type { SweepRecord } from "../../src/records/sweep/record.js";
import type { ChartModel } from "../../src/report/chart.js";
import { hearsayHere } from "./in-process.js";

const folder = mkdtempSync(join(tmpdir(), "hearsay-paper-"));
const hearsay = (line: string, ...more: string[]) =>
  hearsayHere([...line.split(" "), ...more], folder);
const stored = <T>(file: string): T => JSON.parse(readFileSync(join(folder, file), "utf8")) as T;
const cellsOf = (csv: string): string[][] =>
  csv
    .trimEnd()
    .split("\r\n")
    .map((line) => line.split(","));

const RECORDS = {
  "sweep.json": "push,pull --nodes 10,100,1000 --loss 0,0.2",
  "run.json": "push --nodes 100 --loss 0.2 --seed 1",
  "timed.json": "push-pull --nodes 100 --latency 20ms",
  "short.json": "push --nodes 10,1000 --max-rounds 11",
  "cut.json": "push --nodes 1000 --max-rounds 5",
};

beforeAll(async () => {
  for (const [file, line] of Object.entries(RECORDS)) {
    const flags = "--trials 3 --workers 1 --backend ts --json --quiet --no-report";
    writeFileSync(join(folder, file), (await hearsay(`run ${line} ${flags}`)).stdout);
  }
});
afterAll(() => rmSync(folder, { recursive: true }));

describe("a tidy CSV", () => {
  it("has the trials of a sweep, as the run of the same settings has them", async () => {
    const [head, ...rows] = cellsOf((await hearsay("report sweep.json --csv --tidy")).stdout);
    expect(rows).toHaveLength(2 * 3 * 2 * 3);
    const cell = (row: string[], name: string): string => row[head!.indexOf(name)]!;
    const own = rows.filter(
      (row) =>
        ["protocol", "nodes", "loss"].map((name) => cell(row, name)).join() === "push,100,0.2",
    );
    const { trials } = stored<RunRecord>("run.json").arms[0]!;
    expect(
      own.map((row) =>
        ["seed", "timeTo99 (rounds)", "bytesPerNode (bytes)"].map((name) =>
          Number(cell(row, name)),
        ),
      ),
    ).toEqual(
      trials.map(({ seed, metrics }) => [seed, metrics["timeTo99"], metrics["bytesPerNode"]]),
    );
  });

  it("gives rounds and milliseconds a column each", async () => {
    const { stdout } = await hearsay("report run.json timed.json --tidy --measure timeTo99");
    const [head, ...rows] = cellsOf(stdout).map((row) => row.slice(-2));
    expect(head).toEqual(["timeTo99 (rounds)", "timeTo99 (ms)"]);
    expect(rows.map((row) => row.indexOf(""))).toEqual([1, 1, 1, 0, 0, 0]);
  });

  it("refuses a sweep that has only summaries, but still makes a figure from it", async () => {
    const old = stored<SweepRecord>("sweep.json");
    for (const run of old.runs) delete run.trialValues;
    writeFileSync(join(folder, "old.json"), JSON.stringify(old));
    expect((await hearsay("report old.json --tidy")).stderr).toContain("has only summaries");
    expect((await hearsay("report old.json --svg")).stdout).toBe(
      (await hearsay("report sweep.json --svg")).stdout,
    );
  });
});

describe("a figure", () => {
  it("puts each mean at its place on the axes, with decades equally far apart", async () => {
    const { stdout: svg } = await hearsay("report sweep.json --svg --x nodes --by protocol");
    const texts = [...svg.matchAll(/<text x="(.*?)" y="(.*?)"(.*?)>(.*?)</g)];
    const tick = (anchor: string, text: string) =>
      texts.find((found) => found[3]!.includes(anchor) && found[4] === text)!;
    const [ten, hundred, thousand] = ["10", "100", "1000"].map((text) =>
      Number(tick("middle", text)[1]),
    );
    expect(thousand! - hundred!).toBeCloseTo(hundred! - ten!, 1);
    const [zero, five] = ["0", "5"].map((text) => Number(tick("end", text)[2]) - 2.8);
    const points = [...svg.matchAll(/translate\((\S+) (\S+)\) scale/g)];
    const values = points
      .filter(([, x]) => Number(x) === hundred)
      .map(([, , y]) => (5 * (zero! - Number(y))) / (zero! - five!));
    const runs = stored<SweepRecord>("sweep.json").runs.filter(({ nodes }) => nodes === 100);
    expect(values.map((value) => value.toFixed(1))).toEqual(
      runs.map(({ summary }) => summary["timeTo99"]!.mean!.toFixed(1)),
    );
    expect(texts.map((found) => found[4])).toEqual(
      expect.arrayContaining(["Time until 99 % know (rounds)", "pull, 20\u00a0% loss"]),
    );
    expect(svg).toContain('class="interval"');
  });

  it("names a result that it cannot show", async () => {
    const { stderr, code } = await hearsay("report short.json -o short.svg");
    expect([code, stderr]).toEqual([0, "1,000 nodes: not plotted (not within 11 rounds)\n"]);
  });

  it("marks a total that the limit cut off", async () => {
    const { stdout, stderr } = await hearsay("report short.json --svg --measure bytesPerNode");
    expect(stdout).toContain("Hollow: lower bound");
    expect(stderr).toBe("1,000 nodes: cut short at 11 rounds\n");
  });

  it("keeps a title as text", async () => {
    const { stdout } = await hearsay("report run.json --svg --title", "<script>&");
    expect(stdout).toContain(">&lt;script&gt;&amp;</text>");
  });
});

describe("a LaTeX table", () => {
  it("marks values that the limit cut off", async () => {
    const { stdout } = await hearsay("report cut.json --tex --measure bytesPerNode,residue");
    expect(stdout).toMatch(/ & at least [\d.]+ & [^&]+, cut short /);
  });

  it("has a column for each value of --x, and the unit above them", async () => {
    const { stdout } = await hearsay("report sweep.json --tex --x nodes");
    expect(stdout).toContain("\\multicolumn{3}{c}{Time until 99 \\% know (rounds)}");
    expect(stdout).toContain("scenario & loss & 10 nodes & 100 nodes & 1,000 nodes \\\\");
    const { mean } = stored<RunRecord>("run.json").arms[0]!.summary["timeTo99"]!;
    const row = stdout.split("\n").find((line) => line.startsWith("push & 20~\\%"))!;
    expect(parseFloat(row.split(" & ")[3]!)).toBeCloseTo(mean!, 1);
  });

  it.each([
    ["whole", [8, 12], / & 10\.0 .*pm.* 2\.0 /],
    ["cut at 0", [-2, 22], / & 10\.0 \(0\.0 to 22\.0\) /],
  ] as const)("writes an interval that is %s", async (_, ci95, cell) => {
    const record = stored<RunRecord>("run.json");
    Object.assign(record.arms[0]!.summary["timeTo99"]!, { mean: 10, ci95 });
    writeFileSync(join(folder, "interval.json"), JSON.stringify(record));
    expect((await hearsay("report interval.json --tex --measure timeTo99")).stdout).toMatch(cell);
  });

  it("escapes what LaTeX would read as a command", async () => {
    const { stdout } = await hearsay(
      "report run.json --tex --title",
      "\\input{a_b} 5% & $x^2$ #~ --y",
    );
    expect(stdout).toContain(
      "\\caption{\\textbackslash{}input\\{a\\_b\\} 5\\% \\& \\$x\\textasciicircum{}2\\$ \\#\\textasciitilde{} -{}-y}",
    );
  });
});

it.each([
  ["run.json -o out.pdf", "cannot write .pdf files"],
  ["run.json -o out.PNG", "cannot write .png files"],
  ["run.json timed.json -o out.svg", "timeTo99 in rounds (push) and ms (push-pull)"],
  ["sweep.json -o out.svg --x node", "did you mean nodes?"],
  ["sweep.json -o out.svg --x nodes --by nodes", "must differ"],
  ["sweep.json -o out.svg --measure timeTo99,residue", "a figure takes only one --measure"],
  ["sweep.json -o out.tex --measure allKnow", "--measure must be one of"],
  ["sweep.json -o out.html --by loss", "--by needs --svg or --tex"],
  ["sweep.json -o out.tex --tidy", "--tidy writes CSV"],
])("report %s is refused, and writes nothing", async (line, cause) => {
  const { code, stderr } = await hearsay(`report ${line}`);
  expect(stderr).toContain(cause);
  expect([code, existsSync(join(folder, /out\.\w+/.exec(line)![0]))]).toEqual([2, false]);
});

it("joins a run and a sweep in JUnit and in OpenMetrics", async () => {
  const countIn = async (files: string, format: string, pattern: RegExp) =>
    (await hearsay(`report ${files} --${format}`)).stdout.match(pattern)!.length;
  for (const [format, pattern] of [
    ["junit", /<testcase /g],
    ["openmetrics", /^hearsay_/gm],
  ] as const) {
    const alone =
      (await countIn("run.json", format, pattern)) + (await countIn("sweep.json", format, pattern));
    expect(await countIn("run.json sweep.json", format, pattern)).toBe(alone);
  }
});

it.each(["push,pull,push-pull", "push --set fanout=1..3"])(
  "the first chart of run %s marks the goal and the answer",
  async (what) => {
    const flags = "--nodes 200 --trials 3 --workers 1 --backend ts --json --quiet --no-report";
    const { stdout } = await hearsay(`run ${what} ${flags} --goal`, "timeTo99 <= 30");
    writeFileSync(join(folder, "goal.json"), stdout);
    await hearsay("report goal.json -o goal.html");
    const page = readFileSync(join(folder, "goal.html"), "utf8");
    const { goals, answers } = JSON.parse(
      /data-model="answer">(.*?)<\/script>/.exec(page)![1]!,
    ) as ChartModel;
    expect(goals).toMatchObject([{ at: 30, label: "goal: 30 rounds" }]);
    expect(answers).toHaveLength(1);
  },
);
