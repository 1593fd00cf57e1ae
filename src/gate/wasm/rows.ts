/**
 * WASM against TypeScript, block by block: each round starts a fresh process for either arm, and their blocks
 * take turns, ABBA or BAAB as drawn, so that slow drift cancels in the ratio.
 */
import type { Boundary, Sampled, ScopeRow, WasmScope } from "../../records/wasm/record.js";
import { meanInterval } from "../../shared/statistics/interval.js";
import { median } from "../../shared/statistics/quantile.js";
import { shareCore } from "../cores.js";
import { childSeed, shuffled, uniform } from "../random.js";
import { checkAgreed } from "./agreement.js";
import { fitBoundary } from "./boundary-fit.js";
import { untilStopped, WasmChild } from "./child-process.js";
import {
  BOUNDARY_BYTES,
  BOUNDARY_CASE,
  HEADLINE_BYTES,
  KERNEL_CASES,
  type Arm,
  type KernelCase,
} from "./messages.js";
import type { MemoryPlan } from "./memory.js";
import { sampled } from "./sampled.js";
import { sum } from "../../shared/statistics/sum.js";

export interface RowsPlan extends MemoryPlan {
  readonly quads: number;
  readonly blockMs: number;
  /** Of the first row of a fresh process, and of later ones, whose code is warm already. */
  readonly coldMs: number;
  readonly warmUpMs: number;
}

interface Cell {
  readonly scope: WasmScope;
  readonly bytes: number;
  /** Of each round: median blocks of the arms, and the median of the quads' log ratios. */
  readonly rounds: { readonly wasm: number; readonly ts: number; readonly change: number }[];
  readonly digests: Record<Arm, string>;
}

const ARMS = ["wasm", "ts"] as const;

export function scopesSteps({ rounds }: Pick<RowsPlan, "rounds">): number {
  return KERNEL_CASES.length * rounds;
}

export function boundarySteps({ rounds }: Pick<RowsPlan, "rounds">): number {
  return (KERNEL_CASES.length + 1) * rounds;
}

/** Every kernel in every scope at one size. @throws TrialFailure when arms differ in their results */
export async function measureScopes(plan: RowsPlan): Promise<ScopeRow[]> {
  const rows: ScopeRow[] = [];
  for (const kernel of KERNEL_CASES) {
    const cells = kernel.scopes.map((scope) => cellOf(scope, HEADLINE_BYTES));
    // Scopes have code of their own: each gets fresh processes, so that it is warmed up alone.
    await untilStopped(plan.signal, () => runRounds(kernel, cells, plan, "each"));
    if (cells.some(({ rounds }) => rounds.length === 0)) return rows;
    rows.push(
      ...cells.map((cell) => ({
        kernel: kernel.id,
        scope: cell.scope,
        ...row(kernel, cell, plan),
      })),
    );
  }
  return rows;
}

/** Measures each kernel's fitted scope at all sizes. @throws TrialFailure when arms differ in their results */
export async function measureBoundary(plan: RowsPlan): Promise<Boundary[]> {
  const found: Boundary[] = [];
  for (const kernel of [BOUNDARY_CASE, ...KERNEL_CASES]) {
    const cells = BOUNDARY_BYTES.filter((bytes) => bytes >= kernel.bytesMin).map((bytes) =>
      cellOf(kernel.fitted, bytes),
    );
    await untilStopped(plan.signal, () => runRounds(kernel, cells, plan, "together"));
    if (cells.some(({ rounds }) => rounds.length === 0)) return found;
    const points = cells.map((cell) => row(kernel, cell, plan));
    found.push({ kernel: kernel.id, title: kernel.title, points, ...fitBoundary(points) });
  }
  return found;
}

function cellOf(scope: WasmScope, bytes: number): Cell {
  return { scope, bytes, rounds: [], digests: { wasm: "", ts: "" } };
}

