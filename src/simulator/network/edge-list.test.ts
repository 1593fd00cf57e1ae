/** Networks from files: edge lists, every way they can be broken, and real overlays if their files are present. */
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, describe, expect, it } from "vitest";
import { packageRoot } from "../../shared/artifacts.js";
import { InputError } from "../../shared/errors.js";
import { readEdgeList, type EdgeList, type EdgeListOptions } from "./edge-list.js";
import { EdgeLineParser } from "./files/edge-lines.js";
import { readText } from "./files/file-text.js";
import { tableLayout } from "./files/table-layout.js";
import { skipOnWindows } from "../../../test/windows.js";

const GZIP_CUT =
  "a.gz cannot be read: the compressed file is truncated; download or create it again";
const folder = mkdtempSync(join(tmpdir(), "hearsay-edges-"));
afterAll(() => {
  rmSync(folder, { recursive: true });
});

/** Writes `content` as a file and returns its path. */
function fileOf(name: string, content: string | Buffer): string {
  const file = join(folder, name);
  writeFileSync(file, content);
  return file;
}

function read(content: string, options: EdgeListOptions = {}): Promise<EdgeList> {
  return readEdgeList(fileOf("graph.txt", content), options);
}

/** The message of the InputError that reading `file` throws, with the folder left out. */
async function failure(file: string, options: EdgeListOptions = {}): Promise<string> {
  const error: unknown = await readEdgeList(file, options).catch((reason: unknown) => reason);
  expect(error).toBeInstanceOf(InputError);
  const { message } = error as InputError;
  expect(message).not.toContain("\n");
  return message.replaceAll(`${folder}/`, "");
}

function rows({ csr }: EdgeList): number[][] {
  const { offsets, targets } = csr;
  return Array.from({ length: offsets.length - 1 }, (_, node) => [
    ...targets.subarray(offsets[node], offsets[node + 1]),
  ]);
}

describe("readEdgeList", () => {
  it("symmetrises, compacts ids in ascending order and counts", async () => {
    const list = await read("# crawl\n% more\n70 5\n\n5,70\r\n5\t5\n900 , 70\n4294967294 5");
    expect([...list.ids]).toEqual([5, 70, 900, 4294967294]);
    expect(rows(list)).toEqual([[1, 3], [0, 2], [1], [0]]);
    expect(list).toMatchObject({ nodes: 4, edges: 3, lines: 5, notes: [] });
    expect(list.csr.latencyMs).toBeUndefined();
    expect(list.largestComponent).toBe(4);
  });

  it("keeps directions when asked", async () => {
    const list = await read("0 1\n1 2\n2 0\n2 1\n", { directed: true });
    expect(rows(list)).toEqual([[1], [2], [0, 1]]);
    expect(list.edges).toBe(4);
  });

  it("takes a header and a third column as one-way latency", async () => {
    const text = "source,target,latency_ms\n0,1,0.5\n1,0,2e1\n1,2,.25\n";
    const list = await read(text, { latency: true });
    expect(rows(list)).toEqual([[1], [0, 2], [1]]);
    expect([...list.csr.latencyMs!]).toEqual([0.5, 20, 0.25, 0.25]);
  });

  it("reads gzip by its name or its content, and text after a byte order mark", async () => {
    const packed = gzipSync("0 1\n1 2\n");
    for (const name of ["graph.txt.gz", "graph.dat"]) {
      expect((await readEdgeList(fileOf(name, packed))).nodes).toBe(3);
    }
    expect((await read("\ufeff0 1\n")).nodes).toBe(2);
  });

  it("reads numbers as programs write them, and reports a name among them", async () => {
    const list = await read("from,to\n1.0,2\n1e+05,1\n2.0,100000\n");
    expect([...list.ids]).toEqual([1, 2, 100_000]);
    const odd = await read("1 2\n2 3\n3 1O\n");
    expect(odd.notes).toEqual([
      'graph.txt: node id "1O" (line 3) is not a number, unlike most other ids',
    ]);
  });

  it("leaves out lines that lack a node, and reports them", async () => {
    const list = await read("from,to\n1,2\n2,NaN\n3,\n3,1\n");
    expect(list).toMatchObject({ nodes: 3, edges: 2 });
    expect(list.notes).toEqual([
      "graph.txt: lines skipped for a missing endpoint: 2 (the first is line 3)",
    ]);
    expect((await read("NA ZA\nZA BW\nBW NA\n")).nodes).toBe(3);
  });

  it("takes two words as a header only when no other line repeats them", async () => {
    const friends = await read("user friend\nann bob\nbob eve\neve ann\n");
    expect([friends.nodes, friends.notes.length]).toEqual([3, 1]);
    expect((await read("user friend\nann bob\nbob eve\neve user\n")).nodes).toBe(5);
    expect((await read("host1 host2\nann bob\nbob eve\neve ann\n")).nodes).toBe(3);
    expect((await read("host1 host2\nhost3 host4\nhost4 host5\n")).nodes).toBe(5);
  });

  it("takes a latency from the column that names one, in its unit", async () => {
    const delays = async (text: string): Promise<number[]> => {
      const { csr } = await read(text, { latency: true });
      return [...csr.latencyMs!.slice(0, 1)].map((ms) => Number(ms.toPrecision(3)));
    };
    expect(await delays("from,to,latency_s\n1,2,0.02\n")).toEqual([20]);
    expect(await delays("from,weight,rtt_us,to\n1,9,500,2\n")).toEqual([0.25]);
    expect(await delays("from,to,rtt\na,b,10 ms\n")).toEqual([5]);
    expect(await delays("cty1,cty2,rtt_cnt,rtt_min,rtt_avg\na,b,3,9,10\n")).toEqual([5]);
    expect(await delays("von;nach;delay (ms)\n1;2;1,5\n")).toEqual([1.5]);
    expect(await delays("# source target delay_s\n1 2 3\n")).toEqual([3000]);
    expect(await delays("from;to;delay_us\n1;2;1,250\n")).toEqual([0.00125]);
    expect(await delays('graph [ edge [ source 1 target 2 latency "10 ms" ] ]')).toEqual([10]);
    expect(await delays('[{"source":"a","target":"b","latencyUs":"250"}]')).toEqual([0.25]);
    expect((await read("1 2 7\n", { latency: true })).notes).toHaveLength(1);
  });

  it("gives the same graph for sparse ids (by search) and dense ids (by table)", async () => {
    const pairs = Array.from({ length: 300 }, (_, i) => [
      (i * 37) % 101,
      (i * 37 + 1 + (i % 7)) % 101,
    ]);
    const dense = await read(pairs.map(([one, other]) => `${one} ${other}`).join("\n"));
    const far = (id: number): number => id * 42_000_000;
    const sparse = await read(pairs.map(([a, b]) => `${far(a!)} ${far(b!)}`).join("\n"));
    expect(sparse.csr).toEqual(dense.csr);
    expect([...sparse.ids]).toEqual([...dense.ids].map((id) => far(Number(id))));
  });

  it("reports how far a rumor can reach", async () => {
    expect(await read("0 1\n1 2\n7 8\n")).toMatchObject({ largestComponent: 3, parts: 2 });
  });

  it("does not depend on where chunks end", () => {
    const text = Buffer.from("# one\r\nfrom,to,delay_ms\n1,22,3.5\n333,1,0\n22,333,12.25");
    const linesOf = (size: number): unknown => {
      const parser = new EdgeLineParser("graph", tableLayout("graph", text.toString(), true));
      for (let at = 0; at < text.length; at += size) parser.push(text.subarray(at, at + size));
      return parser.finish();
    };
    for (let size = 1; size < 20; size++) expect(linesOf(size)).toEqual(linesOf(text.length));
  });
});

