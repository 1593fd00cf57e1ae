/** Push-pull on the round clock: each surrounding beside the plain round, and the time to build graphs. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { loadBuilt, temporaryFolder, type Library } from "../built.ts";
import { nodeRoundNs } from "./sides.ts";
import { count, figure, inTurn, ratio, runsText, type Sizes, type Table } from "./table.ts";

const DEGREE = 8;
const GRAPHS = ["k-out", "scale-free", "small-world"] as const;

/** The declaration of push-pull as a user writes it, without `bitRounds`. */
const OWN_DECLARATION = `import { defineProtocol, fanout, payloadBytes } from "hearsay/protocol";
export default defineProtocol({
  summary: "push-pull",
  parameters: { fanout, payloadBytes },
  model: {
    measuredAs: "rumor",
    messages: { rumor: { hops: "u32" }, call: { hops: "u32:16", hasRumor: "bool:1" } },
    copies: ["rumor"],
  },
});
`;
const OWN_STEPS = `import { type Call, type Node, type Rumor, stayActive } from "./model.js";
export function onTurn(node: Node): void {
  if (node.isInformed) {
    stayActive();
    node.gossip.call({ hops: node.hops, hasRumor: true }, { isCopy: true });
  } else {
    node.gossip.call({ hops: 0, hasRumor: false });
  }
}
export function onCall(node: Node, m: Call): void {
  if (node.wasInformed) m.reply.rumor({ hops: node.hops });
  if (m.hasRumor) node.inform(m.hops);
}
export function onRumor(node: Node, m: Rumor): void {
  node.inform(m.hops);
}
`;

interface Row {
  readonly name: string;
  readonly flags: string;
  readonly protocol?: string;
  readonly graph?: (typeof GRAPHS)[number];
}

function ownProtocol(): string {
  const folder = join(temporaryFolder("rounds"), "own-push-pull");
  mkdirSync(folder);
  writeFileSync(join(folder, "protocol.ts"), OWN_DECLARATION);
  writeFileSync(join(folder, "steps.ts"), OWN_STEPS);
  return folder;
}

/** The first row is the plain round. */
function rowsOf(own: string): Row[] {
  return [
    { name: "plain", flags: "" },
    { name: "your own protocol, without `bitRounds`", flags: "--clock round", protocol: own },
    { name: "with 5 % loss", flags: "--loss 0.05" },
    { name: "with a crash", flags: "--crash 10%@3" },
    { name: "with a crash and a restart", flags: "--crash 10%@3..6" },
    { name: "with a partition", flags: "--partition 30%@2..8" },
    { name: "in three data centres", flags: "--dcs 3" },
    ...GRAPHS.map((graph) => ({
      name: `on ${graph}`,
      flags: `--network ${graph} --degree ${DEGREE}`,
      graph,
    })),
    // All rounds cost about the same here.
    { name: "on Cyclon, including view exchanges", flags: "--network cyclon --max-rounds 3" },
  ];
}

async function buildSeconds(topology: (typeof GRAPHS)[number], nodes: number): Promise<number> {
  const { buildNetwork } = await loadBuilt<Library>("index.js");
  const before = process.threadCpuUsage();
  await buildNetwork({ topology, degree: DEGREE, latency: "round", lossRatio: 0 }, nodes, 1);
  const { user, system } = process.threadCpuUsage(before);
  return (user + system) / 1e6;
}

export async function roundClock({ nodes = 1e6, pairs }: Sizes): Promise<Table> {
  const all = rowsOf(ownProtocol());
  const sides = all.map(
    ({ name, protocol = "push-pull", flags }) =>
      [name, () => nodeRoundNs(protocol, `--nodes ${nodes} ${flags}`)] as const,
  );
  const turns = Array.from({ length: pairs }, (_, turn) => {
    const times = inTurn(turn, Object.fromEntries(sides));
    return all.map(({ name }) => times[name]!);
  });
  const of = (row: number): number[] => turns.map((turn) => turn[row]!);
  const rows: string[][] = [];
  for (const [row, { name, graph }] of all.entries()) {
    const built = graph === undefined ? "" : `${figure([await buildSeconds(graph, nodes)])} s`;
    rows.push([name, figure(of(row)), row === 0 ? "1" : ratio(of(row), of(0)), built]);
  }
  return {
    caption: `Push-pull with ${count(nodes)} nodes, one worker and WASM (${runsText(pairs)}). The graphs have degree ${DEGREE}.`,
    head: ["", "ns per node per round", "relative to plain", "graph build time"],
    rows,
  };
}
