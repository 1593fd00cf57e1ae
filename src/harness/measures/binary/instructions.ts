/**
 * Splits a WebAssembly function into basic blocks, so that the instructions it executes can be counted block by block.
 * Instructions are decoded only far enough to know where each ends, and which ones may jump. The encoding is that of
 * the core specification (release 3.0, 5.4), with threads and the earlier form of exceptions.
 */
import { Cursor } from "../../../shared/wasm/cursor.js";

/** A run is a basic block: instructions that always run together. Only the first can be a jump target. */
export interface Run {
  /** The offset of the first instruction in the function body. */
  readonly at: number;
  /** The number of instructions, not counting those that produce no machine code. */
  readonly steps: number;
}

/** Opcodes by name. `first…` and `last…` are the ends of a range. The two-byte opcodes include their prefix. */
const OP = {
  unreachable: 0x00,
  nop: 0x01,
  block: 0x02,
  loop: 0x03,
  if: 0x04,
  else: 0x05,
  try: 0x06,
  catch: 0x07,
  throw: 0x08,
  rethrow: 0x09,
  throwRef: 0x0a,
  end: 0x0b,
  br: 0x0c,
  brIf: 0x0d,
  brTable: 0x0e,
  return: 0x0f,
  call: 0x10,
  callIndirect: 0x11,
  returnCall: 0x12,
  returnCallIndirect: 0x13,
  callRef: 0x14,
  returnCallRef: 0x15,
  delegate: 0x18,
  catchAll: 0x19,
  drop: 0x1a,
  select: 0x1b,
  typedSelect: 0x1c,
  tryTable: 0x1f,
  localGet: 0x20,
  localSet: 0x21,
  localTee: 0x22,
  globalGet: 0x23,
  globalSet: 0x24,
  tableGet: 0x25,
  tableSet: 0x26,
  firstLoad: 0x28,
  lastStore: 0x3e,
  memorySize: 0x3f,
  memoryGrow: 0x40,
  i32Const: 0x41,
  i64Const: 0x42,
  f32Const: 0x43,
  f64Const: 0x44,
  firstNumeric: 0x45,
  lastNumeric: 0xc4,
  refNull: 0xd0,
  refIsNull: 0xd1,
  refFunc: 0xd2,
  refEq: 0xd3,
  refAsNonNull: 0xd4,
  brOnNull: 0xd5,
  brOnNonNull: 0xd6,
  brOnCast: 0xfb18,
  brOnCastFail: 0xfb19,
};
/** First bytes that select a family of instructions. A sub-opcode follows, which selects one of the family. */
const PREFIX = { structsAndArrays: 0xfb, memoriesAndTables: 0xfc, vector: 0xfd, atomic: 0xfe };
/** Sub-opcodes after the atomic prefix. */
const ATOMIC = { fence: 0x03, last: 0x4e };
/** The multiplier of the 32-bit FNV hash. */
const FNV_PRIME = 0x01000193;

/** Opcodes that produce no machine code. They are not counted as steps. */
const UNCOUNTED = new Set([
  OP.nop,
  OP.block,
  OP.loop,
  OP.else,
  OP.try,
  OP.catch,
  OP.end,
  OP.delegate,
  OP.catchAll,
  OP.tryTable,
]);
/** Opcodes that end a run, because the next instruction may be skipped or be a jump target. */
const ENDS_RUN = new Set([
  OP.unreachable,
  OP.loop,
  OP.if,
  OP.else,
  OP.catch,
  OP.throw,
  OP.rethrow,
  OP.throwRef,
  OP.end,
  OP.br,
  OP.brIf,
  OP.brTable,
  OP.return,
  OP.returnCall,
  OP.returnCallIndirect,
  OP.returnCallRef,
  OP.delegate,
  OP.catchAll,
  OP.brOnNull,
  OP.brOnNonNull,
  OP.brOnCast,
  OP.brOnCastFail,
]);
const OPENS_BLOCK = new Set([OP.block, OP.loop, OP.if, OP.try, OP.tryTable]);
/** Opcodes that call a function without naming it, or that name one without calling it. */
const INDIRECT = new Set([
  OP.callIndirect,
  OP.returnCallIndirect,
  OP.callRef,
  OP.returnCallRef,
  OP.refFunc,
]);
/** Opcodes with one LEB128 operand, such as an index, a label or an integer constant. */
const ONE_NUMBER = new Set([
  OP.catch,
  OP.throw,
  OP.rethrow,
  OP.br,
  OP.brIf,
  OP.call,
  OP.returnCall,
  OP.callRef,
  OP.returnCallRef,
  OP.delegate,
  OP.localGet,
  OP.localSet,
  OP.localTee,
  OP.globalGet,
  OP.globalSet,
  OP.tableGet,
  OP.tableSet,
  OP.memorySize,
  OP.memoryGrow,
  OP.i32Const,
  OP.i64Const,
  OP.refNull,
  OP.refFunc,
  OP.brOnNull,
  OP.brOnNonNull,
]);
/** Opcodes without operands, apart from the numeric ones. */
const NO_OPERANDS = new Set([
  OP.unreachable,
  OP.nop,
  OP.else,
  OP.throwRef,
  OP.end,
  OP.return,
  OP.catchAll,
  OP.drop,
  OP.select,
  OP.refIsNull,
  OP.refEq,
  OP.refAsNonNull,
]);
/**
 * The number of LEB128 operands of prefixed instructions, with one digit for each sub-opcode, from 0 upwards. For
 * example, memory.init is sub-opcode 8 of `memoriesAndTables` and has two operands, so the digit at index 8 is "2".
 */
