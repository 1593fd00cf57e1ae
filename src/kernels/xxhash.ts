/**
 * The XXH64 hash, in the form that is faster in this engine. V8 compiles 64-bit BigInts to machine words. The engines
 * of Bun, Safari and Firefox allocate each one, so they get pairs of 32-bit integers. Both forms give the same hashes.
 * xxhash-bigint.ts documents the functions. TypeScript version of assembly/kernels/xxhash.ts.
 */
import { isV8 } from "./is-v8.js";
import * as bigint from "./xxhash-bigint.js";
import * as halves from "./xxhash-halves.js";

const IS_V8 = isV8(globalThis);

export const xxh64 = IS_V8 ? bigint.xxh64 : halves.xxh64;
export const xxh64Start = IS_V8 ? bigint.xxh64Start : halves.xxh64Start;
export const xxh64Absorb = IS_V8 ? bigint.xxh64Absorb : halves.xxh64Absorb;
export const xxh64End = IS_V8 ? bigint.xxh64End : halves.xxh64End;
export const xxh64Of8 = IS_V8 ? bigint.xxh64Of8 : halves.xxh64Of8;
export const xxh64Of16 = IS_V8 ? bigint.xxh64Of16 : halves.xxh64Of16;
export const xxh64High = IS_V8 ? bigint.xxh64High : halves.xxh64High;
export const hashCells = IS_V8 ? bigint.hashCells : halves.hashCells;
export const addItemHash = IS_V8 ? bigint.addItemHash : halves.addItemHash;
export const removeItemHash = IS_V8 ? bigint.removeItemHash : halves.removeItemHash;
