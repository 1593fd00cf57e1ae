/**
 * The record of WASM beside TypeScript: phases of a start, tiers of V8, three scopes, the boundary, memory and
 * the module's size. Times are nanoseconds, sizes bytes; raw samples are beside every figure made of them.
 */
import { z } from "zod";
import { environmentSchema, RECORD_SCHEMA } from "../head.js";

const time = z.number().min(0);
/** Of a kernel or a way to start: it becomes part of ids in the page. */
const name = z.string().regex(/^[a-z0-9-]{1,40}$/);
const interval = z.tuple([z.number().nullable(), z.number().nullable()]);
const digest = z.string().regex(/^[0-9a-f]{16}$/);

export const WASM_PARTS = ["phases", "scopes", "boundary", "memory", "size"] as const;
export const WASM_SCOPES = ["compute", "call", "end-to-end"] as const;
/** In the order in which they come; `compile` of TypeScript is to load and run its bundle. */
export const WASM_PHASES = [
  "read",
  "compile",
  "instantiate",
  "first-call",
  "steady",
  "marshal-in",
  "marshal-out",
] as const;

/** Samples in time order, one of each process; the median with its interval (BCa, 95 %). */
const sampledSchema = z.strictObject({ ns: z.array(time).min(1), median: time, ci95: interval });
/** Time over time, paired by round: geometric mean and Student's interval of the logarithm. */
const ratioSchema = z.strictObject({ ratio: z.number().positive(), ci95: interval });

/** One way to start V8. */
const variantSchema = z.strictObject({
  /** "default", "lazy-off", "baseline-only", "optimiser-only". */
  name,
  flags: z.array(z.string()),
  /** What it is for, or why it could not be run. */
  note: z.string(),
  available: z.boolean(),
});

const startSchema = z.strictObject({
  kernel: name,
  arm: z.enum(["wasm", "ts"]),
  variant: name,
  digest,
  /** Tier of the timed export after the warm-up, asked in a process that is not timed; null: of TypeScript. */
  tier: z.enum(["baseline", "top", "unknown"]).nullable(),
  phases: z
    .array(sampledSchema.extend({ phase: z.enum(WASM_PHASES) }))
    .refine((all) => WASM_PHASES.every((wanted) => all.some(({ phase }) => phase === wanted)), {
      message: `each of ${WASM_PHASES.join(", ")} must be there`,
    }),
  /** Steady time over that of `default`. */
  overDefault: ratioSchema.nullable(),
  /** Steady time of TypeScript over this one's; null where flags are not those of production. */
  tsOver: ratioSchema.nullable(),
});

const timedBackendSchema = <N extends string>(variant: N) =>
  sampledSchema.extend({ name: z.literal(variant), digest });

const scopeRowSchema = z.strictObject({
  kernel: name,
  scope: z.enum(WASM_SCOPES),
  /** Bytes that pass the boundary in one operation, both ways. */
  bytes: z.int().min(0),
  /** Time of one operation: the median block of each round. */
  arms: z.tuple([timedBackendSchema("wasm"), timedBackendSchema("ts")]),
  /** Time of TypeScript over time of WASM: above 1, WASM is faster. */
  tsOverWasm: ratioSchema,
});

const lineSchema = z.strictObject({
  /** Nanoseconds of a call. */
  c0: z.number(),
  c0Ci95: interval,
  /** Nanoseconds of a byte. */
  c1: z.number(),
  c1Ci95: interval,
  /** Weighted squares around the line over the degrees of freedom: about 1 where it fits. */
  chiSquare: z.number().nullable(),
});

const boundarySchema = z.strictObject({
  kernel: name,
  /** What one operation does. */
  title: z.string(),
  points: z.array(scopeRowSchema.omit({ kernel: true, scope: true })),
  wasm: lineSchema.nullable(),
  ts: lineSchema.nullable(),
  /** Where the lines cross: WASM is faster always, never, or on one side of `bytes`. */
  breakEven: z
    .strictObject({
      wasmFaster: z.enum(["always", "never", "above", "below"]),
      bytes: z.number().min(0).nullable(),
    })
    .nullable(),
  /** Smallest measured size from which on every interval has WASM faster. */
  surelyFasterFrom: z.int().min(0).nullable(),
  /** Of time t in bytes n, fitted to ln t = a + b ln n over sizes from 1 KiB on. */
  exponents: z
    .strictObject({
      wasm: z.strictObject({ b: z.number(), ci95: interval }),
      ts: z.strictObject({ b: z.number(), ci95: interval }),
    })
    .nullable(),
});

