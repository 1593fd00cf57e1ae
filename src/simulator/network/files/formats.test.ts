/** One network in every format, encoding and layout that people use. Each must give the same graph. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync, zstdCompressSync } from "node:zlib";
import { afterAll, describe, expect, it } from "vitest";
import { readEdgeList, type EdgeList } from "../edge-list.js";

const folder = mkdtempSync(join(tmpdir(), "hearsay-formats-"));
afterAll(() => {
  rmSync(folder, { recursive: true });
});

function read(name: string, content: string | Buffer, latency = false): Promise<EdgeList> {
  const file = join(folder, name);
  writeFileSync(file, content);
  return readEdgeList(file, { latency });
}

/** A circle of five and a chord. */
const PAIRS = [
  [1, 2],
  [2, 3],
  [3, 4],
  [4, 5],
  [5, 1],
  [1, 3],
] as const;
const NEIGHBOURS = [
  [1, 2, 4],
  [0, 2],
  [0, 1, 3],
  [2, 4],
  [0, 3],
];

function neighbours({ csr: { offsets, targets } }: EdgeList): number[][] {
  return Array.from({ length: offsets.length - 1 }, (_, node) => [
    ...targets.subarray(offsets[node], offsets[node + 1]),
  ]);
}

/** One line for each edge. */
function lines(line: (from: number, to: number) => string): string {
  return PAIRS.map(([from, to]) => `${line(from, to)}\n`).join("");
}

const spaced = lines((from, to) => `${from} ${to}`);
const named = lines((from, to) => `host-${from},host-${to}`);
const MATRIX = ["0 1 1 0 1", "1 0 1 0 0", "1 1 0 1 0", "0 0 1 0 1", "1 0 0 1 0"];
const links = PAIRS.map(([source, target]) => ({ source, target }));
const nodes = [1, 2, 3, 4, 5].map((id) => ({ id }));

describe("a network of five nodes and six edges", () => {
  it.each<[string, string | Buffer]>([
    ["tabs.tsv", lines((from, to) => `${from}\t${to}`)],
    ["bars.txt", lines((from, to) => `${from} | ${to}`)],
    ["semicolons.csv", `Source;Target;Weight\r\n${lines((from, to) => `${from};${to};0,5\r`)}`],
    ["arrows.txt", lines((from, to) => `host-${from} -> host-${to}`)],
    ["dashes.txt", lines((from, to) => `"${from}" -- "${to}";`)],
    ["pairs-of-python.txt", lines((from, to) => `(${from}, ${to}),`)],
    ["excel.csv", `sep=;\r\n${lines((from, to) => `${from};${to}\r`)}`],
    ["title.csv", `Peers in March,\n\n"from","to"\n${lines((from, to) => `"${from}","${to}"`)}`],
    ["weights.csv", `source,target,weight\n${lines((from, to) => `${from},${to},1`)}`],
    ["order.csv", `weight,target,type,source\n${lines((from, to) => `9,${to},x,${from}`)}`],
    ["index.csv", `,node_a,node_b\n${lines((from, to) => `${from + 70},${from},${to}`)}`],
    ["rows-of-r.txt", `"from" "to"\n${lines((from, to) => `"${from}${to}" ${from} ${to}`)}`],
    ["times.txt", lines((from, to) => `${from} ${to} 1 1082040961`)],
    ["time-first.txt", lines((from, to) => `1082040961 ${from} ${to}`)],
    ["networkx.edgelist", lines((from, to) => `${from} ${to} {'weight': 3, 'kind': 'a b'}`)],
    ["counts.txt", `5 6\n${spaced}`],
    ["counts-and-weights.txt", `5 6\n${lines((from, to) => `${from} ${to} 0.5`)}`],
    ["market.mtx", `%%MatrixMarket matrix coordinate pattern symmetric\n% x\n5 5 6\n${spaced}`],
    [
      "market-real.mtx",
      `%%MatrixMarket matrix coordinate real general\n5 5 6\n${lines((from, to) => `${from} ${to} 1`)}`,
    ],
    ["names.csv", `source,target\n${named}`],
    ["names-alone.csv", named],
    ["large-ids.txt", lines((from, to) => `900000000000000000${from} 900000000000000000${to}`)],
    ["addresses.txt", lines((from, to) => `10.0.0.${from}:7946 10.0.0.${to}:7946`)],
    ["matrix.txt", MATRIX.join("\n")],
    [
      "matrix.csv",
      `,a,b,c,d,e\n${MATRIX.map((row, node) => `${"abcde"[node]!},${row.replaceAll(" ", ",")}`).join("\n")}`,
    ],
    ["networkx.adjlist", "# made by networkx\n1 2 5 3\n2 3\n3 4\n4 5\n5\n"],
    ["colons.txt", "a: b, e, c\nb: c\nc: d\nd: e\n"],
    ["neighbours.yaml", "a: [b, e, c]\nb: [c]\nc: [d]\nd: [e]\n"],
    ["dimacs.col", `c made by hand\np edge 5 6\nn 1 7\n${lines((from, to) => `e ${from} ${to}`)}`],
    ["pajek.net", `*Vertices 5\n1 2\n2 "b"\n*Edges\n1 2 1.0\n2 3\n*Arcs\n3 4\n4 5\n5 1\n1 3\n`],
    ["metis.graph", "5 6\n2 5 3\n1 3\n2 4 1\n3 5\n4 1\n"],
    [
      "a.gml",
      `Creator "x"\ngraph [\n directed 0\n${nodes.map(({ id }) => ` node [ id ${id} label "a" ]\n`).join("")}${lines((from, to) => ` edge [ source ${from} target ${to} graphics [ width 2 ] ]`)}]\n`,
    ],
    [
      "a.graphml",
      `<?xml version="1.0"?><graphml><graph edgedefault="undirected">${nodes.map(({ id }) => `<node id="n${id}"/>`).join("")}${lines((from, to) => `<edge source="n${from}" target="n${to}"/>`)}</graph></graphml>`,
    ],
    [
      "a.gexf",
      `<gexf><graph><nodes/><edges>${lines((from, to) => `<edge id="${from}${to}" source="${from}" target="${to}"/>`)}</edges></graph></gexf>`,
    ],
    ["networkx.json", JSON.stringify({ directed: false, graph: {}, nodes, links })],
    ["d3.json", JSON.stringify({ nodes: nodes.map(() => ({ name: "x" })), edges: links })],
    [
      "cytoscape.json",
      JSON.stringify({
        elements: {
          nodes: nodes.map((data) => ({ data })),
          edges: links.map((data) => ({ data })),
        },
      }),
    ],
    ["pairs.json", JSON.stringify(PAIRS)],
    [
      "neighbours.json",
      JSON.stringify({ a: ["b", "e", "c"], b: ["c"], c: ["d"], d: ["e"], e: [] }),
    ],
    [
      "crawl.json",
      JSON.stringify({
        nodes: [
          { id: 1, peers: [2, 5, 3] },
          { id: 2, peers: ["3"] },
          { id: 4, peers: { 3: 7, 5: 7 } },
        ],
      }),
    ],
    ["lines.jsonl", links.map((link) => JSON.stringify(link)).join("\n")],
    ["marked.csv", `\ufeffsource,target\n${named}`],
    ["utf-16.csv", Buffer.from(`\ufeffsource,target\r\n${named}`, "utf16le")],
    [
      "utf-16-big.csv",
      Buffer.from(`\ufeffsource\ttarget\n${named.replaceAll(",", "\t")}`, "utf16le").swap16(),
    ],
    ["accents.csv", named.replaceAll("host-1", "café").replaceAll("host-2", "cafê")],
    ["old-mac.csv", spaced.replaceAll("\n", "\r")],
    ["packed.gz", gzipSync(spaced)],
    ["packed.zst", zstdCompressSync(spaced)],
    ["unpacked.gz", spaced],
  ])("%s", async (name, content) => {
    const list = await read(name, content);
    expect(neighbours(list)).toEqual(NEIGHBOURS);
    expect(list).toMatchObject({ nodes: 5, edges: 6, parts: 1 });
  });
});

