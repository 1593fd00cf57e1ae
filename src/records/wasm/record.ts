/**
 * The record of `hearsay wasm`, which compares WASM with TypeScript: start-up phases, V8 tiers, speed at three scopes
 * (WASM_SCOPES), the cost of crossing the JS-WASM boundary, memory and module size. Times are in ns, sizes in bytes.
 * A record describes hearsay's own kernels, a user's function (`function`), or functions in several `engines`.
 *
 * The two "sides" are WASM and TypeScript. Fields that name a side are called `arm` or `backend`. Timing proceeds in
 * rounds. Each round times several blocks of calls of both sides, and yields one sample per side. Each figure is stored
 * with its raw samples.
 */
import * as z from "zod";
import { roundPartsSchema } from "../round-parts.js";
import { measuredFields, RECORD_SCHEMA } from "../head.js";
import { amountsSchema } from "../timing/task-facts.js";

const time = z.number().min(0);
/** The name of a kernel or of a V8 configuration. It becomes part of ids in the page. */
const name = z.string().regex(/^[a-z0-9-]{1,40}$/);
/** The lower and upper bound of a confidence interval. */
const interval = z.tuple([z.number().nullable(), z.number().nullable()]);
/** A hash of a kernel's results, which shows whether both sides computed the same. */
const digest = z.string().regex(/^[0-9a-f]{16}$/);

/** The groups of measurements that a user can ask for. */
export const WASM_PARTS = ["phases", "scopes", "boundary", "memory", "size"] as const;
/** What a time includes: the kernel alone, the kernel with copying, or everything as a user calls it. */
export const WASM_SCOPES = ["compute", "call", "end-to-end"] as const;
/**
 * The phases of using a kernel. "steady" is a call after the warm-up, and the "marshal" phases copy data in and out.
 * For TypeScript, "compile" is loading and running its bundle.
 */
export const WASM_PHASES = [
  "read",
  "compile",
  "instantiate",
  "first-call",
  "steady",
  "marshal-in",
  "marshal-out",
] as const;

/** Samples in time order, one from each process, and their median with its 95 % BCa bootstrap interval. */
const sampledSchema = z.strictObject({ ns: z.array(time).min(1), median: time, ci95: interval });
/** A ratio of two times: the geometric mean of each round's ratio, with a t-interval computed on the logarithms. */
const ratioSchema = z.strictObject({ ratio: z.number().positive(), ci95: interval });

/** One configuration of V8. */
const variantSchema = z.strictObject({
  /** "default", "lazy-off", "baseline-only", "optimiser-only". */
  name,
  flags: z.array(z.string()),
  /** Its purpose, or why it could not be run. */
  note: z.string(),
  available: z.boolean(),
});

/** The start-up of one kernel on one side, under one V8 configuration (`variant`). */
const startSchema = z.strictObject({
  kernel: name,
  arm: z.enum(["wasm", "ts"]),
  variant: name,
  digest,
  /** The tier of the timed export after the warm-up, read in a process that is not timed. Null for TypeScript. */
  tier: z.enum(["baseline", "top", "unknown"]).nullable(),
  phases: z
    .array(sampledSchema.extend({ phase: z.enum(WASM_PHASES) }))
    .refine((all) => WASM_PHASES.every((wanted) => all.some(({ phase }) => phase === wanted)), {
      message: `each of the phases ${WASM_PHASES.join(", ")} must be present`,
    }),
  /** This configuration's steady-state time divided by that of `default`. */
  overDefault: ratioSchema.nullable(),
  /** "TypeScript over this": its steady-state time divided by this entry's. Null except for WASM without V8 flags. */
  tsOver: ratioSchema.nullable(),
});

const timedSideSchema = <N extends string>(backend: N) =>
  sampledSchema.extend({ name: z.literal(backend), digest });

/** The speed of one kernel at one scope, on both sides. */
const scopeRowSchema = z.strictObject({
  kernel: name,
  scope: z.enum(WASM_SCOPES),
  /** Bytes that cross the boundary in one operation, both ways. */
  bytes: z.int().min(0),
  /** The time of one operation. A round's sample comes from its median block. */
  arms: z.tuple([timedSideSchema("wasm"), timedSideSchema("ts")]),
  /** Time of TypeScript divided by time of WASM: above 1, WASM is faster. */
  tsOverWasm: ratioSchema,
});

