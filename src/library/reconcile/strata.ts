/**
 * Strata estimator (Eppstein et al. 2011, section 3.1): estimates the size of a set difference with no prior knowledge.
 *
 * The ids are divided into "strata": stratum i holds those whose hash has i trailing zeros, a share of 2^-(i+1). Each
 * stratum is a small invertible Bloom lookup table (IBLT). Two such tables can be "decoded" into the ids that only one
 * of them has, but only if those ids are few. The strata of two sets are decoded from the sparsest down. When one fails
 * to decode, the count so far is scaled up.
 */
import type { BackendName } from "../../kernels/backend/backend.js";
import { workspace, type Workspace } from "../../kernels/backend/workspace.js";
import { throwDisposed, refuseUnknown } from "../misuse.js";
import { Iblt } from "./iblt.js";
import { idArray, wordsOf, type Ids } from "./id-set.js";
import type { MessageReader, MessageWriter } from "../message.js";

/** 32 strata of 80 cells each, as in section 5 of the paper. */
const STRATA = 32;
const STRATUM_CELLS = 80;
/** The high half of the 64-bit seed of the hash that assigns ids to strata. */
const STRATUM_SEED_HIGH = 2;

export interface StrataOptions {
  /** The seed of the tables, as in Iblt. Default: 0. */
  readonly seed?: number;
  /** Default wasm. */
  readonly backend?: BackendName;
}

export class StrataEstimator {
  readonly backend: BackendName;
  #strataUntilDisposed: readonly Iblt[] | undefined;
  /** 1 for each stratum that is not empty. */
  readonly #holdsIds = new Uint8Array(STRATA);

  constructor(options: StrataOptions = {}) {
    refuseUnknown("StrataEstimator", options, ["seed", "backend"]);
    const { seed = 0, backend = "wasm" } = options;
    this.backend = backend;
    const table = { cells: STRATUM_CELLS, seed, backend };
    this.#strataUntilDisposed = Array.from({ length: STRATA }, () => new Iblt(table));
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

  /** Appends the strata to a message; each is a byte from `#holdsIds`, and then its cells unless it is empty. */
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
    for (const stratum of this.#strataUntilDisposed ?? []) stratum.dispose();
    this.#strataUntilDisposed = undefined;
  }

  get #strata(): readonly Iblt[] {
    return this.#strataUntilDisposed ?? throwDisposed("estimator");
  }
}

/** The ids of each stratum. */
function groupByStratum({ kernels }: Workspace, ids: BigUint64Array): BigUint64Array[] {
  const words = wordsOf(ids);
  const stratumOfId = new Uint8Array(ids.length);
  const sizes = new Uint32Array(STRATA);
  for (let i = 0; i < ids.length; i++) {
    // The kernel takes the id as two 32-bit words, and returns the low 32 bits of its hash.
    const hash = kernels.xxh64Of8(words[i * 2]!, words[i * 2 + 1]!, 0, STRATUM_SEED_HIGH);
    stratumOfId[i] = trailingZeros(hash);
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

/** The number of trailing zero bits of a 32-bit word, but at most 31, which is the last stratum. */
function trailingZeros(word: number): number {
  const withTopBit = word | 0x80000000;
  const lowestSetBit = withTopBit & -withTopBit;
  return 31 - Math.clz32(lowestSetBit);
}
