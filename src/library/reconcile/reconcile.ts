/**
 * Set reconciliation with one interface for all methods. It finds the difference of two sets of 64-bit ids, and counts
 * the messages that this takes. The caller handles the payloads of the ids.
 */
import { checkChoice, checkNumber } from "../../shared/check.js";
import type { BackendName } from "../../kernels/backend/backend.js";
import { workspace } from "../../kernels/backend/workspace.js";
import type { MerkleFanout } from "../merkle/shape.js";
import { refuseUnknown } from "../misuse.js";
import { Exchange } from "./exchange.js";
import { checkBits, type FieldBits } from "./field.js";
import { fullExchange } from "./full-exchange.js";
import { ibltExchange } from "./iblt-exchange.js";
import { placeIds, sortedIds, type Difference, type Ids } from "./id-set.js";
import { merkleExchange } from "./merkle-exchange.js";
import { CAPACITY_MAX } from "./pinsketch.js";
import { pinsketchExchange } from "./pinsketch-exchange.js";
import { rangeExchange } from "./range-exchange.js";
import { ratelessExchange } from "./rateless-exchange.js";
import type { Sides } from "./sides.js";

export const RECONCILE_METHODS = [
  "full",
  "merkle",
  "iblt",
  "rateless-iblt",
  "range",
  "pinsketch",
] as const;
export type ReconcileMethod = (typeof RECONCILE_METHODS)[number];

/** Settings of all methods. Each method reads only its own. */
export interface ReconcileSettings {
  /** full: a checksum goes first, so that equal sets cost two short messages. Default true. */
  readonly checksumFirst?: boolean;
  /** merkle: leaf count, a power of two, 2 .. 2^24. The default gives set `a` four to eight ids per leaf. */
  readonly leaves?: number;
  /** merkle: children of a node, 2 or 16; default 16. */
  readonly fanout?: MerkleFanout;
  /** merkle: levels compared in one round trip; default 1. */
  readonly levelsPerMessage?: number;
  /** iblt: expected differences, 0 .. 2^20; without it, the sides first estimate them (strata.ts). */
  readonly estimate?: number;
  /** iblt: cells for each id, 2 .. 8; default 4. */
  readonly hashes?: number;
  /** rateless-iblt: initial number of coded symbols per message, 1 .. 4096; default 16. */
  readonly symbolsPerMessage?: number;
  /** range: the number of parts into which a differing range is split, 2 .. 256; default 16. */
  readonly buckets?: number;
  /** range: a range of fewer ids is sent as a list; default twice the buckets, which is also the minimum. */
  readonly idListBelow?: number;
  /** pinsketch: bits per element, 12, 32 or 64; default 64. Below 64, ids are hashed to fit. */
  readonly bits?: FieldBits;
  /** pinsketch: capacity of the first sketch, 1 .. 2048; default 32. */
  readonly capacity?: number;
  /** Seed of the hashes of iblt, rateless-iblt and pinsketch; default 0. */
  readonly seed?: number;
}

export interface ReconcileOptions extends ReconcileSettings {
  readonly method: ReconcileMethod;
  /** Default wasm; the result is the same on both. */
  readonly backend?: BackendName;
}

export interface Reconciliation extends Difference {
  /** Bytes of all messages in both directions, including a header of 28 bytes for each. */
  readonly bytes: number;
  readonly messages: number;
  /** The number of answers that `a` waited for. A stream of answers counts once. */
  readonly roundTrips: number;
  /** Whether the method gave up and sent all ids. The costs include this. */
  readonly fellBack: boolean;
}

/**
 * Finds the difference of the sets, as seen from `a`: `missing` are the ids that only `b` has, `extra` those that only
 * `a` has, both ascending. The result is exact. If a method can be wrong, checksums of the sets verify its result. When
 * they do not match, it tries again or sends all ids.
 * @throws InputError naming the id or the setting that cannot be used
 */
export function reconcile(a: Ids, b: Ids, options: ReconcileOptions): Reconciliation {
  refuseUnknown("reconcile", options, [
    "method",
    "backend",
    "checksumFirst",
    "leaves",
    "fanout",
    "levelsPerMessage",
    "estimate",
    "hashes",
    "symbolsPerMessage",
    "buckets",
    "idListBelow",
    "bits",
    "capacity",
    "seed",
  ]);
  const method = checkChoice("method", options.method, RECONCILE_METHODS);
  const settings = checkedSettings(options);
  // The sets are copied into the memory of the backend. `owner` is only a key under which to free the copies.
  const space = workspace(options.backend ?? "wasm");
  const owner = {};
  const exchange = new Exchange(); // Carries the messages between the sides, and counts them.
  try {
    const sides = {
      space,
      exchange,
      a: placeIds(space, owner, sortedIds("a", a)),
      b: placeIds(space, owner, sortedIds("b", b)),
    };
    const found = METHODS[method](sides, settings);
    const { missing, extra } = found ?? fullExchange(sides, { checksumFirst: false });
    const { bytes, messages, roundTrips } = exchange;
    return { missing, extra, bytes, messages, roundTrips, fellBack: found === undefined };
  } finally {
    space.release(owner);
  }
}

/** A method returns undefined when it finds no verified difference. */
const METHODS: Readonly<
  Record<ReconcileMethod, (sides: Sides, settings: CheckedSettings) => Difference | undefined>
> = {
  full: fullExchange,
  merkle: merkleExchange,
  iblt: ibltExchange,
  "rateless-iblt": ratelessExchange,
  range: (sides, settings) => rangeExchange(sides, settings).difference,
  pinsketch: pinsketchExchange,
};

/** Settings with their defaults; undefined where the method decides. */
type CheckedSettings = Required<Omit<ReconcileSettings, "estimate" | "leaves">> & {
  readonly estimate: number | undefined;
  readonly leaves: number | undefined;
};

function checkedSettings(settings: ReconcileSettings): CheckedSettings {
  const { checksumFirst = true, leaves, fanout = 16, estimate, bits = 64 } = settings;
  const checkWhole = (
    name: keyof ReconcileSettings,
    { byDefault, min, max }: { byDefault: number; min: number; max: number },
  ): number => checkNumber(name, settings[name] ?? byDefault, { min, max, integer: true });
  checkBits(bits);
  const buckets = checkWhole("buckets", { byDefault: 16, min: 2, max: 256 });
  return {
    checksumFirst,
    leaves,
    fanout,
    levelsPerMessage: checkWhole("levelsPerMessage", { byDefault: 1, min: 1, max: 25 }),
    estimate:
      estimate === undefined
        ? undefined
        : checkWhole("estimate", { byDefault: 0, min: 0, max: 2 ** 20 }),
    hashes: checkWhole("hashes", { byDefault: 4, min: 2, max: 8 }),
    symbolsPerMessage: checkWhole("symbolsPerMessage", { byDefault: 16, min: 1, max: 4096 }),
    buckets,
    idListBelow: checkWhole("idListBelow", {
      byDefault: 2 * buckets,
      min: 2 * buckets,
      max: 2 ** 20,
    }),
    bits,
    capacity: checkWhole("capacity", { byDefault: 32, min: 1, max: CAPACITY_MAX }),
    seed: checkWhole("seed", { byDefault: 0, min: 0, max: 2 ** 32 - 1 }),
  };
}