/** A line fitted to the times of a call: time = c0 + c1 * bytes. */
const lineSchema = z.strictObject({
  /** The fixed cost of a call, in nanoseconds. */
  c0: z.number(),
  c0Ci95: interval,
  /** The cost of each byte, in nanoseconds. */
  c1: z.number(),
  c1Ci95: interval,
  /** The reduced chi-square of the line: about 1 when it fits. */
  chiSquare: z.number().nullable(),
});

/**
 * The time of a call by the bytes that cross the boundary: the measured points, and a fitted line per side.
 * For a user's function, the fields named `bytes` hold the size of the input instead, counted in `function.unit`.
 */
const boundarySchema = z.strictObject({
  kernel: name,
  /** The description of one operation. */
  title: z.string(),
  points: z.array(scopeRowSchema.omit({ kernel: true, scope: true })),
  wasm: lineSchema.nullable(),
  ts: lineSchema.nullable(),
  /** Where the fitted lines cross. WASM is faster always, never, or on one side of `bytes`. */
  breakEven: z
    .strictObject({
      wasmFaster: z.enum(["always", "never", "above", "below"]),
      bytes: z.number().min(0).nullable(),
    })
    .nullable(),
  /** The smallest measured size from which all intervals show that WASM is faster. */
  surelyFasterFrom: z.int().min(0).nullable(),
  /** The exponents b of the fit ln t = a + b ln n, for time t and n bytes, over sizes from 1 KiB on. */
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
  /** Bytes that the work needs: its state and its results. */
  workBytes: z.int().min(0),
  /** The 64 KiB pages of linear memory before and after the work. `grows` counts how often the memory grew. */
  pagesBefore: z.int().min(0),
  pagesAfter: z.int().min(0),
  grows: z.int().min(0),
  /** The time of all memory growths in one process. */
  grow: sampledSchema,
  /** The bytes that the allocator holds during the work, and after everything was disposed of. */
  liveBytes: z.int().min(0),
  liveBytesEnd: z.int().min(0),
  /** The bytes of buffers outside the JavaScript heap, as V8 reports them. A shared linear memory is not included. */
  externalBefore: z.int().min(0),
  externalAfter: z.int().min(0),
});

const moduleSizeSchema = z.strictObject({
  file: z.string(),
  rawBytes: z.int().min(0),
  gzipBytes: z.int().min(0),
  brotliBytes: z.int().min(0),
  /** The sections in file order. Their sizes include headers, and add up to rawBytes. */
  sections: z.array(z.strictObject({ name: z.string(), bytes: z.int().min(0) })),
  /** The functions, the largest first. The name is null for one that is neither exported nor named. */
  functions: z.array(z.strictObject({ name: z.string().nullable(), bytes: z.int().min(0) })),
});

const share = z.number().min(0).max(1);
/** Shares of the WASM side's time, which add up to 1: in the module, in its JavaScript wrapper, and entering it. */
const sharesSchema = z.strictObject({ computing: share, copying: share, calling: share });

/** The kinds of work that the samples of a profile are sorted into. */
export const TIME_PARTS = [
  "computing",
  "copying",
  "strings",
  "memory",
  "calling",
  "other",
] as const;

const sideProfileSchema = z.strictObject({
  /** The share of each kind of work. The shares add up to 1. */
  parts: z.record(z.enum(TIME_PARTS), share),
  /** The part of "calling" that is spent in calls from WebAssembly into JavaScript. Absent if there is none. */
  importShare: share.optional(),
  /** The functions with the most self time, the hottest first. `place` is a file and line, such as "f.ts:3". */
  functions: z.array(
    z.strictObject({ name: z.string(), place: z.string(), part: z.enum(TIME_PARTS), share }),
  ),
});

/**
 * One change that --why tries on the WASM side, such as a compiler flag, timed alone. A gain is the time without the
 * change divided by the time with it.
 */
const triedSchema = z.strictObject({
  id: name,
  title: z.string(),
  /** The trade-off that this change requires of the user, or null if there is none. */
  price: z.string().nullable(),
  /** A change has "failed" if it does not compile, traps, or gives different results. */
  status: z.enum(["timed", "same-code", "failed"]),
  failure: z.string().nullable(),
  /** A rough gain from a few rounds, used only to select the changes to measure again. */
  firstGain: z.number().positive().nullable(),
});

/**
 * --why combines the promising changes step by step. A step adds one change to those of the last step that was kept,
 * and is timed against that step in new rounds.
 */
