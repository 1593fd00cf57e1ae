/**
 * `node bench/tune.ts`: how much of the full grid `hearsay tune` runs for three questions of 100 settings or more. The
 * grid is counted with as many trials for each setting as the choice needed.
 */
import type { SweepRecord } from "../src/records/sweep/record.js";
import { runHearsay, temporaryFolder } from "./built.ts";

const QUESTIONS = [
  "push --nodes 1000 --loss 0.05 --set fanout=1..10 --set activeRounds=1..10 --goal|coverage >= 99.9%|--least messagesPerNode",
  "push-pull --nodes 10000 --set fanout=1..20 --loss 0,0.05,0.1,0.2,0.3 --goal|timeTo100 <= 9 rounds|--least messagesPerNode",
  "push --nodes 1000 --set fanout=1..12 --set activeRounds=1..10 --goal|messagesPerNode <= 12|--least residue",
];

const folder = temporaryFolder("tune");
for (const question of QUESTIONS) {
  const [scenario = "", goal = "", least = ""] = question.split("|");
  const args = [...scenario.split(" "), goal, ...least.split(" ")];
  const { stdout } = runHearsay(["tune", ...args, "--json", "--quiet", "--out", folder]);
  const { runs, tune, settings } = JSON.parse(stdout) as SweepRecord;
  const trialCount = runs.reduce((sum, { trials }) => sum + trials, 0);
  const choice = runs.find(({ key }) => key === tune?.choice);
  const values = settings.map(({ name }, index) => `${name} ${choice?.values[index]}`);
  const grid = runs.length * (choice?.trials ?? 0);
  console.log(`${question.replaceAll("|", " ")}\n  ${choice ? values.join(", ") : "no choice"}`);
  console.log(
    `  ${trialCount} trials; the grid has ${grid} (${runs.length} settings): ${(100 * (1 - trialCount / grid)).toFixed(0)} % saved\n`,
  );
}
