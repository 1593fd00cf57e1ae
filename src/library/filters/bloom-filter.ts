/**
 * A Bloom filter over 64-bit hashes. Each key sets a few bits, its "probes". There are three layouts:
 * - classic spreads the probes over the whole filter, which needs the least memory;
 * - blocked puts all of a key's probes in one block;
 * - split-block (the default) splits a 256-bit block into eight words, with one probe in each. It touches one cache
 *   line per key, uses SIMD, and has Apache Parquet's bit layout.
 *
 * The base class hashes the keys. It also provides `space`: the kernels (the inner loops, in WASM or TypeScript) and
 * their memory. Names that end in `At` are byte addresses in that memory.
 */
import { checkChoice, checkNumber } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import type { BackendName } from "../../kernels/backend/backend.js";
import { formatBytes } from "../../shared/units.js";
import { refuseUnknown } from "../misuse.js";
import { Filter } from "./filter.js";
import { checkBody, pack, unpack } from "./packed.js";
import {
  cardinalityOf,
  CLASSIC_BLOCK_BITS,
  falsePositiveRate,
  RATE,
  shapeFor,
  shapeOf,
  type BloomKind,
  type BloomShape,
} from "./sizing.js";

export interface BloomFilterOptions {
  /** Number of keys for which the filter is sized. More keys raise the false-positive rate. */
  readonly items: number;
  /** Default: 0.01; ignored when `bits` is given. */
  readonly falsePositiveRate?: number;
  /** Default: "split-block". */
  readonly kind?: BloomKind;
  /** Block size of a blocked filter. Default: 512, one cache line. */
  readonly blockBits?: 64 | 256 | 512;
  /** Size in bits, rounded up to whole blocks. Overrides `falsePositiveRate`. */
  readonly bits?: number;
  /** Bits set per key. Default: the best number for the size. A split-block filter always has 8. */
  readonly probes?: number;
  readonly backend?: BackendName;
}

const KINDS = ["split-block", "blocked", "classic"] as const;
const SPLIT_BLOCK_BITS = 256;
// The valid ranges of the options. The imported RATE is that of `falsePositiveRate`.
const ITEMS = { min: 1, max: 2 ** 32, integer: true };
/** The maximum is 512 MiB, because the classic layout uses 32-bit bit indexes. */
const BITS = { min: 64, max: 2 ** 32 - 512, integer: true };
const PROBES = { min: 1, max: 32, integer: true };

export class BloomFilter extends Filter {
  readonly shape: BloomShape;
  readonly items: number;
  /** The address of the filter's bits in kernel memory. */
  readonly #at: number;
  readonly #bytes: number;

  /** @throws InputError naming the option, or when there is not enough memory */
  constructor(options: BloomFilterOptions) {
    super(options.backend ?? "wasm");
    refuseUnknown("BloomFilter", options, [
      "items",
      "falsePositiveRate",
      "kind",
      "blockBits",
      "bits",
      "probes",
      "backend",
    ]);
    this.items = checkNumber("items", options.items, ITEMS);
    this.shape = checkedShape(options);
    this.#bytes = this.shape.bits / 8;
    this.#at = this.space.allocate(this, this.#bytes);
  }

  /** Size of the filter itself. */
  get bytes(): number {
    return this.#bytes;
  }

  /** The theoretical false-positive rate with `items` keys. Default: the number that the filter was sized for. */
  expectedFalsePositiveRate(items: number = this.items): number {
    return falsePositiveRate(this.shape, items);
  }