const stepSchema = z.strictObject({
  id: name,
  /** All changes of this step. */
  changes: z.array(name),
  gain: ratioSchema.nullable(),
  failure: z.string().nullable(),
  /** Whether the step is kept, which requires equal results at all sizes and a gain whose interval lies above 1. */
  isKept: z.boolean(),
  /** Whether the arguments and the result stay in the module's memory. */
  isResident: z.boolean(),
  /** The time of TypeScript divided by that of this step, from further rounds. Null unless the step is recommended. */
  tsOverWasm: ratioSchema.nullable(),
  /** The source lines that apply this step, each with its file, relative to the folder in which the command ran. */
  edits: z.array(z.strictObject({ file: z.string(), line: z.string() })),
});

/** The result of --why, at one size. It times changes to the WASM side: alone (`tried`), then combined (`steps`). */
const whySchema = z.strictObject({
  size: z.int().min(0),
  tried: z.array(triedSchema),
  steps: z.array(stepSchema),
  /** A profile is null if the side has none. */
  profiles: z.strictObject({
    wasm: sideProfileSchema.nullable(),
    ts: sideProfileSchema.nullable(),
  }),
  /** The hot lines that convert integers to f64 and back, each as "file:line". */
  conversions: z.array(z.string()).optional(),
});

const toolchainSchema = z.enum(["rust", "emscripten", "go", "assemblyscript"]);

/**
 * The result of `hearsay wasm FOLDER`, for a user's function. Its times are stored in the record's `boundary`, as the
 * only entry. There, the fields named `bytes` hold the size of the input, counted in this result's `unit`.
 */
const functionSchema = z.strictObject({
  name: z.string(),
  folder: z.string(),
  /** The folder as the command named it. */
  path: z.string().optional(),
  /** Whether the arguments were already in the module's memory before a timed call, and the result stayed there. */
  isResident: z.boolean().optional(),
  /** NODE_ENV in the timed processes, or null if it was not set. */
  nodeEnv: z.string().nullable().optional(),
  /** Whether both sides were pinned to one core. */
  isPinned: z.boolean().optional(),
  /** What the size of an input counts. */
  unit: z.string(),
  /** Where the WASM side comes from. It is "given" if the user's file of inputs also exports the WASM function. */
  kind: z.enum(["given", "JavaScript", "AssemblyScript", "module"]),
  loader: z.enum(["node", "vite"]),
  sizes: z.array(
    z.strictObject({
      size: z.int().min(0),
      /** Number of inputs for which both sides gave equal results. */
      inputs: z.int().min(0),
      /** Only those of the largest size hold. Old records have them at every size. */
      shares: sharesSchema.nullable(),
      /** The calls from WebAssembly into JavaScript, per call at the largest size. */
      importCalls: z.number().min(0).optional(),
      /** Bytes that a call allocates in JavaScript. */
      allocated: z.strictObject({ wasm: z.number(), ts: z.number() }).nullable(),
      // The optional fields `items` and `bytes`: how much data one call processes.
      ...amountsSchema.shape,
    }),
  ),
  /** Set if the sizes have no `shares`, because a profile has contradicted them. */
  isSplitContradicted: z.literal(true).optional(),
  /** The calls into JavaScript at the largest size: the most frequent import, and their share of a profile. */
  imports: z.strictObject({ mostCalled: z.string(), share: share.nullable() }).optional(),
  /** What the module's bytes show: its toolchain, and what suggests that it was built without optimisation. */
  build: z
    .strictObject({ toolchain: toolchainSchema, debugSign: z.string().optional() })
    .optional(),
  /** The time to import the side and instantiate its module, and that of its first call. */
  starts: z.array(
    z.strictObject({
      arm: z.enum(["wasm", "ts"]),
      load: sampledSchema.nullable(),
      firstCall: sampledSchema,
    }),
  ),
  /** The size of the first call. If absent, it was the smallest size. */
  firstCallSize: z.int().min(0).optional(),
  /** Linear memory: when the module was instantiated, and after calls at all sizes. */
  memory: z
    .strictObject({
      startBytes: z.int().min(0),
      endBytes: z.int().min(0),
      /**
       * The bytes by which each call grows the memory, at the smallest size that leaks. It is 0 if the memory stops
       * growing, and null if there were too few calls to tell.
       */
      growthBytes: z.number().min(0).nullable().optional(),
    })
    .nullable(),
  /**
   * Beside a function `f`, the module may export `fPlain`, a line-by-line port of the TypeScript function. This is the
   * time of TypeScript divided by that of the port, at the largest size.
   */
  plain: ratioSchema.optional(),
  why: whySchema.optional(),
  /** Warnings, one line each. */
  notes: z.array(z.string()),
});

export const ENGINE_KINDS = ["node", "bun", "chromium", "firefox"] as const;

