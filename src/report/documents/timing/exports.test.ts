/**
 * Tests the comment, CSV, JUnit and OpenMetrics of timing records: their content, their size
 * limits, and the escaping of names.
 */
import { describe, expect, it } from "vitest";
import { randomRecord } from "../../../../test/cli/measured.js";
import { HOSTILE_TEXTS } from "../../../../test/report/fixture.js";
import type { Accepted } from "../../../records/timing/accept.js";
import type { TimingRecord, TimingRow } from "../../../records/timing/record.js";
import { csvText } from "../../formats/csv.js";
import { renderJunit } from "../../formats/junit.js";
import { renderOpenMetrics } from "../../formats/openmetrics.js";
import { pairedContent } from "./document.js";
import { endingOf, type TimingOptions } from "../../../records/timing/ending.js";
import { COMMENT_CHARS_MAX, COMMENT_MARKER, renderTimingComment } from "./comment.js";

const junit = (records: readonly TimingRecord[], options?: TimingOptions): string =>
  renderJunit("hearsay measure", pairedContent(records, options).cases());
const csv = (records: readonly TimingRecord[]): string => csvText(pairedContent(records).csv());
const openMetrics = (records: readonly TimingRecord[]): string =>
  renderOpenMetrics(pairedContent(records).families());

const record = randomRecord([
  { id: "a/slow/ts", percent: 5 },
  { id: "a/same/ts", percent: 0 },
  { id: "a/fast/ts", percent: -6 },
]);
const withRow = (row: Partial<TimingRow>): TimingRecord => {
  const rows = [...record.rows, { ...record.rows[2]!, id: "a/new/ts", ...row }];
  return { header: { ...record.header, rows: rows.length }, rows };
};
const verdict = (more: Partial<TimingRow["verdict"]>): TimingRow["verdict"] => ({
  ...record.rows[2]!.verdict,
  note: null,
  ...more,
});
const failed = withRow({ status: "failed", note: "its process ended", digests: bare() });
const open = withRow({ verdict: verdict({ state: "inconclusive", note: "budget" }) });
const changed = withRow({
  kind: "exact",
  metric: "sent",
  unit: "messages",
  exact: { base: 41, head: 43 },
  verdict: verdict({ state: "behaviour-changed", delta: null, ci95: null }),
});

function bare() {
  return { base: null, head: null };
}

function accepting(outcome: Accepted["outcome"]): readonly Accepted[] {
  const entry = {
    benchmark: "a/slow/ts",
    commits: { from: "abc" },
    limit: 8,
    reason: "checks its input",
    owner: "ana",
    expires: "2999-12-31",
  };
  return [{ entry, outcome, row: record.rows[1]! }];
}

/** Lines of the table that is always visible. */
function shownRows(comment: string): string[] {
  return comment
    .split("<details>")[0]!
    .split("\n")
    .filter((line) => line.startsWith("| "))
    .slice(2);
}

it("calls skipped rows skipped, and fails --strict for them only after an accepted regression", () => {
  const untimed = verdict({ state: "inconclusive", note: "budget", delta: null, ci95: null });
  const skipping = (skipped: "failure" | "rival") =>
    withRow({ skipped, note: "REASON", rounds: [], verdict: untimed });
  const regressed = skipping("failure");
  const rows = skipping("rival").rows.filter(({ id }) => id !== "a/slow/ts");
  const passed = { header: { ...record.header, rows: rows.length }, rows };
  const comment = renderTimingComment([passed]);
  expect(comment).toMatch(/0 inconclusive.* 1 skipped/);
  expect(comment).not.toMatch(/undecided|budget/);
  expect(shownRows(comment)).toHaveLength(2);
  expect(pairedContent([passed]).notes.filter((note) => note.includes("REASON"))).toHaveLength(1);
  expect(junit([passed])).toContain("skipped: REASON");
  expect(endingOf(passed, { strict: true })).toBe("passed");
  expect(endingOf(regressed, { strict: true, accepted: accepting("accepted") })).toBe("undecided");
});

