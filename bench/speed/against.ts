/** The main round and push-pull in this build, in another built copy, and in C. */
import { root } from "../built.ts";
import { loopTimes, hearsayTrial, PARTS } from "./main-round.ts";
import { nativeLoop } from "./sides.ts";
import { COMPARED, nativeNs, hearsayNs } from "./surroundings.ts";
import { count, figure, inTurn, ratio, runsText, type Sizes, type Table } from "./table.ts";

/** The times of one or more rows: in a built copy, or in C. */
interface Work {
  readonly rows: readonly string[];
  readonly hearsay: (copy: string, seed: number) => number[];
  readonly native: () => number[];
}

function works(nodes: number): Work[] {
  const round = nativeLoop("replica-sync");
  const pushPull = nativeLoop("push-pull-anywhere");
  const flags = `--nodes ${nodes} --backend wasm --workers 1`;
  return [
    {
      rows: PARTS.map(([name]) => `${name}, ms`),
      hearsay: (copy, seed) => hearsayTrial(`${flags} --seed ${seed}`, copy).times,
      native: () => loopTimes(round(nodes)),
    },
    ...COMPARED.map((row) => ({
      rows: [`push-pull ${row[0]}, ns`],
      hearsay: (copy: string) => [hearsayNs(row, nodes, "wasm", copy)],
      native: () => [nativeNs(pushPull, row, nodes)],
    })),
  ];
}

function rowsOf({ rows, hearsay, native }: Work, folder: string, pairs: number): string[][] {
  const turns = Array.from({ length: pairs }, (_, turn) => {
    // This build runs between the two sides that it is compared with, and they change places.
    const { other, ours, c } = inTurn(turn, {
      other: () => hearsay(folder, turn + 1),
      ours: () => hearsay(root, turn + 1),
      c: native,
    });
    return [other, ours, c];
  });
  return rows.map((name, row) => {
    const of = (side: number): number[] => turns.map((times) => times[side]![row]!);
    const other = of(0);
    const ours = of(1);
    const c = of(2);
    return [name, ...[ours, other, c].map(figure), ratio(ours, other), ratio(ours, c)];
  });
}

export function roundsAgainst(folder: string, { nodes = 1e6, pairs }: Sizes): Table {
  return {
    caption:
      `This build compared with ${folder} and C, with ${count(nodes)} nodes and one worker (${runsText(pairs)}). ` +
      "Push-pull times are per node per period.",
    head: ["", "this", "other", "C", "this / other", "this / C"],
    rows: works(nodes).flatMap((work) => rowsOf(work, folder, pairs)),
  };
}
