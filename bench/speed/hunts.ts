/** Hunts of the correct nodes in bench/hunt. The time is that of the whole process: its start, its threads, and those of V8. */
import { join } from "node:path";
import type { HuntResult } from "../../src/optional/hunt/records/record.js";
import { root, runHearsay } from "../built.ts";
import { figure, ratio, runsText, type Sizes, type Table } from "./table.ts";

const NODES = ["swim", "raft", "crdt"];
const CASES = 300;
/** A hunt takes many seconds, and its time varies little. */
const PAIRS_MAX = 3;
/** All three nodes must survive these faults. Older copies know them too. */
const FAULTS = "crash,partition,cut,pause,slow,loss,duplicates,skew";
const FLAGS = `--cases ${CASES} --seed 1 --workers 1 --faults ${FAULTS} --no-report --quiet --json`;
const PRINT_TIME = `process.on("exit", () => console.error("\\n" + JSON.stringify(process.cpuUsage())))`;

function casesPerSecond(node: string, copy: string): number {
  const file = join(root, "bench/hunt", `${node}.node.ts`);
  const nodeFlags = ["--import", `data:text/javascript,${encodeURIComponent(PRINT_TIME)}`];
  const { stdout, stderr } = runHearsay(["hunt", file, ...FLAGS.split(" ")], { copy, nodeFlags });
  const { verdict, tried } = JSON.parse(stdout) as HuntResult;
  if (verdict !== "passed") throw new Error(`the hunt of ${file} in ${copy} is ${verdict}`);
  const { user, system } = JSON.parse(stderr.trim().split("\n").at(-1)!) as NodeJS.CpuUsage;
  return tried.cases / ((user + system) / 1e6);
}

/** @param other a built copy that takes turns with this one */
export function hunts({ pairs }: Sizes, other?: string): Table {
  const runs = Math.min(pairs, PAIRS_MAX);
  const rows = NODES.map((node) => {
    const ours: number[] = [];
    const others: number[] = [];
    for (let run = 0; run < runs; run++) {
      ours.push(casesPerSecond(node, root));
      if (other !== undefined) others.push(casesPerSecond(node, other));
    }
    const beside = other === undefined ? [] : [figure(others), ratio(ours, others)];
    return [`\`${node}.node.ts\``, figure(ours), ...beside];
  });
  return {
    caption: `Cases per second of CPU time, in hunts of ${CASES} cases with one worker (${runsText(runs)}).`,
    head: [
      "node",
      "cases per second",
      ...(other === undefined ? [] : ["other copy", "this / other"]),
    ],
    rows,
  };
}
