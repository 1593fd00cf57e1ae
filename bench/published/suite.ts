/**
 * All published sources and the loop over their cases. Built into dist/bench/published.js, which the
 * command line loads: src/ imports nothing from here.
 */
import type { ValidatedCase } from "../../src/records/validate/record.js";
import { averagingFigures, pushSumFigures } from "./aggregation.js";
import { asynchronous } from "./asynchronous.js";
import { bitcoinFigures } from "./bitcoin.js";
import { cometFigures } from "./comet.js";
import { demers } from "./demers.js";
import { dposFigures } from "./dpos.js";
import { filterFigures, stableFigures } from "./filters.js";
import { gossipsubFigures } from "./gossipsub.js";
import { dhtFigures } from "./dht.js";
import { ethereumFigures } from "./ethereum.js";
import { fanout } from "./fanout.js";
import { maelstromFigures } from "./maelstrom.js";
import { merkleFigures } from "./merkle.js";
import { pbftFigures } from "./pbft.js";
import { cassandraFigures, phiFigures } from "./phi.js";
import { electionFigures, etcdFigures, gossipGainFigures } from "./raft.js";
import { plumtreeFigures } from "./plumtree.js";
import { reconciliationFigures } from "./reconciliation.js";
import { reductions } from "./reductions.js";
import { roundsSources } from "./rounds.js";
import { serfFigures } from "./serf.js";
import { UnknownSetting, unknownSetting, watchSettings } from "./settings.js";
import {
  citation,
  judge,
  readPublished,
  type Effort,
  type Outcome,
  type PublishedCase,
  type PublishedFile,
  type PublishedSource,
} from "./source.js";
import { lifeguardFigures, swimFigures } from "./swim.js";
import { viewFigures } from "./views.js";

export const publishedSources: readonly PublishedSource[] = [
  ...roundsSources,
  asynchronous,
  fanout,
  filterFigures,
  stableFigures,
  demers,
  merkleFigures,
  ...reconciliationFigures,
  pushSumFigures,
  averagingFigures,
  ...viewFigures,
  ...plumtreeFigures,
  phiFigures,
  cassandraFigures,
  swimFigures,
  lifeguardFigures,
  ...serfFigures,
  electionFigures,
  etcdFigures,
  gossipGainFigures,
  pbftFigures,
  dposFigures,
  ...bitcoinFigures,
  cometFigures,
  ...ethereumFigures,
  ...gossipsubFigures,
  ...dhtFigures,
  maelstromFigures,
  reductions,
];

export interface ValidateHooks {
  onStart(source: string, label: string): void;
  onCase(result: ValidatedCase): void;
  /** Monotonic milliseconds. */
  now(): number;
}

/** Citations by source. */
export function citations(ids: readonly string[]): Record<string, string> {
  return Object.fromEntries(ids.map((id) => [id, citation(readPublished(id))]));
}

/** Measures a case, or returns the reason why it cannot. An error in one case does not affect the others. */
export async function measureCase(
  source: PublishedSource,
  { parameters, acceptance }: PublishedCase,
  effort: Effort,
  file: PublishedFile = readPublished(source.id),
): Promise<Outcome> {
  if (acceptance === "reference-only" && source.showsReferences !== true) {
    return { skipped: "for reference: nothing to reproduce" };
  }
  const refused = (setting: string): Outcome => ({
    skipped: `${source.id} does not know ${setting}`,
  });
  const unknown = unknownSetting(file, parameters);
  if (unknown !== undefined) return refused(unknown);
  try {
    const watch = watchSettings(file, parameters);
    const outcome = await source.measure(watch.watched, effort);
    if ("skipped" in outcome || "failed" in outcome) return outcome;
    const unread = watch.unread();
    const differences = watch.differences();
    if (unread.length > 0) return { failed: `${source.id} did not read ${unread.join(", ")}` };
    return differences.length === 0 ? outcome : { ...outcome, note: differences.join("; ") };
  } catch (error) {
    if (error instanceof UnknownSetting) return refused(error.message);
    return { failed: error instanceof Error ? error.message : String(error) };
  }
}

export function caseCount(ids: readonly string[]): number {
  return ids.flatMap((id) => readPublished(id).cases).length;
}

/** Measures every case of a source. */
export async function validate(id: string, effort: Effort, hooks: ValidateHooks): Promise<void> {
  const source = publishedSources.find((each) => each.id === id)!;
  const file = readPublished(id);
  for (const [index, published] of file.cases.entries()) {
    hooks.onStart(id, `case ${index + 1}`);
    const start = hooks.now();
    const outcome = await measureCase(source, published, effort, file);
    hooks.onCase(judge(id, file, index, outcome, hooks.now() - start));
  }
}