/** One function in one engine. */
const engineRowSchema = z.strictObject({
  engine: z.enum(ENGINE_KINDS),
  version: z.string(),
  /** Its name and short version, unique among the engines of a record: "Node 24.16". */
  label: z.string(),
  /**
   * A row is "skipped" if the function needs Node, "failed" after an error, a crash or a hang, and "differs" if the
   * results are not equal.
   */
  status: z.enum(["timed", "skipped", "failed", "differs"]),
  /** Why it was not timed. */
  reason: z.string().optional(),
  /** Only in records of 1.3.0: something other than the gain from WASM that affects the ratios. */
  caveat: z.string().optional(),
  /** The number of inputs for which the results were equal, at the size that had the fewest inputs. */
  inputs: z.int().min(0),
  /** One sample per process. A size whose times settled in no process is absent. */
  points: z.array(
    z.strictObject({
      size: z.int().min(0),
      wasm: sampledSchema,
      ts: sampledSchema,
      tsOverWasm: ratioSchema,
    }),
  ),
});

/** One function in all engines. */
const enginesSchema = z.strictObject({
  name: z.string(),
  unit: z.string(),
  sizes: z.array(z.int().min(0)).min(1),
  rows: z.array(engineRowSchema),
});

/**
 * The gossip round of `npm start` in all engines. Its only size is the number of nodes that was asked for. A timed row
 * has one point, with the nodes that the engine ran. A sample is one trial's time.
 */
const wholeRoundSchema = enginesSchema.extend({
  /** The text of --run. Without it, this is the round of `npm start`. */
  run: z.string().optional(),
  rows: z.array(
    engineRowSchema.extend({
      span: roundPartsSchema.shape.span,
      /** The processes that the samples come from. Old records lack it, and had one. */
      processes: z.int().min(1).optional(),
      /** The threads of each backend. */
      workers: z.int().min(1).optional(),
      /** The digest of all its trials, which equals that of `hearsay run`. */
      digest: digest.optional(),
      /** Why it ran fewer nodes than were asked for. */
      shrunkBecause: z.string().optional(),
    }),
  ),
});

export const wasmRecordSchema = z.strictObject({
  schema: z.literal(RECORD_SCHEMA),
  kind: z.literal("wasm"),
  ...measuredFields,
  seed: z.int(),
  /** The number of processes for each entry of `starts`. */
  samples: z.int().min(1),
  /** The number of timed rounds for each row. */
  rounds: z.int().min(1),
  /** The parts that the user asked for. */
  parts: z.array(z.enum(WASM_PARTS)),
  variants: z.array(variantSchema),
  starts: z.array(startSchema),
  scopes: z.array(scopeRowSchema),
  boundary: z.array(boundarySchema),
  memory: z.array(memoryRowSchema),
  /** The size of the module, and that of the module which --against names for comparison. */
  size: z
    .strictObject({ module: moduleSizeSchema, against: moduleSizeSchema.nullable() })
    .nullable(),
  function: functionSchema.optional(),
  /** The result of --engine: one entry per function. */
  engines: z.array(enginesSchema).optional(),
  wholeRound: wholeRoundSchema.optional(),
  /** The share of its time in which a probe between the measurements waited for a core. Absent in old records. */
  waitedShare: z.number().min(0).max(1).optional(),
  /** Set if the record has only whole rounds, and their times exclude the wait for a core. */
  clock: z.literal("running").optional(),
  /** With --engine: NODE_ENV in all engines, or null if it was not set. */
  nodeEnv: z.string().nullable().optional(),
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
export type Toolchain = z.infer<typeof toolchainSchema>;
export type WasmFunction = z.infer<typeof functionSchema>;
export type WasmRecord = z.infer<typeof wasmRecordSchema>;
export type EngineKind = (typeof ENGINE_KINDS)[number];
export type EngineRow = z.infer<typeof engineRowSchema>;
export type FunctionInEngines = z.infer<typeof enginesSchema>;
export type RoundInEngines = z.infer<typeof wholeRoundSchema>;
export type Why = z.infer<typeof whySchema>;
export type TriedChange = z.infer<typeof triedSchema>;
export type WhyStep = z.infer<typeof stepSchema>;
export type SideProfile = z.infer<typeof sideProfileSchema>;
export type TimePart = (typeof TIME_PARTS)[number];

/** All that a record has timed in several engines, the whole round first. */
export function subjectsInEngines({ wholeRound, engines = [] }: WasmRecord): FunctionInEngines[] {
  return wholeRound === undefined ? engines : [wholeRound, ...engines];
}
