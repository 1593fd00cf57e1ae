/**
 * Files that can be read in several ways: the resulting edges, the notes about each guess, and complete error messages.
 * The cases lie on both sides of each rule.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, sep } from "node:path";
import { crc32, gzipSync } from "node:zlib";
import { afterAll, expect, it } from "vitest";
import { lineOf, outcomeOf, outcomesOf } from "../../../../test/outcomes.js";
import { readEdgeList } from "../edge-list.js";

const folder = mkdtempSync(join(tmpdir(), "hearsay-guesses-"));
afterAll(() => {
  rmSync(folder, { recursive: true });
});

/** "a-b=5" is an edge with a latency of 5 ms. */
async function read(content: string | Buffer, latency = false): Promise<string> {
  writeFileSync(join(folder, "f"), content);
  const outcome = await outcomeOf(async () => {
    const { csr, ids, notes, lines } = await readEdgeList(join(folder, "f"), { latency });
    const edges = [...ids].flatMap((id, node) =>
      [...csr.targets.subarray(csr.offsets[node], csr.offsets[node + 1])].flatMap((peer, at) => {
        const ms = csr.latencyMs?.[csr.offsets[node]! + at]?.toPrecision(5);
        return peer < node ? [] : [`${id}-${ids[peer]}${ms === undefined ? "" : `=${Number(ms)}`}`];
      }),
    );
    const listed = edges.length > 12 ? lineOf(edges) : edges.join(" ");
    return [`${listed} of ${lines}`, ...notes.map((note) => note.split(";")[0]!.slice(3))].join(
      "; ",
    );
  });
  return outcome.replaceAll(folder + sep, "");
}

/** In these texts " / " ends a line. */
const readAll = (texts: readonly string[], latency = false): Promise<string> =>
  outcomesOf(texts, (text) => read(text.replace(/ \/ /g, "\n"), latency));

it("counts, titles and headers above edges", async () => {
  const texts = [
    "3 2 / 1 2 / 2 3",
    "3 2 / 1 2 / 2 4",
    "3 3 / 1 2 / 2 3",
    "3 2 / a b / b c",
    "1 1 / 0 1",
    "2 1 / 0 1",
    "9 9 2 / 1 2 / 2 3",
    "9 9 3 / 1 2 / 2 3",
    "4 5 2 / 1 2 7 / 2 3 7",
    "3 3 2 2 / 1 2 7 7 / 2 3 7 7",
    "4 / 1 2 / 2 3",
    "# c / Peers / of May / 1 2 / 2 3",
    "sep=; / 1;2",
    "user friend / a b / b c",
    "user friend / a b",
    "user friend / a b / b friend",
    "host1 host2 / a b / b c",
    "host1 host2 / host3 b / b c",
    "h1 g2 / a b / b c",
    "left right / 1 2",
    "left right / 1 x / x 2",
    "from to / a b",
    "from to / from b",
    "from to / a to",
    "u v / c d",
    "u v w / c d e",
    "n1 n2 w / c d e",
    "w n_b n_a / c d e",
    "from,to",
    "# only",
    "# to w from / 1 2 3",
    "# w to from x / 1 2 3",
    "# w to from / # x / 1 2 3",
    "from to / 9 1 2",
    "id,left,right / 9,1,2",
    "km,left,right / 0.5,1,2 / 3,2,3",
    "id,date,left / 9,1,2",
    "x,y,z,w / 1,2,3,4",
    "1082040961 1082040962 5",
    "2024-01-05 1 2 / 2024-01-06 2 3",
    "1082040961 1 2 / 7 2 3",
    "1 2 {} / 2 3 {}",
    "a|b / 1,2 / 2,3 / 3,4",
    "1 2 0,5 / 2 3 1,5",
  ];
  expect(await readAll(texts)).toMatchSnapshot();
});

