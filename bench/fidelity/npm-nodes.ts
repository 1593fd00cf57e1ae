/**
 * Compares our models with real nodes from npm, many in one process: @libp2p/gossipsub and
 * bittorrent-dht. Their packages are installed into a separate folder at first use, so that a
 * normal install does not need them.
 */
import { execFileSync } from "node:child_process";
import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../src/shared/artifacts.js";
import type { ValidatedCase } from "../../src/records/validate/record.js";
import { dhtFigures } from "../published/dht.js";
import { gossipsubFigures } from "../published/gossipsub.js";
import type { Parameters, PublishedSource } from "../published/source.js";
import { comparedCase } from "./compare.js";
import { findProgram, Fleet } from "./fleet.js";
import type { DhtRun } from "./npm/bittorrent-dht.js";
import type { GossipsubRun } from "./npm/gossipsub.js";
import type { Samples } from "./samples.js";
import type { FidelitySystem } from "./system.js";

const FOLDER = join(packageRoot, "bench", "fidelity", "npm");
const INSTALL_MS = 300_000;
const PATIENCE_MS = 300_000;
const RESULT = "result ";

function isInstalled(): boolean {
  const writtenAt = (...path: string[]): number =>
    statSync(join(FOLDER, ...path), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  return writtenAt("node_modules", ".package-lock.json") >= writtenAt("package-lock.json");
}
function install(): string | undefined {
  const npm = findProgram("npm");
  if (npm === undefined) return "npm is not installed";
  if (isInstalled()) return undefined;
  process.stderr.write("installing real nodes into bench/fidelity/npm\n");
  try {
    const args = ["ci", "--prefix", FOLDER, "--ignore-scripts", "--no-audit", "--no-fund"];
    execFileSync(npm, args, { cwd: FOLDER, timeout: INSTALL_MS, stdio: "pipe" });
    return undefined;
  } catch (error) {
    const output = String((error as { stderr?: Buffer }).stderr ?? "");
    const reason = output.split("\n").find((line) => line.trim() !== "");
    return `npm could not install its packages: ${reason ?? (error as Error).message}`;
  }
}
function versionOf(name: string): string {
  const file = join(FOLDER, "node_modules", name, "package.json");
  return `${name} ${(JSON.parse(readFileSync(file, "utf8")) as { version: string }).version}`;
}

/**
 * Runs a program of the folder several times in sequence, so that each run has the processor to
 * itself.
 */
async function runTrial(
  program: string,
  run: GossipsubRun | DhtRun,
  times: number,
  signal: AbortSignal,
): Promise<Samples> {
  using fleet = new Fleet(new RegExp(`^${RESULT}`), signal);
  for (let index = 0; index < times; index++) {
    fleet.start(`${program} ${index}`, process.execPath, [
      join(FOLDER, program),
      JSON.stringify(run),
    ]);
    await fleet.until(`a result of ${program}`, PATIENCE_MS, () => fleet.lines.length > index);
  }
  const results = fleet.lines.map(({ text }) => JSON.parse(text.slice(RESULT.length)) as Samples);
  const names = Object.keys(results[0]!);
  return Object.fromEntries(names.map((name) => [name, results.flatMap((each) => each[name]!)]));
}

interface Comparing {
  readonly source: string;
  readonly label: string;
  readonly program: string;
  readonly run: GossipsubRun | DhtRun;
  readonly times: number;
  /** Measures the model, as `hearsay validate` does. */
  readonly figures: PublishedSource;
  readonly parameters: Parameters;
}
async function compare(
  { source, label, program, run, times, figures, parameters }: Comparing,
  signal: AbortSignal,
  index: number,
): Promise<ValidatedCase> {
  const start = performance.now();
  const real = await runTrial(program, run, times, signal);
  const elapsedMs = performance.now() - start;
  const outcome = await figures.measure(parameters, "normal");
  if (!("measures" in outcome)) throw new Error(`the model of ${label} has no figures`);
  const model = outcome.measures ?? {};
  return comparedCase({ source, label, parameters, real, model, elapsedMs }, index);
}

const NETWORKS = 3;
const NEVER_BYTES = 10_485_760;

/** A mesh of 48 nodes, each of which dials 8, with the given message size and validation time. */
export function meshCase(label: string, messageBytes: number, checkMs: number): Comparing {
  const run: GossipsubRun = {
    nodes: 48,
    dials: 8,
    messages: 20,
    messageBytes,
    intervalMs: 300,
    checkMs,
    dontWantFrom: 512,
    settleBeats: 12,
  };
  return {
    source: "gossipsub",
    label,
    program: "gossipsub.ts",
    run,
    times: NETWORKS,
    figures: gossipsubFigures.find(({ id }) => id === "js-gossipsub-loopback-2026")!,
    parameters: {
      nodes: run.nodes,
      links_dialled: run.dials,
      D: 6,
      D_low: 4,
      D_high: 12,
      heartbeat_s: 1,
      message_bytes: messageBytes,
      messages: run.messages,
      validation_s: checkMs / 1000,
      flood_publish: false,
      idontwant_from_bytes: messageBytes < run.dontWantFrom ? NEVER_BYTES : run.dontWantFrom,
    },
  };
}

export const gossipsub: FidelitySystem = {
  id: "gossipsub",
  prepare: install,
  describe: () => versionOf("@libp2p/gossipsub"),
  async measure(signal, firstIndex, onStep) {
    const cases = [
      meshCase("small messages", 100, 0),
      meshCase("checked messages with IDONTWANT", 4096, 300),
    ];
    const compared: ValidatedCase[] = [];
    for (const [position, each] of cases.entries()) {
      onStep(`${NETWORKS} networks of ${each.run.nodes} nodes, ${each.label}`);
      compared.push(await compare(each, signal, firstIndex + position));
    }
    return compared;
  },
};

const LOOKUPS: DhtRun = { nodes: 200, k: 8, alpha: 3, lookups: 400 };

export const bittorrentDht: FidelitySystem = {
  id: "bittorrent-dht",
  prepare: install,
  describe: () => versionOf("bittorrent-dht"),
  async measure(signal, firstIndex, onStep) {
    const { nodes, k, alpha, lookups } = LOOKUPS;
    onStep(`${lookups} lookups among ${nodes} nodes`);
    const compared = await compare(
      {
        source: "bittorrent-dht",
        label: "lookups in a young network",
        program: "bittorrent-dht.ts",
        run: LOOKUPS,
        times: 1,
        figures: dhtFigures.find(({ id }) => id === "bittorrent-dht-loopback")!,
        parameters: { nodes, K: k, alpha, lookups },
      },
      signal,
      firstIndex,
    );
    return [compared];
  },
};
