/**
 * Set reconciliation with an invertible Bloom lookup table (Eppstein et al. 2011). Subtracting the tables of two sets
 * leaves their difference, which can be decoded if the tables have enough cells.
 *
 * 1. Side `a` sends a summary of its set (size and checksum), and the number of cells that it wants. If it has no
 *    estimate of the difference size, it sends a strata estimator: a sketch from which `b` can estimate that size.
 * 2. Side `b` replies EQUAL if the summary matches its set. Otherwise it sends its own summary and its table.
 * 3. Side `a` decodes the difference, and verifies it with the two checksums. If either step fails, it asks for a table
 *    with twice the cells, and tries again.
 */
import { cellsFor, Iblt, PARTITION_CELLS_MAX } from "./iblt.js";
import { explainsChecksums, type Difference, type IdSet } from "./id-set.js";
import { MessageWriter, type MessageReader } from "../message.js";
import {
  DIFFERENT,
  EQUAL,
  isSummaryOf,
  NO_DIFFERENCE,
  readSummary,
  writeSummary,
  type Sides,
} from "./sides.js";
import { StrataEstimator } from "./strata.js";

export interface IbltSettings {
  /** The difference size that the first table is sized for. If undefined, it is estimated; see strata.ts. */
  readonly estimate: number | undefined;
  /** The number of cells that each id is added to, one in each partition of the table. */
  readonly hashes: number;
  readonly seed: number;
}

/** Sent in place of a cell count when the request carries a strata estimator. */
const STRATA_FOLLOW = 0;

/** @returns undefined if the table would exceed the maximum size */
export function ibltExchange(sides: Sides, settings: IbltSettings): Difference | undefined {
  const { a, exchange } = sides;
  const receivedRequest = exchange.send("a", buildRequest(sides, settings));
  const answer = exchange.send("b", buildFirstAnswer(sides, receivedRequest, settings));
  if (answer.byte() === EQUAL) return NO_DIFFERENCE;
  const checksumOfB = readSummary(answer).checksum;
  let latestAnswer = answer;
  for (let attempt = 0; ; attempt++) {
    const cells = latestAnswer.varint();
    const found = decodeTable(sides, latestAnswer, cells, attempt, settings);
    if (found !== undefined && explainsChecksums(sides.space, a.checksum, checksumOfB, found))
      return found;
    if (cells * 2 > PARTITION_CELLS_MAX * settings.hashes) return undefined;
    const retryRequest = exchange.send("a", new MessageWriter().varint(cells * 2));
    const retryAnswer = new MessageWriter();
    writeTable(retryAnswer, sides, retryRequest.varint(), attempt + 1, settings);
    latestAnswer = exchange.send("b", retryAnswer);
  }
}

/** Builds the request from `a`: a cell count if there is an estimate, otherwise a strata estimator. */
function buildRequest({ a, space }: Sides, { estimate, seed }: IbltSettings): MessageWriter {
  const writer = writeSummary(new MessageWriter(), a);
  if (estimate !== undefined) return writer.varint(cellsFor(estimate));
  const strata = strataOf(a, { seed, backend: space.backend });
  writer.varint(STRATA_FOLLOW);
  strata.write(writer);
  strata.dispose();
  return writer;
}

/** Builds the reply from `b`: either EQUAL, or its summary and a table. */
function buildFirstAnswer(
  sides: Sides,
  receivedRequest: MessageReader,
  settings: IbltSettings,
): MessageWriter {
  const { b, space } = sides;
  if (isSummaryOf(readSummary(receivedRequest), b)) return new MessageWriter().byte(EQUAL);
  let cells = receivedRequest.varint();
  if (cells === STRATA_FOLLOW) {
    const options = { seed: settings.seed, backend: space.backend };
    const theirs = StrataEstimator.read(receivedRequest, options);
    const own = strataOf(b, options);
    const estimate = own.difference(theirs);
    cells = cellsFor(estimate);
    theirs.dispose();
    own.dispose();
  }
  const answer = writeSummary(new MessageWriter().byte(DIFFERENT), b);
  writeTable(answer, sides, cells, /* attempt */ 0, settings);
  return answer;
}

function strataOf(
  set: IdSet,
  options: ConstructorParameters<typeof StrataEstimator>[0],
): StrataEstimator {
  const strata = new StrataEstimator(options);
  strata.insert(set.ids);
  return strata;
}

/** Creates an empty table. Each attempt uses a different seed, so that colliding ids are separated. */
function createTable(
  { space }: Sides,
  cells: number,
  attempt: number,
  { hashes, seed }: IbltSettings,
): Iblt {
  const cellsMax = PARTITION_CELLS_MAX * hashes;
  const attemptSeed = (seed + attempt) >>> 0;
  return new Iblt({
    cells: Math.min(cells, cellsMax),
    hashes,
    seed: attemptSeed,
    backend: space.backend,
  });
}

/** Appends the table of `b`'s set, preceded by its cell count. */
function writeTable(
  writer: MessageWriter,
  sides: Sides,
  cells: number,
  attempt: number,
  settings: IbltSettings,
): void {
  const table = createTable(sides, cells, attempt, settings);
  table.insertAt(sides.b.idsAt, sides.b.ids.length);
  writer.varint(table.cells);
  table.writeCells(writer);
  table.dispose();
}

/** The difference between a's set and the received table; undefined when it could not be decoded. */
function decodeTable(
  sides: Sides,
  received: MessageReader,
  cells: number,
  attempt: number,
  settings: IbltSettings,
): Difference | undefined {
  const own = createTable(sides, cells, attempt, settings);
  const theirs = createTable(sides, cells, attempt, settings);
  own.insertAt(sides.a.idsAt, sides.a.ids.length);
  theirs.readCells(received);
  const { extra, missing, isComplete } = own.decodeDifference(theirs);
  own.dispose();
  theirs.dispose();
  return isComplete ? { extra, missing } : undefined;
}