describe("a broken line", () => {
  it.each([
    ["0 1\n2\n", 'graph.txt:2: expected "from to", got "2"'],
    [
      "7 1\n1 2 3\n4 5 6\n",
      'graph.txt:1: expected 3 columns, or a header with the number of nodes and of edges (2), got "7 1"',
    ],
    ["0 1\n0 2\n1 2 3\n", 'graph.txt:3: expected "from to", got "1 2 3"'],
    ["0 1\n1,,2\n", 'graph.txt:2: expected "from to", got "1,,2"'],
    ["0 1 5\n1 2\n0 2 5\n", 'graph.txt:2: expected 3 columns as in the first edge, got "1 2"'],
    ["0 1 5\n1,2,\n", 'graph.txt:2: latency must be a number from 0 to 60000 ms, got ""'],
    ['a,b\n"c,b\n', 'graph.txt:2: a quoted cell must end on the same line, got "\\"c,b"'],
    [
      "1.23457E+11,2\n",
      "graph.txt:1: a spreadsheet has rounded a node id to 1.23457E+11; " +
        "format the column as text and save again",
    ],
    [
      'from,to,latency_us\n1,2,"1,250"\n',
      'graph.txt:2: latency "1,250" is ambiguous; write it without a comma',
    ],
    ["0 1 -2\n", 'graph.txt:1: latency must be a number from 0 to 60000 ms, got "-2"'],
    ["0 1 NaN\n", 'graph.txt:1: latency must be a number from 0 to 60000 ms, got "NaN"'],
    ["0 1 60001\n", 'graph.txt:1: latency must be a number from 0 to 60000 ms, got "60001"'],
    [
      "a,b,weight\n0,1,2\n",
      "graph.txt has no latencies for --latency edge, only a, b, weight; " +
        "name the latency column latency_ms, latency_us or latency_s",
    ],
    [
      "0 1\n" + "9".repeat(70_000),
      "graph.txt:2: a line is longer than 65536 bytes, so this is not a table",
    ],
  ])("case %#", async (content, message) => {
    const latency = message.includes("latenc");
    expect(await failure(fileOf("graph.txt", content), { latency })).toBe(message);
  });
});

