/** Numeric ranges shared by several settings. */

/** Node ids are u32, and one value stays free to mean "no node". */
export const NODES_MAX = 0xffff_fffe;

export const share = { kind: "number", range: { min: 0, max: 1 } } as const;
export const count = { kind: "number", range: { min: 1, max: NODES_MAX, integer: true } } as const;
export const index = { kind: "number", range: { min: 0, max: NODES_MAX, integer: true } } as const;
