/**
 * Set reconciliation with an invertible Bloom lookup table (Eppstein et al. 2011). Side `a` sends an estimate of the
 * difference size, or a strata estimator. Side `b` replies with a table of its set, which `a` subtracts from its own
 * and decodes. If decoding fails, `a` requests a table with twice the cells and a new seed.
 */
import { cellsFor, Iblt, PART_CELLS_MAX } from "./iblt.js";
import { explainsChecksums, type Difference, type IdSet } from "./id-set.js";
import { MessageWriter, type MessageReader } from "./message.js";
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
  const { checksum } = readSummary(answer);
  // The latest message from `b`, positioned at its table.
  let table = answer;
  for (let attempt = 0; ; attempt++) {
    const cells = table.varint();
    const found = decodeTable(sides, table, cells, attempt, settings);
    if (found !== undefined && explainsChecksums(sides.space, a.checksum, checksum, found))
      return found;
    if (cells * 2 > PART_CELLS_MAX * settings.hashes) return undefined;
    const retryRequest = exchange.send("a", new MessageWriter().varint(cells * 2));
    const retryAnswer = new MessageWriter();
    writeTable(retryAnswer, sides, retryRequest.varint(), attempt + 1, settings);
    table = exchange.send("b", retryAnswer);
  }
}

/** Builds the request from `a`: a cell count if there is an estimate, otherwise a strata estimator. */
function buildRequest({ a, space }: Sides, { estimate, seed }: IbltSettings): MessageWriter {
  const writer = writeSummary(new MessageWriter(), a);
  if (estimate !== undefined) return writer.varint(cellsFor(estimate));
  const strata = strataOf(a, { seed, backend: space.backend });
  strata.write(writer.varint(STRATA_FOLLOW));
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
    cells = cellsFor(own.difference(theirs));
    theirs.dispose();
    own.dispose();
  }
  const answer = writeSummary(new MessageWriter().byte(DIFFERENT), b);
  writeTable(answer, sides, cells, 0, settings);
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
  const cellsMax = PART_CELLS_MAX * hashes;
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
  table.writeCells(writer.varint(table.cells));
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