it("cells and ids", async () => {
  const texts = [
    "4294967294 0 / 90 9",
    "4294967295 0 / 90 9",
    "0 4294967295 / 90 9",
    "9 10 / x 9",
    "9 10 / 9 x / 9 y",
    "1 2 / 3 4: / 5 6/",
    "1 2 / \t 3 |4 \r / 5;6",
    "1 2 / 3,,4",
    "1 2 / 3",
    "1 2 / 3 4 5",
    "1 2 3 / 3 4",
    "1,2 / 3,4,",
    "1,2 / , / 3,NaN / -,4",
    "1,nan",
    "1.0 2. / 1e+02 1.5E+1 / 1.5e+3 7",
    "1 2 / 1.5E+2 3",
    '"a, b",c / "d ""e""", f',
    'a,b / "c,d',
    '"a" "b c" / 5"" d',
    "(1, 2) / [2, 3]",
    "1 1",
    "1 1 / 2 2",
    "1 1 / 2 3",
    "1 1 / 2 3 / 4 4",
    "3 5 / 70 1000 / 5 70 / 999 3",
    "p edge 3 2 / a 1 2 7 / x 5 6 / e 2 3",
    "*Vertices 3 / 1 3 / *Arcs / 1 2 / *Vector / 2 3",
    "*Vertices 3 / *Matrix / 0 1",
    "one / two",
  ];
  expect(await readAll(texts)).toMatchSnapshot();
});

it("latencies of tables", async () => {
  const named = ["ns", "nanoseconds", "us", "µs", "μs", "usec", "microseconds", "ms", "msec"]
    .concat("millis", "milliseconds", "s", "sec", "secs", "second", "seconds")
    .map((unit) => `from,to,delay_${unit} / 1,2,25`);
  const texts = [
    ...named,
    ...[
      "latencyus",
      "delays",
      "rttSec",
      "ms",
      "time_ms",
      "delay_us_in_s",
      "weight",
      "rtt_count",
    ].map((name) => `from,to,${name} / 1,2,25`),
    ...["rtt_avg,delay_max", "delay_max,delay_avg", "delay_max,rtt_avg", "rtt_max,rtt_mean"].map(
      (names) => `from,to,${names} / 1,2,10,30`,
    ),
    "1 2 0 / 2 3 60000",
    "1 2 60001",
    "a b 0 / b c 60000",
    "a b -1",
    "1 2 5 6",
    "1 2",
    "3 3 2 / 1 2 5 / 2 3 7",
    "from,to,rtt / 1,2,3 s / 2,3,4 km",
    "from,to,rtt / 1,2,3 s",
    "from,to,delay / 1,2,3us",
    "1;2;1,250",
    "1\t2\t1,250",
    "1\t2\t0,5",
    "delay,left / 1,2",
    "p edge 2 1 / e 1 2",
    "a: b c",
  ];
  expect(await readAll(texts, true)).toMatchSnapshot();
});

it("empty rows of a spreadsheet do not hide its separator", async () => {
  expect(await read("from;to;delay_ms\n1;2;0,5\n2;3;1,5\n;;\n", true)).toBe("1-2=0.5 2-3=1.5 of 2");
  expect(await read("from,to\nLe Mans,Paris\nParis,Lyon\n,\n")).toBe(
    "Le Mans-Paris Lyon-Paris of 2",
  );
  expect(await read(";p;q;r\np;;0,5;\nq;;;2\nr;;;0\n")).toMatch(/^p-q q-r of 2;/);
});

const square = (size: number, cell: (row: number, column: number) => number): string =>
  Array.from({ length: size }, (_, row) =>
    Array.from({ length: size }, (__, column) => cell(row, column)).join(" "),
  ).join("\n");