describe("the comment", () => {
  it("has marker, verdict, counts, rows by change over floor, environment, canaries and command", () => {
    const text = renderTimingComment([record]);
    expect(text.startsWith(`${COMMENT_MARKER}\n\n### ▲ Regression · Compare: b against a\n`)).toBe(
      true,
    );
    expect(text).toContain(
      "\n1 regressed · 1 improved · 1 equivalent · 0 inconclusive · 0 advisory\n",
    );
    const names = shownRows(text).map((line) => line.split(" | ")[0]);
    expect(names).toEqual(["| a/slow/ts", "| a/same/ts", "| a/fast/ts"]);
    expect(shownRows(text)[0]).toMatch(
      /^\| a\/slow\/ts \| [\d.]+ ns \| [\d.]+ ns \| \+[45]\.\d+.% \| \+\S+.% to \+\S+.% \| [\d.]+.% \| ▲ regressed \|$/,
    );
    expect(text).toContain("Node 26.0.0 (V8 14) · Linux x64");
    expect(text).toContain("\nNoise check: identical code was equally fast in 1 of 1 comparisons.");
    expect(text).toMatch(/To reproduce:\n\n```sh\nnpx hearsay compare a b\n```\n$/);
    expect(text).not.toContain("<details>");
    const canaries = [{ id: "canary/x", delta: 0.05, stable: false }];
    const moved = { ...record, header: { ...record.header, canaries } };
    expect(renderTimingComment([moved])).toContain(
      "differed in 1 of 1 comparisons (canary/x +5.13",
    );
    // The canary is off by a fifth, in rounds that scatter as widely. That is not a steady machine.
    const noisy = { ...record.header, canaries: [{ id: "canary/x", delta: -0.2, stable: true }] };
    const unsure = renderTimingComment([{ ...record, header: noisy }]);
    expect(unsure).not.toContain("held");
    expect(unsure).toContain(
      "Noise check: too much variance to show whether the machine was steady.",
    );
  });

  it("reports the result of a run by the rule of the exit codes", () => {
    expect(renderTimingComment([failed])).toContain("### ✗ Wrong results");
    expect(renderTimingComment([failed])).toContain("✗ failed: its process ended");
    expect(renderTimingComment([failed])).toContain("0 advisory · 1 failed\n");
    const header = { ...record.header, status: "partial" as const };
    expect(renderTimingComment([{ ...record, header }])).toContain("### △ Cut short");
    expect(renderTimingComment([])).toContain("### ✗ Wrong results, or nothing measured");
    const accepted = accepting("accepted");
    const excused = renderTimingComment([record], { accepted });
    expect(excused).toContain("### ✓ No regression found");
    expect(excused).toContain("▲ regressed, accepted |");
    expect(excused).toContain(
      "#### Accept file\n\n- a/slow/ts: accepted up to +8 %: checks its input (ana",
    );
    const strict = { strict: true, accepted } as const;
    const unsure = { header: open.header, rows: [...record.rows, open.rows.at(-1)!] };
    expect(renderTimingComment([unsure], strict)).toContain("### ? Undecided");
    const over = renderTimingComment([record], { accepted: accepting("over its limit") });
    expect(over).toContain("### ▲ Regression");
    expect(over).not.toContain("regressed, accepted");
  });

  it("reports changed behaviour separately from speed", () => {
    const text = renderTimingComment([changed]);
    expect(text).toContain(
      "#### Behaviour: 0 protocol metrics unchanged, 1 changed\n\n- a/new/ts: sent 41 → 43 messages\n",
    );
    expect(renderTimingComment([record])).not.toContain("Behaviour");
  });

  it("shows the 20 of 200 rows that moved most, and all of them folded", () => {
    const many = randomRecord(
      Array.from({ length: 200 }, (_, index) => ({ id: `b/${index}/ts`, percent: index % 2 })),
    );
    const fast = randomRecord([{ id: "far/ts", percent: -30 }]).rows[1]!;
    const rows = [...many.rows, fast];
    const text = renderTimingComment([{ header: { ...many.header, rows: rows.length }, rows }]);
    expect(text.length).toBeLessThan(COMMENT_CHARS_MAX);
    expect(shownRows(text)).toHaveLength(20);
    // The far one is an improvement: it is last, and is not crowded out.
    expect(shownRows(text).at(-1)).toContain("far/ts");
    const [, folded] = text.split("<details><summary>All 201 benchmarks</summary>\n\n");
    for (let index = 0; index < 200; index++) expect(folded).toContain(`| b/${index}/ts |`);
    expect(folded).not.toContain("omitted");
  });

  it("stays below its limit, and reports what it left out, with any names of 200 rows", () => {
    for (const character of ["&", "|", "@", "x", "\u0007", "😀", "\ud800"]) {
      const long = character.repeat(5000);
      const plotted = Array.from({ length: 200 }, (_, index) => ({
        id: `${index}${long}`,
        percent: index % 3,
      }));
      const made = randomRecord(plotted, { command: long, commits: { base: long, head: long } });
      const note = (row: TimingRow): TimingRow => ({
        ...row,
        unit: long,
        metric: long,
        exact: { base: 1, head: 2 },
        verdict: { ...row.verdict, state: "behaviour-changed", note: long },
      });
      const rows = made.rows.map((row, index) => (index % 2 === 0 ? note(row) : row));
      const entry = { ...accepting("accepted")[0]!.entry, benchmark: long, reason: long };
      const accepted = Array.from({ length: 50 }, () => ({
        entry,
        outcome: "over its limit" as const,
        row: null,
      }));
      const environment = { ...made.header.environment, cpu: long };
      const canaries = Array.from({ length: 9 }, () => ({ id: long, delta: 1, stable: false }));
      const header = { ...made.header, environment, canaries };
      const others = [1, 2, 3, 4].map((index) => ({
        header: { ...header, command: `${index}${"`".repeat(1400)}`, id: String(index) },
        rows: [],
      }));
      const text = renderTimingComment([{ header, rows }, ...others], { accepted });
      expect(text.length, character).toBeLessThan(COMMENT_CHARS_MAX);
      expect(text.match(/<details>/g)).toHaveLength(1);
      expect(text.match(/<\/details>/g)).toHaveLength(1);
      expect(text).toContain("- and 40 more\n");
      const [, folded] = text.split("<details>");
      const kept = folded!.split("</details>")[0]!.match(/^\| \d/gm)?.length ?? 0;
      const printed = Number(
        /\n\n(\d+) benchmarks omitted for length\. See the record/.exec(text)?.[1] ?? 0,
      );
      expect(printed, character).toBe(200 - kept);
      if (character === "&") expect(printed).toBeGreaterThan(0);
    }
  });
});

const TEXTS = [
  ...HOSTILE_TEXTS,
  "a | b ` c ``` d\n| e |\r\n</details></script><!-- hearsay: paired measuring -->",
  "\u001b]8;;http://x\u0007link\u001b[2J @everyone #1 [x](javascript:alert(1))",
  '=HYPERLINK("x") \\ " \\n',
];

describe.each(TEXTS)("a name like %j", (text) => {
  const made = randomRecord([{ id: text, percent: 5 }], {
    command: text,
    commits: { base: text, head: text },
    id: text,
    canaries: [{ id: text, delta: 1, stable: true }],
  });
  const rows = made.rows.map((row) => ({
    ...row,
    note: text,
    unit: text,
    metric: row.scope === "canary" ? "wall" : text,
    verdict: { ...row.verdict, note: text },
  }));
  const hostile = { header: made.header, rows };

  it("adds no line, no markup and no marker to a comment", () => {
    const comment = renderTimingComment([hostile]);
    expect(comment.split(COMMENT_MARKER).length).toBe(
      // In the fence of the command it is text; the first line alone is read as the marker.
      text.includes(COMMENT_MARKER) ? 3 : 2,
    );
    const fence = /^(`{3,})sh\n(.*)\n\1$/m.exec(comment)!;
    expect(fence[2]).not.toContain(fence[1]);
    const rest = comment.replace(fence[0], "").replace(COMMENT_MARKER, "");
    expect(rest).not.toMatch(/<(?!\/?(?:details|summary)>)/);
    expect(rest).not.toMatch(/(?<!\\)\]\(/);
    expect(comment).not.toMatch(/[\u0000-\u0009\u000b-\u001f\u007f-\u009f\u202a-\u202e]/);
    const lines = shownRows(comment);
    expect(lines).toHaveLength(1);
    expect(lines[0]!.replaceAll("\\|", "").split("|")).toHaveLength(9);
  });

  it("stays in its attribute, its label and its cell", () => {
    const cases = junit([hostile]);
    expect(cases).not.toMatch(/<(?!\/?(?:testsuites?|testcase|failure|error|skipped)\b|\?xml )/);
    expect(cases).not.toMatch(/[\u0000-\u0008\u000b-\u001f]/);
    expect(cases.match(/<testcase /g)).toHaveLength(2);
    const metrics = openMetrics([hostile]);
    expect(metrics.endsWith("\n# EOF\n")).toBe(true);
    for (const line of metrics.trimEnd().split("\n")) {
      expect(line).toMatch(
        /^(?:# (?:TYPE|UNIT|HELP) hearsay_measure_\w+ .*|# EOF|hearsay_measure_[a-z_]+\{(?:[a-z]+="(?:[^"\\\n]|\\[\\"n])*",?)+\} \S+)$/,
      );
    }
    const lines = csv([hostile]);
    expect(lines.replace(/"(?:[^"]|"")*"/g, "Q").split("\r\n")).toHaveLength(2 + rows.length);
    expect(lines).not.toMatch(/(?:^|,)"?=/m);
  });
});

describe("JUnit", () => {
  it("has a failure for a regression, an error for wrong results and crashes, and a skip for an open row", () => {
    const text = junit([open]);
    expect(text).toMatch(/<testsuites .*tests="5" failures="1" errors="0" skipped="1"/);
    expect(text).toMatch(/<failure message="\+[45]\.\d+.% time, 95 % interval .*, floor ±2.%">/);
    expect(text).toContain('<testsuite name="a/slow" tests="1"');
    expect(text).toMatch(/<skipped message="inconclusive: budget: can detect [\d.]+.%">/);
    expect(junit([failed])).toContain(
      '<error message="failed: its process ended">failed: its process ended</error>',
    );
    expect(junit([changed])).toContain(
      '<skipped message="behaviour changed: 41 → 43 messages">behaviour changed: 41 → 43 messages</skipped>',
    );
  });

  it("passes when a slowdown is accepted, and fails when only the whole run fails", () => {
    const accepted = accepting("accepted");
    const excused = junit([record], { accepted });
    expect(excused).toMatch(/failures="0" errors="0" skipped="1"/);
    expect(excused).toContain("accepted up to +8 %: checks its input (ana, until 2999-12-31)");
    const header = { ...record.header, status: "partial" as const };
    const cut = { header, rows: record.rows.filter(({ id }) => id !== "a/slow/ts") };
    expect(junit([cut])).toContain('<error message="interrupted');
    const missing = { ...record, rows: cut.rows };
    expect(junit([missing])).toContain('<error message="benchmarks are missing');
    const rows = [...record.rows, open.rows.at(-1)!];
    const strict = junit([{ header: open.header, rows }], { accepted, strict: true });
    expect(strict).toContain('<failure message="a benchmark was inconclusive');
    const gone = withRow({ status: "missing-head", note: "not there" });
    expect(junit([gone])).toContain(
      '<skipped message="missing-head: not there">missing-head: not there</skipped>',
    );
    const wanted = junit([gone], { requireAll: true });
    expect(wanted).toContain(
      '<failure message="missing-head: not there">missing-head: not there</failure>',
    );
  });
});

describe("CSV and OpenMetrics", () => {
  it("hold each row's figures, and nothing that was not measured", () => {
    const [head, slow, ...others] = csv([record]).trimEnd().split("\r\n");
    const columns = head!.split(",");
    const cells = slow!.split(",");
    expect(cells).toHaveLength(columns.length);
    const of = (column: string): string => cells[columns.indexOf(column)]!;
    expect([of("row"), of("state"), of("floor")]).toEqual(["a/slow/ts", "regressed", "0.02"]);
    expect(Number(of("change"))).toBeCloseTo(0.05, 2);
    expect(Number(of("head")) / Number(of("base"))).toBeCloseTo(1.05, 2);
    expect(others.at(-1)).toContain(",canary,");
    const metrics = openMetrics([record, changed]);
    expect(metrics).toContain('hearsay_measure_rows{record="a",state="regressed"} 1\n');
    expect(metrics).toMatch(
      /hearsay_measure_change_ratio\{record="a",row="a\/slow\/ts",metric="wall",scope="call"\} 0\.0[45]\d+\n/,
    );
    const sent = 'row="a/new/ts",metric="sent",scope="call"';
    expect(metrics).toContain(`hearsay_measure_exact{record="a",${sent},side="head"} 43\n`);
    expect(metrics).not.toContain(`hearsay_measure_operation_seconds{record="a",${sent}`);
    // A single run has no id in its series, so the next run continues them.
    expect(openMetrics([record])).toContain('hearsay_measure_rows{state="regressed"} 1');
    expect(openMetrics([])).toBe("# EOF\n");
  });
});