  /** Number of distinct keys added, estimated from the bits set; Infinity when all bits are set. */
  estimateCardinality(): number {
    const ones = this.space.kernels.filterOnes(this.#at, this.#bytes) >>> 0;
    return cardinalityOf(this.shape, ones);
  }

  /**
   * Adds all keys of `other`.
   * @throws InputError unless both filters have the same shape
   */
  union(other: BloomFilter): void {
    const ownShape = shapeText(this.shape);
    const otherShape = shapeText(other.shape);
    if (ownShape !== otherShape) {
      throw new InputError(
        `union: both filters must have the same shape, got ${ownShape} and ${otherShape}`,
      );
    }
    if (other.space === this.space) {
      this.space.kernels.filterUnion(this.#at, other.#at, this.#bytes);
      return;
    }
    // The filters use different backends, so no kernel can reach both.
    const bytes = this.space.u8.subarray(this.#at, this.#at + this.#bytes);
    other.body().forEach((byte, index) => {
      bytes[index]! |= byte;
    });
  }

  clear(): void {
    this.space.kernels.filterClear(this.#at, this.#bytes);
  }

  /** A copy of the bits. For a split-block filter, this is the bitset that Parquet stores. */
  body(): Uint8Array {
    return this.space.u8.slice(this.#at, this.#at + this.#bytes);
  }

  /** Bytes for `BloomFilter.load`: header, bits, checksum. */
  serialise(): Uint8Array {
    const { kind, bits, probes, blockBits } = this.shape;
    return pack(
      { kind, numbers: [bits, probes, blockBits, this.items], body: this.body() },
      this.backend,
    );
  }

  /** @throws InputError for bytes that are truncated, altered, or of another kind */
  static load(bytes: Uint8Array, options: { readonly backend?: BackendName } = {}): BloomFilter {
    const { kind, numbers, body } = unpack(bytes, KINDS, options.backend ?? "wasm");
    const [bits, probes, blockBits, items] = numbers;
    checkBody(body, bits / 8);
    const filter = new BloomFilter({
      ...options,
      items,
      kind: kind as BloomKind,
      bits,
      probes,
      ...(kind === "blocked" ? { blockBits: blockBits as 64 | 256 | 512 } : {}),
    });
    filter.space.u8.set(body, filter.#at);
    return filter;
  }

  protected override insertHashes(hashesAt: number, count: number): void {
    const { kernels } = this.space;
    const { kind, bits, probes, blockBits } = this.shape;
    if (kind === "split-block") {
      kernels.splitInsert(this.#at, bits / SPLIT_BLOCK_BITS, hashesAt, count);
    } else if (kind === "classic") {
      kernels.classicInsert(this.#at, bits, probes, hashesAt, count);
    } else {
      const log2BlockBits = Math.log2(blockBits);
      kernels.blockedInsert(this.#at, bits / blockBits, log2BlockBits, probes, hashesAt, count);
    }
  }

  protected override queryHashes(hashesAt: number, count: number, resultsAt: number): void {
    const { kernels } = this.space;
    const { kind, bits, probes, blockBits } = this.shape;
    if (kind === "split-block") {
      kernels.splitQuery(this.#at, bits / SPLIT_BLOCK_BITS, hashesAt, count, resultsAt);
    } else if (kind === "classic") {
      kernels.classicQuery(this.#at, bits, probes, hashesAt, count, resultsAt);
    } else {
      const blocks = bits / blockBits;
      const log2BlockBits = Math.log2(blockBits);
      kernels.blockedQuery(this.#at, blocks, log2BlockBits, probes, hashesAt, count, resultsAt);
    }
  }

  /** Inserts the hashes, and writes 1 for each that was new. Only split-block has a kernel that does both at once. */
  protected override addUnseenHashes(hashesAt: number, count: number, resultsAt: number): void {
    if (this.shape.kind === "split-block") {
      const blocks = this.shape.bits / SPLIT_BLOCK_BITS;
      this.space.kernels.splitAddUnseen(this.#at, blocks, hashesAt, count, resultsAt);
    } else super.addUnseenHashes(hashesAt, count, resultsAt);
  }
}

function checkedShape(options: BloomFilterOptions): BloomShape {
  const { items, falsePositiveRate: rate = 0.01, bits, probes } = options;
  const kind = checkChoice("kind", options.kind ?? "split-block", KINDS);
  const blockBits = checkedBlockBits(kind, options.blockBits);
  const shape =
    bits === undefined
      ? shapeFor(kind, blockBits, items, checkNumber("falsePositiveRate", rate, RATE))
      : shapeOf(kind, blockBits, checkNumber("bits", bits, BITS), items);
  if (shape.bits > BITS.max) throw tooLarge(shape, items, rate);
  if (probes === undefined) return shape;
  const wanted = checkNumber("probes", probes, PROBES);
  if (kind === "split-block" && wanted !== 8) {
    throw new InputError(`probes must be 8 in a split-block filter, got ${wanted}`);
  }
  return { ...shape, probes: wanted };
}

function tooLarge({ bits }: BloomShape, items: number, rate: number): InputError {
  const classic = shapeFor("classic", CLASSIC_BLOCK_BITS, items, rate);
  const remedy =
    classic.bits > BITS.max ? "" : `; kind "classic" needs ${formatBytes(classic.bits / 8)}`;
  return new InputError(
    `${items} items at a falsePositiveRate of ${rate} need ${formatBytes(bits / 8)}, ` +
      `but the limit is ${formatBytes(BITS.max / 8)}${remedy}`,
  );
}

function checkedBlockBits(kind: BloomKind, blockBits: number | undefined): number {
  if (kind === "split-block") return SPLIT_BLOCK_BITS;
  if (kind === "classic") return CLASSIC_BLOCK_BITS;
  const wanted = blockBits ?? 512;
  if (![64, 256, 512].includes(wanted)) {
    throw new InputError(`blockBits must be one of 64, 256, 512, got ${wanted}`);
  }
  return wanted;
}

function shapeText({ kind, bits, probes, blockBits }: BloomShape): string {
  return `${kind} of ${bits} bits, ${probes} probes, blocks of ${blockBits}`;
}