it("matrices and lists of neighbours", async () => {
  const texts = [
    "0 1 0 / 0 0 1 / 0 0 0",
    "1 1 0 / 1 0 2 / 0 2 0",
    "1 2 0 / 3 4 5 / 0 6 0",
    "0 1 / 1 0",
    "0 1 0 / 0 0 1",
    "0 0 0 / 0 0 0 / 0 0 0",
    "a 0 1 0 / b 0 0 1 / c 0 0 0",
    "0 1 0 / 0 x 1 / 2 0 0",
    "# p q r / 0 1 0 / 0 0 1 / 0 0 0",
    "# p q / 0 1 0 / 0 0 1 / 0 0 0",
    "p q r / 0 1 - / nan 0 1 / 0 0 0",
    "Title;;;; / ;p;q;r; / p;0;0,5;; / ;;;; / q;0;0;2; / r;0;0;0;",
    "% c / 4 2 / 2 3 / 1 / % c / 1 /  / ",
    "3 2 / 2 3 / 1 / 4",
    "3 2 / 2 3 / 2 / 1",
    "3 2 1 / 2 3 / 1 / 1",
    "2 1 / 2 / 1",
    "3 1 / 2 3 / 1 / 1",
    "a b c / b c / c",
    "a b c / b c",
    "a b c / b c / c / b a",
    "a b / b",
    "a : b c / # c / d:",
    "a: b / c d",
    "# p,,r / 0,1,0 / 0,0,1 / 0,0,0",
  ];
  expect(await readAll(texts)).toMatchSnapshot();
  const timed = [
    "0 1.5 0 / 0 0 0.5 / 0 0 0",
    "0;1,250;0 / 0;0;2 / 0;0;0",
    "0 1 0 / 0 0 7e4 / 0 0 0",
  ];
  expect(await readAll(timed, true)).toMatchSnapshot();
  const wide = (size: number) => read(square(size, (row, column) => 20 * row + column + 1));
  expect(await outcomesOf([16, 17], wide)).toMatchSnapshot();
});

it("documents", async () => {
  const texts = [
    "digraph g { a -> b }",
    "graph [ node [ id 1 ] ]",
    "graph [ edge [ source 1 ] ]",
    "graph [ edge ]",
    'graph [ directed 1 node [ id 1 ] node [ id 2 ] node [ id 3 ] edge [ source 1 target "2" ] ]',
    "graph [ edge [ source 1 target 2 ] ] ] x",
    "graph [ edge [ source 1 target 2 ] ] ]",
    "graph [ [ 1 ]",
    "<g><edge></g>",
    '<graph edgedefault="directed"><node id="c"/><node id="a"/><node id="b"/><y:edge source="a" target="b"/></graph>',
    '{"directed":true,"nodes":["a","b","c"],"links":[{"source":{"id":"a"},"target":{"name":"b"}}]}',
    "[1]",
    '{"graph":{"nodes":{"a":{},"b":{},"c":{}},"edges":[{"from":"a","to":"b"}]},"data":{"edges":[]}}',
    '[{"data":{"id":1}},{"data":{"id":3,"source":1,"target":2}}]',
    '{"a":["b","c"],"b":[]}',
    '{"a":["b","c","d"],"b":[]}',
    '{"a":["b"],"b":1}',
    '[{"id":1,"peers":[2],"links":[3]},{"id":4,"peers":5}]',
    '[{"id":1,"peers":[null]}]',
    "[1,2] /  / [2,3]",
    '{"nodes":[]}',
  ];
  expect(await readAll(texts)).toMatchSnapshot();
  const timed = [
    '[["a","b",5],["b","c",{"latency":7}]]',
    '{"a":{"b":5},"b":{"c":{"latency":7}}}',
    '[{"u":1,"v":2,"w":3}]',
    '[{"u":1,"v":2,"delay_s":3},{"u":2,"v":3}]',
    "graph [ edge [ source 1 target 2 delay_us 500 ] ]",
    '<g><key id="k" attr.name="rtt"/><edge source="a" target="b"><data key="k"> 8 </data>9</edge><data key="k">1</data></g>',
    '<g><attribute id="0" title="delay_ms"/><attvalue/><edge source="a" target="b"><attvalue for="0" value="8"/></edge></g>',
  ];
  expect(await readAll(timed, true)).toMatchSnapshot();
});