const OPERAND_COUNTS: Readonly<Record<number, string>> = {
  [PREFIX.structsAndArrays]: "1122221122211110122211114400000",
  [PREFIX.memoriesAndTables]: "000000002121212111",
};

/**
 * Splits a function into runs, and hashes it in the same pass. The hash covers the opcodes and the stable operands, so
 * it stays the same when other parts of the module change.
 * @param body the locals and the instructions of a function
 * @returns the runs, and the hash as `code`
 * @throws Error for an instruction that is not known
 */
export function runsOf(body: Uint8Array): { readonly runs: readonly Run[]; readonly code: number } {
  const cursor = afterLocals(body);
  const runs: Run[] = [];
  let runStart = cursor.at;
  let steps = 0;
  let hash = 0;
  while (cursor.at < body.length) {
    const start = cursor.at;
    const opcode = skipInstruction(cursor);
    hash = Math.imul(hash ^ opcode, FNV_PRIME);
    if (hasStableOperands(body[start]!)) {
      for (let at = start; at < cursor.at; at++) hash = Math.imul(hash ^ body[at]!, FNV_PRIME);
    }
    if (!UNCOUNTED.has(opcode)) steps++;
    if (!ENDS_RUN.has(opcode)) continue;
    if (steps > 0) runs.push({ at: runStart, steps });
    runStart = cursor.at;
    steps = 0;
  }
  return { runs, code: hash };
}

/**
 * Separates the functions that a function calls from the rest of its body.
 * @returns null if it refers to a function or a type in another way
 * @throws Error for an instruction that is not known
 */
export function callsOf(
  body: Uint8Array,
): { readonly callees: readonly number[]; readonly rest: Uint8Array } | null {
  const cursor = afterLocals(body);
  const callees: number[] = [];
  const pieces: Uint8Array[] = [];
  let pieceStart = 0;
  while (cursor.at < body.length) {
    const operand = cursor.at + 1;
    const opcode = skipInstruction(cursor);
    // The type of a block is one byte from 0x40 to 0x7f, unless it is the index of a type.
    const hasTypeIndex = OPENS_BLOCK.has(opcode) && body[operand]! >>> 6 !== 1;
    if (hasTypeIndex || INDIRECT.has(opcode)) return null;
    if (opcode !== OP.call && opcode !== OP.returnCall) continue;
    callees.push(new Cursor(body, operand).number());
    pieces.push(body.subarray(pieceStart, operand));
    pieceStart = cursor.at;
  }
  return { callees, rest: Buffer.concat([...pieces, body.subarray(pieceStart)]) };
}

/** The indexes of the globals that a function uses, and the names of what it calls, in the order of its code. */
export function usedBy(body: Uint8Array, nameOf: (callee: number) => string): string[] {
  const used: string[] = [];
  for (const cursor = afterLocals(body); cursor.at < body.length;) {
    const operand = new Cursor(body, cursor.at + 1);
    const opcode = skipInstruction(cursor);
    if (opcode === OP.globalGet || opcode === OP.globalSet) used.push(`${operand.number()}`);
    if (opcode === OP.call || opcode === OP.returnCall) used.push(nameOf(operand.number()));
  }
  return used;
}

/** Each instruction's opcode, and its offset in the body. */
export function* instructionsOf(body: Uint8Array) {
  const openBlocks: number[] = [];
  for (const cursor = afterLocals(body); cursor.at < body.length;) {
    const at = cursor.at;
    const opcode = skipInstruction(cursor);
    if (OPENS_BLOCK.has(opcode)) openBlocks.push(opcode);
    if (opcode === OP.end || opcode === OP.delegate) openBlocks.pop();
    yield { opcode, at, isInLoop: openBlocks.includes(OP.loop) };
  }
}

