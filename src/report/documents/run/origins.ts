/** Tells runs of the same settings apart by how they were made: commit, runtime, machine, backend or workers. */
import type { RunRecord } from "../../../records/run/record.js";
import { printable } from "../../escape.js";
import { plural } from "../../format.js";
import { BACKEND_LOOKS } from "../../speedups.js";

const COMMIT_CHARS = 7;

/** One property of a record in words, or "" if it is unknown. */
type Property = (record: RunRecord) => string;

const ENVIRONMENT: readonly Property[] = [
  ({ environment: { commit, dirty } }) =>
    commit === null
      ? ""
      : `commit ${commit.slice(0, COMMIT_CHARS)}${dirty === true ? " with changes" : ""}`,
  ({ environment: { node, bun } }) => (bun === undefined ? `Node ${node}` : `Bun ${bun}`),
  // Without their dashes, because in a headline they would read as advice on hearsay's own flags.
  ({ environment: { flags } }) =>
    flags.length === 0 ? "no flags" : `flags ${flags.join(" ").replaceAll(/(?<=^| )-+/g, "")}`,
  ({ environment: { cpu } }) => cpu,
];

/** These change a run's speed, but never its results. */
const EXECUTION: readonly Property[] = [
  ({ arms }) => arms.map(({ backend }) => BACKEND_LOOKS[backend].label).join(" and "),
  ({ arms: [first] }) => (first === undefined ? "" : plural(first.workers, "worker")),
];

/** How a record's environment differs from the others of `all`: "commit 1a2b3c4, Node 24.1.0". It may be empty. */
export function environmentText(record: RunRecord, all: readonly RunRecord[]): string {
  return differences(ENVIRONMENT, record, all);
}

/** The same, with backends and workers. */
export function originText(record: RunRecord, all: readonly RunRecord[]): string {
  return differences([...ENVIRONMENT, ...EXECUTION], record, all);
}

function differences(
  properties: readonly Property[],
  record: RunRecord,
  all: readonly RunRecord[],
): string {
  const differing = properties.filter((textOf) => new Set(all.map(textOf)).size > 1);
  const texts = differing.map((textOf) => textOf(record)).filter((text) => text !== "");
  return printable(texts.join(", "));
}