it("lists of GML may be 32 deep, and JSON must be complete", async () => {
  const nested = (depth: number): string =>
    `graph [ edge [ source 1 target 2 ] ${"a [ ".repeat(depth - 1)} b 1 ${"] ".repeat(depth)}`;
  expect(await read(nested(32))).toBe("1-2 of 1");
  expect(await read(nested(33))).toMatch(/^refused: f is not valid GML near character \d+$/);
  for (const text of ["[[1,2]", "[1,2]\n[2,"]) {
    expect(await read(text)).toMatch(/^refused: f is not valid JSON: \w.*$/);
  }
});

/** An archive of files that are stored without compression. */
function zipOf(...names: string[]): Buffer {
  const text = Buffer.from("1 2\n");
  const words = (...values: number[]): Buffer => Buffer.from(Uint32Array.from(values).buffer);
  let files = Buffer.alloc(0);
  let list = Buffer.alloc(0);
  for (const name of names) {
    const sizes = words(0, crc32(text), text.length, text.length, name.length);
    const entry = [words(0x02014b50, 0, 0), sizes, Buffer.alloc(10), words(files.length)];
    list = Buffer.concat([list, ...entry, Buffer.from(name)]);
    files = Buffer.concat([
      files,
      words(0x04034b50),
      Buffer.alloc(6),
      sizes,
      Buffer.from(name),
      text,
    ]);
  }
  const end = words(0x06054b50, 0, names.length * 0x10001, list.length, files.length);
  return Buffer.concat([files, list, end, Buffer.alloc(2)]);
}

it("archives and encodings", async () => {
  const wide = (text: string): Buffer => Buffer.from(text, "utf16le");
  const latin = (text: string): Buffer => Buffer.from(text, "latin1");
  const files = {
    "zip of one file": zipOf("a/", "a/edges", "__MACOSX/edges", "a/.hidden"),
    "zip of a folder": zipOf("a/"),
    "zip of three": zipOf("a", "b", "c"),
    "zip of four": zipOf("a", "b", "c", "d"),
    workbook: zipOf("[Content_Types].xml", "b"),
    tar: Buffer.concat([Buffer.alloc(257, "a"), latin("ustar 00")]),
    bzip2: latin("BZh91AY&SYabc"),
    xz: latin("\xfd7zXZ\0"),
    zeros: latin("12\0 3"),
    "empty gzip": gzipSync(""),
    "UTF-16 without a mark": wide("é b\rb c"),
    "big UTF-16 without a mark": wide("é b\nb c").swap16(),
    "half of a mark": latin("\xff1 2"),
    "other half of a mark": latin("\xfe1 2"),
    "second half of a mark": latin("a\xfe 2\n"),
    "return first": latin("\r1 2\r2 3"),
    "two encodings": Buffer.concat([Buffer.from("é b\né c\na b\n"), latin("é d\n")]),
    "two encodings, UTF-8 last": Buffer.concat([latin("é b\né c\n"), Buffer.from("é d\n")]),
    "longest line": `1 2\n${"2 3".padEnd(65_536)}\n${"3 4".padEnd(65_536)}`,
    "too long a line": `1 2\n${"2 3".padEnd(65_537)}\n`,
    "too long a last line": `1 2\n${"2 3".padEnd(65_537)}`,
  };
  const names = Object.keys(files) as (keyof typeof files)[];
  expect(await outcomesOf(names, (name) => read(files[name]))).toMatchSnapshot();
});