describe("a file that is not an edge list", () => {
  const packed = gzipSync("0 1\n".repeat(50_000), { level: 0 });
  it.each<[string, string | Buffer, string]>([
    ["a.txt", "", "a.txt is empty, expected an edge list"],
    ["a.txt", "# nothing\n\n", "a.txt has no edges, only comments"],
    ["a.txt", "3 3\n", "a.txt: a network needs at least 2 nodes, got 1"],
    ["a.txt", "1 1\n2 2\n", "a.txt has no edge between two nodes"],
    ["a.gz", "", "a.gz is empty, expected an edge list"],
    ["a.gz", gzipSync(""), "a.gz is empty after decompression, expected an edge list"],
    ["a.gz", packed.subarray(0, 5000), GZIP_CUT],
    ["a.gz", packed.subarray(0, 5), GZIP_CUT],
    [
      "a.dot",
      "digraph {\n a -> b\n}\n",
      "a.dot is a Graphviz DOT file; convert it to GML with gv2gml",
    ],
    ["a.xml", "<svg/>", "a.xml has no edges"],
    ["a.json", '{"nodes": [{"id": 1}, {"id": 2}]}', 'a.json has neither "links" nor "edges"'],
    ["a.json", '{"nodes": 3}', 'a.json has neither "links" nor "edges"'],
    [
      "a.png",
      Buffer.from("89504e470d0a1a0a0000", "hex"),
      "a.png is not text, or is UTF-16 without a byte-order mark: save it as UTF-8; expected an edge list, GraphML, GML or JSON",
    ],
  ])("%s %#", async (name, content, message) => {
    expect(await failure(fileOf(name, content))).toBe(message);
  });

  it("is missing, or a folder", async () => {
    expect(await failure(join(folder, "none.txt"))).toBe("none.txt cannot be read: no such file");
    mkdirSync(join(folder, "inner"));
    expect(await failure(join(folder, "inner"))).toBe("inner is a folder, expected an edge list");
  });

  it("is a device", async (context) => {
    skipOnWindows(context, "devices");
    expect(await failure("/dev/null")).toBe("/dev/null is not a file, expected an edge list");
  });

  it("is damaged inside, which the checksum shows", async () => {
    const spoilt = Buffer.from(packed);
    spoilt[2000]! ^= 1;
    expect(await failure(fileOf("a.gz", spoilt))).toMatch(
      /^a\.gz cannot be read: it is not a valid gzip file$/,
    );
  });

  it.each([
    ["shrinks", (file: string) => truncateSync(file, 1_500_000)],
    ["grows", (file: string) => appendFileSync(file, "7 8\n")],
  ])("%s while it is read", async (_, change) => {
    const file = fileOf("a.txt", "0 1\n".repeat(1_000_000));
    const reading = readText(file, "a.txt", async ({ chunks }) => {
      for await (const chunk of chunks) if (chunk.length > 0) change(file);
    });
    await expect(reading).rejects.toThrow(
      "a.txt changed while it was being read; run again when the file is complete",
    );
  });
});

describe("a directed gap", () => {
  it("is refused with the node's id in the file and a way to fix it", async () => {
    const file = fileOf("graph.txt", "10 20\n20 30\n");
    expect(await failure(file, { directed: true })).toBe(
      "graph.txt: node 30 has no outgoing edge, so it could never gossip; " +
        "add an outgoing edge, remove the node, or set network.directed to false",
    );
    expect((await readEdgeList(file)).nodes).toBe(3);
  });
});

const data = join(packageRoot, "../shared/data");
const present = existsSync(data);
if (!present) console.log("real overlays skipped: no ../shared/data beside the checkout");

describe.skipIf(!present)("real overlays", () => {
  it.each([
    // File, nodes, edges, lines, largest component, highest degree: as their sources state them; for as-2000 without
    // its 661 self-loops, which the stated 13,233 edges and degree 1,459 include.
    ["gnutella-2002/p2p-Gnutella31.edges.gz", 62_586, 147_892, 147_892, 62_561, 95],
    ["as-2000/as20000102.txt.gz", 6474, 12_572, 13_895, 6474, 1458],
    ["goerli-testnet/goerliTopology.edgelist.gz", 1355, 19_146, 19_146, 1355, 712],
  ])("%s", async (name, nodes, edges, lines, component, degreeMax) => {
    const list = await readEdgeList(join(data, name));
    expect(list).toMatchObject({ nodes, edges, lines, largestComponent: component });
    const { offsets } = list.csr;
    let highest = 0;
    for (let node = 0; node < nodes; node++) {
      highest = Math.max(highest, offsets[node + 1]! - offsets[node]!);
    }
    expect(highest).toBe(degreeMax);
  });

  it("cardano-network with its latencies", async () => {
    const list = await readEdgeList(join(data, "cardano-network/edges-v1.csv.gz"), {
      latency: true,
    });
    expect(list).toMatchObject({ nodes: 10_000, lines: 298_756 });
    expect(list.largestComponent).toBe(10_000);
    expect(Math.max(...list.csr.latencyMs!.slice(0, 50_000))).toBeLessThan(636.9);
    expect((2 * list.edges) / list.nodes).toBeCloseTo(57.6, 1);
  });
});