const memoryRowSchema = z.strictObject({
  kernel: name,
  backend: z.enum(["wasm", "ts"]),
  /** Bytes that the work asks for: its state and its results. */
  workBytes: z.int().min(0),
  pagesBefore: z.int().min(0),
  pagesAfter: z.int().min(0),
  grows: z.int().min(0),
  /** Of all growths of one process. */
  grow: sampledSchema,
  /** Held by the allocator: at work, and when all was disposed of. */
  liveBytes: z.int().min(0),
  liveBytesEnd: z.int().min(0),
  /** Buffers outside the JavaScript heap, by V8; a shared linear memory is not among them. */
  externalBefore: z.int().min(0),
  externalAfter: z.int().min(0),
});

const moduleSizeSchema = z.strictObject({
  file: z.string(),
  rawBytes: z.int().min(0),
  gzipBytes: z.int().min(0),
  brotliBytes: z.int().min(0),
  /** In the order of the file, headers included: they add up to rawBytes. */
  sections: z.array(z.strictObject({ name: z.string(), bytes: z.int().min(0) })),
  /** Largest first; null: it is neither exported nor named. */
  functions: z.array(z.strictObject({ name: z.string().nullable(), bytes: z.int().min(0) })),
});

const share = z.number().min(0).max(1);
/** Of the time of the WASM side: within the module, in the glue, and for entering the module. They add up to 1. */
const sharesSchema = z.strictObject({ computing: share, copying: share, calling: share });

/** Of `hearsay wasm FOLDER`. Its times are the one entry of `boundary`, whose `bytes` are sizes in `unit`. */
const functionSchema = z.strictObject({
  name: z.string(),
  folder: z.string(),
  unit: z.string(),
  /** What the WASM side was loaded from. given: the file of inputs exports the function itself. */
  kind: z.enum(["given", "JavaScript", "AssemblyScript", "module"]),
  loader: z.enum(["node", "vite"]),
  sizes: z.array(
    z.strictObject({
      size: z.int().min(0),
      /** Number of inputs for which both sides gave equal results. */
      inputs: z.int().min(0),
      shares: sharesSchema.nullable(),
      /** Bytes that a call allocates in JavaScript. */
      allocated: z.strictObject({ wasm: z.number(), ts: z.number() }).nullable(),
    }),
  ),
  /** To import the side and instantiate its module, and its first call at the smallest size. */
  starts: z.array(
    z.strictObject({
      arm: z.enum(["wasm", "ts"]),
      load: sampledSchema.nullable(),
      firstCall: sampledSchema,
    }),
  ),
  /** Linear memory: when the module was instantiated, and after calls at all sizes. */
  memory: z.strictObject({ startBytes: z.int().min(0), endBytes: z.int().min(0) }).nullable(),
  /** Warnings, one line each. */
  notes: z.array(z.string()),
});

export const wasmRecordSchema = z.strictObject({
  schema: z.literal(RECORD_SCHEMA),
  kind: z.literal("wasm"),
  id: z.string(),
  createdAt: z.string(),
  status: z.enum(["complete", "partial"]),
  command: z.string(),
  environment: environmentSchema,
  seed: z.int(),
  /** Processes of each start, rounds of each row. */
  samples: z.int().min(1),
  rounds: z.int().min(1),
  /** What was asked for. */
  parts: z.array(z.enum(WASM_PARTS)),
  variants: z.array(variantSchema),
  starts: z.array(startSchema),
  scopes: z.array(scopeRowSchema),
  boundary: z.array(boundarySchema),
  memory: z.array(memoryRowSchema),
  size: z
    .strictObject({ module: moduleSizeSchema, against: moduleSizeSchema.nullable() })
    .nullable(),
  function: functionSchema.optional(),
});

export type WasmPart = (typeof WASM_PARTS)[number];
export type WasmScope = (typeof WASM_SCOPES)[number];
export type WasmPhase = (typeof WASM_PHASES)[number];
export type Sampled = z.infer<typeof sampledSchema>;
export type Ratio = z.infer<typeof ratioSchema>;
export type WasmVariant = z.infer<typeof variantSchema>;
export type WasmStart = z.infer<typeof startSchema>;
export type ScopeRow = z.infer<typeof scopeRowSchema>;
export type BoundaryLine = z.infer<typeof lineSchema>;
export type Boundary = z.infer<typeof boundarySchema>;
export type MemoryRow = z.infer<typeof memoryRowSchema>;
export type ModuleSize = z.infer<typeof moduleSizeSchema>;
export type Shares = z.infer<typeof sharesSchema>;
export type WasmFunction = z.infer<typeof functionSchema>;
export type WasmRecord = z.infer<typeof wasmRecordSchema>;
