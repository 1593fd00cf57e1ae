/** The call tree of a CPU profile, as the records of runs and of the gate store it. */
import * as z from "zod";

/** The fields that identify a function. */
export const placeSchema = z.strictObject({
  /** Empty for an anonymous function. */
  name: z.string(),
  /** The source file. Empty for a built-in function. */
  file: z.string(),
  /** Null when unknown. In a comparison it is the line in the head, if the head has the function. */
  line: z.int().min(1).nullable(),
  /** The index of a WASM function in its module, by which V8 prints its machine code. Only profiles have it. */
  wasmIndex: z.int().min(0).optional(),
});

/** A function on one call path. A tree is a list of these, each after its caller. */
export const callSchema = placeSchema.extend({
  /** The index of its caller in the list, or -1. */
  parent: z.int().min(-1),
  /** Its time together with that of its callees, for each worker of a run, or for base and head. */
  totals: z.array(z.number().min(0)),
});

export type Place = z.infer<typeof placeSchema>;
export type Call = z.infer<typeof callSchema>;

/** A function with the share of its self time: in base and head, or in the only version. */
export type FunctionShares = Place & { readonly shares: readonly number[] };

/** Stands in for the call tree that early releases did not store: each function is a root. */
export function flatCalls(
  functions: readonly FunctionShares[],
  ns: readonly number[] = [],
): Call[] {
  return functions.map(({ shares, ...place }) => ({
    ...place,
    parent: -1,
    totals: shares.map((share, at) => share * (ns[at] ?? 1)),
  }));
}
