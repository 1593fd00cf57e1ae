/** Tables as people save them: each spelling gives the same network or trace, or one line that names the cell. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, describe, expect, it } from "vitest";
import { readChurnTrace } from "../churn-trace.js";
import { readEdgeList } from "../edge-list.js";

const folder = mkdtempSync(join(tmpdir(), "hearsay-tables-"));
const file = join(folder, "f");
afterAll(() => rmSync(folder, { recursive: true }));

/** In these texts " / " ends a line. */
function write(content: string | Buffer): void {
  writeFileSync(file, typeof content === "string" ? content.replaceAll(" / ", "\n") : content);
}

/** "a-b=5" is an edge with a latency of 5 ms. */
async function edges(content: string | Buffer, latency = false): Promise<string> {
  write(content);
  const { csr, ids } = await readEdgeList(file, { latency });
  const texts = [...ids].flatMap((id, node) =>
    [...csr.targets.subarray(csr.offsets[node], csr.offsets[node + 1])].flatMap((peer, at) => {
      const ms = latency ? `=${csr.latencyMs![csr.offsets[node]! + at]!}` : "";
      return peer < node ? [] : [`${id}-${ids[peer]!}${ms}`];
    }),
  );
  return texts.join(" ");
}

describe("a matrix", () => {
  it.each(["n/a", "NA", "", "NaN", "#N/A", "-", "Inf", "-1"])(
    "has no edge where a cell is %j",
    async (gap) => {
      const text = `city,berlin,paris,madrid,oslo / berlin,0,12,30,16 / paris,12,0,14,${gap} / madrid,30,14,0,40 / oslo,16,${gap},40,0`;
      expect(await edges(text, true)).toBe(
        "berlin-madrid=30 berlin-oslo=16 berlin-paris=12 madrid-oslo=40 madrid-paris=14",
      );
    },
  );

  it.each([
    ["R's write.csv", '"","a","b","c" / "a",NA,1.5,NA / "b",1.5,NA,2 / "c",NA,2,NA'],
    ["R's write.table", '"a" "b" "c" / "a" 0 1.5 0 / "b" 1.5 0 2 / "c" 0 2 0'],
    ["numbered rows", '"","a","b","c" / "1",0,1.5,0 / "2",1.5,0,2 / "3",0,2,0'],
    ["tabs, and empty cells at the ends", "\ta\tb\tc / a\t\t1.5\t / b\t1.5\t\t2 / c\t\t2\t"],
    ["tabs and quotes", '""\t"a"\t"b"\t"c" / "a"\t\t1.5\t / "b"\t1.5\t\t2 / "c"\t\t2\t'],
    ["rows in another order", "x,a,b,c / c,0,2,0 / a,0,1.5,0 / B,1.5,0,2"],
    ["names in the last column", "c,b,a,x / 0,1.5,0,a / 2,0,1.5,b / 0,2,0,c"],
    ["a lower triangle", "x;a;b;c / a;0 / b;1,5;0 / c;0;2;0"],
    [
      "units, remarks and titles",
      "Ping,May / ,a,b,c,note / a,,1.5 ms,,ok / b,1500 us,,2 ms,ok / c,,2,, / Source: us",
    ],
    [
      "Markdown",
      "| | a | b | c | / |---|--:|---|---| / | a | 0 | 1.5 | 0 | / | b | 1.5 | 0 | 2 | / | c | 0 | 2 | 0 |",
    ],
    ["a margin", ";;a;b;c / ;a;0;1,5;0 / ;b;1,5;0;2 / ;c;0;2;0"],
  ])("is read with %s", async (_, text) => {
    expect(await edges(text, true)).toBe("a-b=1.5 b-c=2");
  });

  it.each([
    ["EU,NA,AS / 0,80,NA / 80,0,150 / NA,150,0", "AS-NA EU-NA"],
    [",a,b,c / a,FALSE,TRUE,FALSE / b,TRUE,FALSE,TRUE / c,FALSE,TRUE,FALSE", "a-b b-c"],
    ["[[0,1,null],[1,0,2],[null,2,0]]", "0-1 1-2"],
    ["from,to,weight / 0,1,5 / 1,0,7 / 1,2,0", "0-1 1-2"],
  ])("is distinguished from an edge list: %s", async (text, expected) => {
    expect(await edges(text)).toBe(expected);
  });

  it("does not mistake the row and column numbers of pandas for values", async () => {
    expect(await edges(",0,1,2 / 0,0,5,0 / 1,5,0,7 / 2,0,7,0", true)).toBe("0-1=5 1-2=7");
  });

  it.each([
    [
      ",a,b,c / a,0,1,0 / b,1,0,ca. 2 / c,0,2,0",
      'f:3: column 4 ("c") must be a number, got "ca. 2"; for no edge write',
    ],
    [",a,b,c / a,,x, / b,x,,x / c,,x,", 'f:2: column 3 ("b") must be a number, got "x"'],
    ["0 1 0 1 / 1 0 O 1 / 0 1 0 1 / 1 1 1 0", 'f:2: column 3 must be a number, got "O"'],
    [
      ',a,b,c / a,0,"1,250",0 / b,1,0,2 / c,0,2,0',
      'f:2: column 3 ("b"): latency "1,250" is ambiguous',
    ],
    [
      ",a,b,c / a,0,1,0 / b,1,0 / c,0,2,0",
      "f:3: expected a square matrix of 3 nodes, got a row of length 2",
    ],
    [",a,b,c / a,0,1,0 / b,1,0,2", 'node "c" has no row'],
    [",a,b,c / b,1,0,2 / a,0,1,0 / d,0,2,0", 'f:4: column 1: "d" is not the name of a column'],
  ])("is refused with the place of the fault: %s", async (text, message) => {
    await expect(edges(text, true)).rejects.toThrow(message);
  });
});