it.each(["graph [ node [ id 1 ]", "graph [ edge [ source 1 target 2 ]\n"])(
  "refuses a GML file that lacks its last bracket: %s",
  (text) => expect(read("cut.gml", text)).rejects.toThrow('a "]" is missing'),
);

it.each(["125", "<![CDATA[125]]>", "\n <![CDATA[125]]>\n", "1<!-- a comment -->25"])(
  "reads the GraphML value %j whole",
  async (value) => {
    const key = '<key id="d1" for="edge" attr.name="latency_ms"/>';
    const edge = `<edge source="a" target="b"><data key="d1">${value}</data></edge>`;
    const { csr } = await read(
      "a.graphml",
      `<graphml>${key}<graph>${edge}</graph></graphml>`,
      true,
    );
    expect(csr.latencyMs?.[0]).toBe(125);
  },
);

it.each([
  [
    "a.graphml",
    `<graphml><key id="d" for="edge" attr.name="latency_ms"><default>125</default></key>
    <key id="n" for="node" attr.name="latency_ms"><default>7</default></key>
    <graph><node id="a"><data key="n">8</data></node>
    <edge source="a" target="b"/><edge source="b" target="c"><data key="d">50</data></edge></graph></graphml>`,
  ],
  [
    "a.gexf",
    `<gexf><graph><attributes class="edge"><attribute id="0" title="latency_ms"><default>125</default></attribute></attributes>
    <attributes class="node"><attribute id="0" title="size"><default>7</default></attribute></attributes>
    <edges><edge source="a" target="b"/>
    <edge source="b" target="c"><attvalues><attvalue for="0" value="50"/></attvalues></edge></edges></graph></gexf>`,
  ],
])("gives an edge of %s its default, and nothing of the nodes", async (name, text) => {
  const { csr } = await read(name, text, true);
  expect([...csr.latencyMs!]).toEqual([125, 125, 50, 50]);
});

it.each([
  ["ping_ms", 5],
  ["avgPing_ms", 5],
  ["round-trip ms", 5],
  ["RoundTripTime_ms", 5],
  ["round_trip_time_ms", 5],
  ["shipping_delay_ms", 10],
])("halves only round-trip times: 10 in the column %s is %d ms", async (column, ms) => {
  const { csr } = await read("links.csv", `source,target,${column}\n1,2,10\n`, true);
  expect(csr.latencyMs?.[0]).toBe(ms);
});

it.each(["Timestamp_ms", "time_ms", "EPOCH_MS"])(
  "does not take the column %s for the latency",
  async (column) => {
    const alone = read("alone.csv", `source,target,${column}\n1,2,700\n`, true);
    await expect(alone).rejects.toThrow("has no latencies");
    const { csr } = await read("links.csv", `source,target,${column},rtt_ms\n1,2,700,10\n`, true);
    expect(csr.latencyMs?.[0]).toBe(5);
  },
);
