/** Messages between parent and child: one request, one reply. */
import type { MeasureRow, WarmUp } from "../records/timing/record.js";
import type { ArmTiers, Collections } from "../records/timing/round-evidence.js";
import type { FigureReply, FigureRequest } from "./figure-messages.js";
import type { QuickSource, TogetherPlan } from "./suites/plan.js";

export interface ArmSource {
  /** Folder of the built checkout with the bench; null: a canary, which is part of this package. */
  readonly root: string | null;
  /**
   * Path of a user's file in this folder: a suite that declares the bench, or a program that is one. Left out:
   * dist/bench/kernels.js declares it. null: no file does.
   */
  readonly suite?: string | null;
  readonly bench: string;
  readonly arm: string;
  /** true: the smallest size of the bench, else its headline size. */
  readonly smallest: boolean;
}

/** true for a module whose instances are nodes. */
export function isProgram(file: string): boolean {
  return file.endsWith(".wasm");
}

/** Shortest warm-up. It also lasts until times are steady. */
export interface WarmUpPlan {
  readonly msMin: number;
  readonly blocksMin: number;
}

/** For requests with a suite: the socket that provides its modules; null: Node loads it. */
export interface SuiteLoader {
  readonly vite?: string | null;
}

export type Request =
  /** Asks for the benches that a user's suite file declares. */
  | { readonly ask: "benches"; readonly root: string; readonly suite: string }
  /** Asks to time all tasks of one bench in this process. */
  | { readonly ask: "together"; readonly source: QuickSource; readonly plan: TogetherPlan }
  | { readonly ask: "prepare"; readonly source: ArmSource }
  | { readonly ask: "calibrate" }
  | ({ readonly ask: "warm-up"; readonly calls: number } & WarmUpPlan)
  | { readonly ask: "inspect"; readonly calls: number }
  | { readonly ask: "block"; readonly calls: number; readonly collects: boolean }
  /** Garbage collections in the blocks since the warm-up. */
  | { readonly ask: "collections" }
  /** Requests for other figures than times. */
  | ({ readonly ask: "figure" } & FigureRequest)
  /** Answer of a process with V8's natives, whose times do not count. */
  | { readonly ask: "tiers"; readonly calls: number };

/** Nanoseconds of one call; start and end on the machine's monotonic clock, nanoseconds as text. */
export interface Block {
  readonly ns: number;
  /** Time for which other programs used the processor. It is not part of `ns`. */
  readonly waited: number;
  readonly from: string;
  readonly to: string;
}

export interface Reply {
  readonly failure?: string;
  readonly missing?: true;
  readonly benches?: readonly { readonly id: string; readonly arms: readonly string[] }[];
  readonly rows?: readonly MeasureRow[];
  readonly digest?: string | null;
  readonly size?: number;
  readonly calls?: number;
  readonly warmUp?: WarmUp;
  readonly halving?: number;
  readonly overhead?: number;
  /** Bytes that one call allocates on the heap. */
  readonly allocated?: number;
  readonly block?: Block;
  readonly collections?: Collections;
  readonly tiers?: ArmTiers;
  readonly figure?: FigureReply;
}