it("files above a megabyte are judged by their first lines", async () => {
  const filler = `# ${"x".repeat(9998)}\n`.repeat(110);
  const rows = square(17, (row, column) => Number(column === row + 1));
  const many = Array.from({ length: 2100 }, (_, at) => `${at} ${at + 1} ${at % 7}\n`).join("");
  const files = {
    matrix: `${rows}\n${filler}`,
    "matrix with a line too many": `${rows}\n${filler}${rows}`,
    "matrix with a short line": `${rows.replace(/\n.*$/, "")}\n${filler}0 1`,
    "matrix without its last line": `${rows.replace(/\n.*$/, "")}\n${filler}`,
    "sixteen columns": `${square(16, (row, column) => row + column)}\n${filler}`,
    list: `a b c\nb c\n${filler}c d a\nd`,
    "UTF-16": Buffer.from(`\ufeffa b\n${filler}b é`, "utf16le"),
    "Windows-1252 after the head": Buffer.from(`a b\n${filler}b é`, "latin1"),
    "a head that ends within a character": `a b\n${`#${"é".repeat(4999)}\n`.repeat(110)}b é`,
  };
  const names = Object.keys(files) as (keyof typeof files)[];
  expect(await outcomesOf(names, (name) => read(files[name]))).toMatchSnapshot();
  expect(await read(`from to delay_ms\n${many}`, true)).toMatchSnapshot();
  // One row is enough to recognise a matrix.
  expect(await read(rows.replace("\n", `\n${filler}`))).toBe(await read(files.matrix));
});

it.each([
  "from;to;latency_ms / 0;1;1,5 / 1;2;2 / 2;0;3,5",
  "0;1;1,5 / 1;2;2 / 2;0;3,5",
  "from to / 0 1 / 1 2 7 / 2 0",
  "0 1 40 / 1 2 / 2 0 50",
  "a b c / b c / c",
  "3 3 / 2 3 / 1 3 / 1 2",
])("%s is read in one way at any size", async (text) => {
  const small = `${text.replaceAll(" / ", "\n")}\n`;
  const large = small + `% ${"x".repeat(9998)}\n`.repeat(110);
  for (const latency of [false, true]) {
    expect(await read(large, latency)).toBe(await read(small, latency));
  }
});

it("refuses lines that are valid both as edges and as lists of neighbours", async () => {
  const ring = Array.from(
    { length: 9 },
    (_, at) => `${at} ${(at + 1) % 9}${at % 3 ? "" : " 5"}\n`,
  ).join("");
  expect(await read(ring)).toContain("could be an edge list or an adjacency list");
  expect(await read(ring.replaceAll(/(?<=\d \d) 5/g, ""))).toMatch(
    /^0-1 0-8 1-2 2-3 3-4 4-5 5-6 6-7 7-8 of 9/,
  );
  // Both ends name each link, or a line is too long for an edge.
  for (const list of ["a b c\nb a\nc a\n", "a b c d e\nb c\nc d\nd e\ne b\n"])
    expect(await read(list)).toContain("read as an adjacency list");
});

it("a large ring with decimal commas has all its edges", async () => {
  const lines = Array.from(
    { length: 100_000 },
    (_, at) => `${at};${(at + 1) % 100_000};${(at % 90) + 1},5`,
  );
  writeFileSync(join(folder, "ring.csv"), `from;to;latency_ms\n${lines.join("\n")}\n`);
  const { nodes, edges, notes } = await readEdgeList(join(folder, "ring.csv"));
  expect([nodes, edges, notes]).toEqual([100_000, 100_000, []]);
});

it("the largest id is a number at either end and in documents, and a larger one is a name", async () => {
  expect(await read("10 4294967294\n9 10")).toBe("9-10 10-4294967294 of 2");
  expect(await read("[[10,4294967294],[9,10]]")).toBe("9-10 10-4294967294 of 2");
  expect(await read("[[10,4294967295],[9,10]]")).toBe("10-4294967295 10-9 of 2");
  expect(await read('[[1,2],[2,"x"]]')).toContain('node id "x" is not a number');
  expect(await read("PK\x03\x04")).toMatch(/^refused: f is not a valid zip file: /);
});