/** A cursor at the first instruction. Each declaration of locals is a count and a type. */
function afterLocals(body: Uint8Array): Cursor {
  const cursor = new Cursor(body);
  cursor.each(() => {
    cursor.number();
    cursor.type();
  });
  return cursor;
}

/** Operands are stable unless they may be indexes that shift when the module gains a function, type or global. */
function hasStableOperands(firstByte: number): boolean {
  const isBranch = firstByte >= OP.br && firstByte <= OP.brTable;
  const isLocal = firstByte >= OP.localGet && firstByte <= OP.localTee;
  const isMemoryOrConstant = firstByte >= OP.firstLoad && firstByte <= OP.f64Const;
  const isVectorOrAtomic = firstByte >= PREFIX.vector;
  return isBranch || isLocal || isMemoryOrConstant || isVectorOrAtomic;
}

/**
 * Moves the cursor past one instruction.
 * @returns its opcode, which includes the prefix if it has one
 */
function skipInstruction(cursor: Cursor): number {
  const opcode = cursor.byte();
  if (opcode >= PREFIX.structsAndArrays) return skipPrefixed(cursor, opcode);
  const isNumeric = opcode >= OP.firstNumeric && opcode <= OP.lastNumeric;
  if (!isNumeric && !NO_OPERANDS.has(opcode)) skipOperands(cursor, opcode);
  return opcode;
}

function skipOperands(cursor: Cursor, opcode: number): void {
  if (ONE_NUMBER.has(opcode)) return cursor.numbers(1);
  if (opcode >= OP.firstLoad && opcode <= OP.lastStore) return skipMemoryArgument(cursor);
  switch (opcode) {
    case OP.block:
    case OP.loop:
    case OP.if:
    case OP.try:
      cursor.type();
      break;
    case OP.f32Const:
      cursor.at += 4;
      break;
    case OP.f64Const:
      cursor.at += 8;
      break;
    case OP.brTable:
      // A list of labels, then the default label.
      cursor.numbers(cursor.number() + 1);
      break;
    case OP.callIndirect:
    case OP.returnCallIndirect:
      // A type index and a table index.
      cursor.numbers(2);
      break;
    case OP.typedSelect:
      cursor.each(() => cursor.type());
      break;
    case OP.tryTable:
      cursor.type();
      // A list of catch clauses. Those of kinds 0 and 1 have a tag and a label. The others have only a label.
      cursor.each(() => cursor.numbers(cursor.byte() < 2 ? 2 : 1));
      break;
    default:
      throw new Error(`unknown instruction 0x${opcode.toString(16)}`);
  }
}

/**
 * Moves the cursor past the rest of an instruction whose prefix has been read.
 * @returns the prefix with the sub-opcode appended, as one byte or two: 0xfb and 0x18 give 0xfb18
 */
function skipPrefixed(cursor: Cursor, prefix: number): number {
  const subOpcode = cursor.number();
  if (prefix === PREFIX.vector) {
    skipVectorOperands(cursor, subOpcode);
  } else if (prefix === PREFIX.atomic && subOpcode <= ATOMIC.last) {
    if (subOpcode === ATOMIC.fence) cursor.byte();
    else skipMemoryArgument(cursor);
  } else {
    const count = OPERAND_COUNTS[prefix]?.[subOpcode];
    if (count === undefined) {
      throw new Error(`unknown instruction 0x${prefix.toString(16)} ${subOpcode}`);
    }
    cursor.numbers(Number(count));
  }
  return prefix * (subOpcode < 256 ? 0x100 : 0x10000) + subOpcode;
}

function skipVectorOperands(cursor: Cursor, subOpcode: number): void {
  const isLoadOrStore = subOpcode <= 11 || (subOpcode >= 84 && subOpcode <= 93);
  const isConstOrShuffle = subOpcode === 12 || subOpcode === 13;
  const hasLaneIndex = (subOpcode >= 21 && subOpcode <= 34) || (subOpcode >= 84 && subOpcode <= 91);
  if (isLoadOrStore) skipMemoryArgument(cursor);
  if (isConstOrShuffle) cursor.at += 16;
  if (hasLaneIndex) cursor.at += 1;
}

/** Skips a memory argument: the alignment, a memory index if bit 6 of the alignment is set, and the offset. */
function skipMemoryArgument(cursor: Cursor): void {
  const hasMemoryIndex = (cursor.number() & 0x40) !== 0;
  cursor.numbers(hasMemoryIndex ? 2 : 1);
}