describe("an edge list", () => {
  const composed = "z\u00fcrich";
  const decomposed = "zu\u0308rich";

  it.each([
    `from,to / a,${composed} / ${decomposed},b`,
    `[["a","z\\u00fcrich"],["zu\\u0308rich","b"]]`,
    `,a,b,${composed} / a,0,0,1 / b,0,0,1 / ${decomposed},1,1,0`,
  ])("has one node for two spellings of a name: %s", async (text) => {
    expect(await edges(text)).toBe(`a-${composed} b-${composed}`);
  });

  it.each([
    ["two files, joined", "\ufefffrom,to / 1,2 / \ufefffrom,to / 2,3"],
    ["all kinds of line ends", "from,to\r1,2\r\r\n2,3\n"],
    ["R's missing value", "from,to / 1,2 / 2,NA / 3,2"],
    ["details above the header", "Exported,2026-01-05 / edge,edge / from,to / 1,2 / 2,3"],
    ["a long licence", `${"# text / ".repeat(300)}1 2 / 2 3`],
    ["an empty cell between tabs", 'from\tnote\tto / "1"\t\t"2" / "2"\tx\t"3"'],
    ["many short lines", "1 2 / 2 3 / ".repeat(100_000)],
  ])("is read with %s", async (_, text) => {
    expect(await edges(text)).toBe("1-2 2-3");
  });

  it("keeps NA, the code of Namibia, as a name", async () => {
    expect(await edges("from,to / NA,ZA / ZA,BW")).toBe("BW-ZA NA-ZA");
  });

  it("does not take a point for the decimal mark beside a decimal comma", async () => {
    await expect(edges("from;to;ms / 1;2;0,5 / 2;3;1.200", true)).rejects.toThrow(
      'f:3: latency "1.200" is ambiguous',
    );
  });
});

describe("a churn trace", () => {
  const trace = (content: string | Buffer): number[][] => {
    write(content);
    const { offsets, timesMs } = readChurnTrace(file);
    return [[...offsets], [...timesMs].map((ms) => ms / 1000)];
  };
  const PLAIN = "node,up_s,down_s\n1,0,1800\n1,3600,-1\n2,0,7200\n";

  it.each<string | Buffer>([
    PLAIN,
    '"node","up_s","down_s" / 1,0,1800 / 1,3600,-1 / 2,0,7200',
    '"node" "up_s" "down_s" / "1" 1 0 1800 / "2" 1 3600 NA / "3" 2 0 7200',
    "Sessions / # of May / Down (min); Host; Site; Up (h) / 30; a; x; 0,0 / ; a; x; 1 / 120; b; y; 0",
    "start_ms\tend_ms\tpeer_id / 0\t1.8e6\t9 / 3600000\t\t9 / 0\t7 200 000\t10",
    "# node up_s down_s / 1 0 1800 / 1 3600 -1 / 2 0 7200",
    "node,up,down / 1,0 s,30 min / 1,1 h, / 2,0 s,2 h",
    "node,up_s,down_s / 1,1767225600,1767227400 / 1,1767229200,-1 / 2,1767225600,1767232800",
    "ip,joined_at,left_at / 10.0.0.1,2026-01-01,2026-01-01 00:30 / 10.0.0.1,2026-01-01T02:00+01:00, / 10.0.0.2,2026-01-01,2026-01-01T02:00:00Z",
    "node,up,down / 1,2026/01/05,2026/01/05 00:30 / 1,2026/01/05 01:00, / 2,2026/01/05,2026/01/05 02:00",
    gzipSync(Buffer.from(`\ufeff${PLAIN.replaceAll("\n", "\r\n")}`, "utf16le")),
  ])("is the same in spelling %#", (content) => {
    expect(trace(content)).toEqual([
      [0, 4, 6],
      [0, 1800, 3600, 7201, 0, 7200],
    ]);
  });

  it.each([
    ["node,up,down / 1,0,5", 'f:2: column 2 ("up") has no unit; add _s'],
    ['node,up_s,down_s / 1,0,"1,800"', 'f:2: column 3 ("down_s"): "1,800" is ambiguous'],
    ["node,up_s,down_s / 1,,5", 'f:2: column 2 ("up_s") must be a non-negative time, got ""'],
    [
      "node,up_s,down_s / 1,0,5 / 1,6,7,5 / 1,8,9",
      "f:3: expected 3 columns as in the header, got 4",
    ],
    [
      "node,up,down / 1,05.01.2026 10:00,",
      'f:2: column 2 ("up") must have the year first, as in 2026-01-31 10:00',
    ],
    [
      "node,up_s,down_s / 1,0,5 / Total,0,5",
      'f:3: column 1 ("node") is "Total", which looks like a totals row',
    ],
    ["node,up_s,up_ms,down_s / 1,0,0,5", 'f:1: columns 2 and 3 are both read as "up"'],
    ["1,0,5 / 2,0,7", "f:1: the header must be node,up_s,down_s"],
  ])("is refused with the place of the fault: %s", (text, message) => {
    expect(() => trace(text)).toThrow(message);
  });
});

it("refuses a packed file that expands without end, before it reads a line", async () => {
  const part = gzipSync(Buffer.alloc(2 ** 22, "\n"));
  write(Buffer.concat([gzipSync("no edge\nat all, here\n"), ...Array<Buffer>(100).fill(part)]));
  await expect(readEdgeList(file)).rejects.toThrow("expands to more than 250 times its size");
  expect(() => readChurnTrace(file)).toThrow("expands to more than 250 times its size");
});
