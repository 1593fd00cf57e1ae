/**
 * Strata estimator (Eppstein et al. 2011, section 3.1): estimates the size of a set difference with no prior knowledge.
 * The trailing zeros of an id's hash assign it to stratum i with probability 2^-(i+1). Each stratum is a small IBLT.
 * Strata are decoded from the sparsest down; when one fails to decode, the count so far is scaled up.
 */
import type { BackendName } from "../../shared/kernels/backend.js";
import { workspace, type Workspace } from "../../shared/kernels/workspace.js";
import { throwDisposed, warnOfUnknown } from "../misuse.js";
import { Iblt } from "./iblt.js";
import { idArray, wordsOf, type Ids } from "./id-set.js";
import type { MessageReader, MessageWriter } from "./message.js";

/** 32 strata of 80 cells each, as in section 5 of the paper. */
const STRATA = 32;
const STRATUM_CELLS = 80;
/** High seed word for the hash that assigns ids to strata. */
const STRATUM_SEED_HIGH = 2;

export interface StrataOptions {
  /** The seed of the tables, as in Iblt. Default: 0. */
  readonly seed?: number;
  /** Default wasm. */
  readonly backend?: BackendName;
}

export class StrataEstimator {
  readonly backend: BackendName;
  /** undefined after `dispose`. */
  #open: readonly Iblt[] | undefined;
  /** 1 for each stratum that is not empty. */
  readonly #holdsIds = new Uint8Array(STRATA);

  constructor(options: StrataOptions = {}) {
    warnOfUnknown("StrataEstimator", options, ["seed", "backend"]);
    const { seed = 0, backend = "wasm" } = options;
    this.backend = backend;
    const table = { cells: STRATUM_CELLS, seed, backend };
    this.#open = Array.from({ length: STRATA }, () => new Iblt(table));
  }

  /** Adds ids that are not yet in the estimator. */
  insert(ids: Ids): void {
    const strata = this.#strata;
    const idsByStratum = groupByStratum(workspace(this.backend), idArray("ids", ids));
    for (const [i, stratumIds] of idsByStratum.entries()) {
      if (stratumIds.length === 0) continue;
      strata[i]!.insert(stratumIds);
      this.#holdsIds[i] = 1;
    }
  }

  /** Estimated number of ids that are in one of the two sets only; exact when all strata decode. */
  difference(other: StrataEstimator): number {
    const own = this.#strata;
    const theirs = other.#strata;
    let found = 0;
    for (let i = STRATA - 1; i >= 0; i--) {
      if (this.#holdsIds[i] === 0 && other.#holdsIds[i] === 0) continue;
      const decoded = own[i]!.decodeDifference(theirs[i]!);
      // The strata above i, which were decoded, hold about 2^-(i+1) of all ids.
      if (!decoded.isComplete) return Math.max(1, found) * 2 ** (i + 1);
      found += decoded.extra.length + decoded.missing.length;
    }
    return found;
  }

  /** Appends the strata to a message; an empty stratum takes a byte. */
  write(writer: MessageWriter): void {
    for (const [i, stratum] of this.#strata.entries()) {
      writer.byte(this.#holdsIds[i]!);
      if (this.#holdsIds[i] === 1) stratum.writeCells(writer);
    }
  }

  /** Reads the strata that `write` appended, with the options they were made with. */
  static read(reader: MessageReader, options: StrataOptions): StrataEstimator {
    const estimator = new StrataEstimator(options);
    for (const [i, stratum] of estimator.#strata.entries()) {
      estimator.#holdsIds[i] = reader.byte();
      if (estimator.#holdsIds[i] === 1) stratum.readCells(reader);
    }
    return estimator;
  }

  /** Frees the memory. Later calls throw an InputError. */
  dispose(): void {
    for (const stratum of this.#open ?? []) stratum.dispose();
    this.#open = undefined;
  }

  get #strata(): readonly Iblt[] {
    return this.#open ?? throwDisposed("estimator");
  }
}

/** The ids of each stratum. */
function groupByStratum({ kernels }: Workspace, ids: BigUint64Array): BigUint64Array[] {
  const words = wordsOf(ids);
  const stratumOfId = new Uint8Array(ids.length);
  const sizes = new Uint32Array(STRATA);
  for (let i = 0; i < ids.length; i++) {
    const hash = kernels.xxh64Of8(words[i * 2]!, words[i * 2 + 1]!, 0, STRATUM_SEED_HIGH);
    // Counts the trailing zeros of the hash's low word, up to 31.
    const marked = hash | 0x80000000;
    stratumOfId[i] = 31 - Math.clz32(marked & -marked);
    sizes[stratumOfId[i]!]!++;
  }
  const strata = Array.from(sizes, (size) => new BigUint64Array(size));
  const filled = new Uint32Array(STRATA);
  for (let i = 0; i < ids.length; i++) {
    const stratum = stratumOfId[i]!;
    strata[stratum]![filled[stratum]!++] = ids[i]!;
  }
  return strata;
}