function row(
  { id }: KernelCase,
  { scope, bytes, rounds, digests }: Cell,
  { seed }: RowsPlan,
): Omit<ScopeRow, "kernel" | "scope"> {
  const { mean, ci95 } = meanInterval(rounds.map(({ change }) => change));
  const [low, high] = ci95;
  const timesOf = (arm: Arm): Sampled & { digest: string } => ({
    digest: digests[arm],
    ...sampled(
      rounds.map((each) => each[arm]),
      seed,
      `${id} ${scope} ${bytes} ${arm}`,
    ),
  });
  return {
    bytes,
    arms: [
      { name: "wasm", ...timesOf("wasm") },
      { name: "ts", ...timesOf("ts") },
    ],
    tsOverWasm: {
      ratio: Math.exp(mean),
      ci95: [low === null ? null : Math.exp(low), high === null ? null : Math.exp(high)],
    },
  };
}

/** @param processes "together": cells of a round share a pair of processes; "each": one pair a cell */
async function runRounds(
  kernel: KernelCase,
  cells: readonly Cell[],
  plan: RowsPlan,
  processes: "together" | "each",
): Promise<void> {
  const random = uniform(childSeed(plan.seed, `rows ${kernel.id} ${cells.length}`));
  for (let round = 0; round < plan.rounds && !plan.signal.aborted; round++) {
    plan.onStep(`${kernel.id}, round ${round + 1} of ${plan.rounds}`);
    const order = shuffled(cells, random);
    const groups = processes === "together" ? [order] : order.map((cell) => [cell]);
    for (const group of groups) {
      const pair = {
        wasm: new WasmChild(`${kernel.id}, wasm`),
        ts: new WasmChild(`${kernel.id}, ts`),
      };
      try {
        // The largest size comes first and does not count, so that the code is warm for every size.
        const cold = { ...plan, warmUpMs: plan.coldMs };
        if (group.length > 1) await play(kernel, group.reduce(larger), pair, cold, random);
        for (const cell of group) {
          if (plan.signal.aborted) return;
          const cellPlan = group.length > 1 ? plan : cold;
          cell.rounds.push(await play(kernel, cell, pair, cellPlan, random));
        }
      } finally {
        for (const name of ARMS) pair[name].stop();
      }
    }
  }
}

function larger(a: Cell, b: Cell): Cell {
  return a.bytes > b.bytes ? a : b;
}

/** One cell of one round: results compared, both warm, then quads. */
async function play(
  { id }: KernelCase,
  cell: Cell,
  pair: Readonly<Record<Arm, WasmChild>>,
  { quads, blockMs, warmUpMs }: RowsPlan,
  random: () => number,
): Promise<Cell["rounds"][number]> {
  const { scope, bytes, digests } = cell;
  for (const arm of ARMS) {
    const source = { kernel: id, scope, bytes, arm };
    digests[arm] = (await pair[arm].ask({ ask: "prepare", source })).digest!;
  }
  checkAgreed(`${id}, ${scope}, ${bytes} bytes`, [digests.wasm, digests.ts]);
  await shareCore([pair.wasm.pid, pair.ts.pid], random());
  for (const arm of ARMS) {
    const { calls } = await pair[arm].ask({ ask: "calibrate", blockMs });
    await pair[arm].ask({ ask: "warm-up", calls: calls!, ms: warmUpMs });
  }
  // Finds the number of calls again, because warm code needs more. Both arms use the larger number.
  let calls = 1;
  for (const arm of ARMS) {
    calls = Math.max(calls, (await pair[arm].ask({ ask: "calibrate", blockMs })).calls!);
  }
  const blocks: Record<Arm, number[]> = { wasm: [], ts: [] };
  const changes: number[] = [];
  for (let quad = 0; quad < quads; quad++) {
    const [first, second] = random() < 0.5 ? ARMS : ARMS.toReversed();
    const times: Record<Arm, number[]> = { wasm: [], ts: [] };
    for (const arm of [first, second, second, first]) {
      times[arm].push((await pair[arm].ask({ ask: "block", calls })).ns!);
    }
    const logs = (arm: Arm): number => sum(times[arm], (ns) => Math.log(ns)) / 2;
    changes.push(logs("ts") - logs("wasm"));
    for (const arm of ARMS) blocks[arm].push(...times[arm]);
  }
  return { wasm: median(blocks.wasm), ts: median(blocks.ts), change: median(changes) };
}
