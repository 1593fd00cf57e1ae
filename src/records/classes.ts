/**
 * Checks that two records come from the same environment class, so that their times are comparable. A class is one
 * combination of CPU model, Node, V8 and flags (environment.ts). Merging shards and computing trends need no such
 * check: they combine ratios whose base and head were measured alternately on one machine.
 */
import { InputError } from "../shared/errors.js";
import { sha256 } from "../shared/sha256.js";
import type { Environment } from "./head.js";
import type { TimingRecord } from "./timing/record.js";

export function hashOfClass(
  { cpu, node, v8, bun, flags }: Pick<Environment, "cpu" | "node" | "v8" | "bun" | "flags">,
  hasSmallPages: boolean,
): string {
  const runtime = bun === undefined ? [node.split(".", 2).join("."), v8] : [`Bun ${bun}`];
  return sha256(
    [cpu, ...runtime, ...flags, ...(hasSmallPages ? ["small pages"] : [])].join("|"),
    12,
  );
}

/** The environment of a user's benchmark. Few of them ask for huge pages, so these are no part of its class. */
export function withoutPages(environment: Environment): Environment {
  const hasSmallPages = environment.class === hashOfClass(environment, true);
  return hasSmallPages ? { ...environment, class: hashOfClass(environment, false) } : environment;
}

/** The class of a record's times. Version 1.4.0 named the pages also in the class of a user's tasks. */
export function classOf({ header, rows }: TimingRecord): string {
  const isUsers = rows.some((row) => row.tasks !== undefined) && !rows.some((row) => row.isTrial);
  return (isUsers ? withoutPages(header.environment) : header.environment).class;
}

export interface Classed {
  /** The name of the record in messages. */
  readonly source: string;
  /** Absent when a tool does not report it. Then a comparison is allowed. */
  readonly class?: string | undefined;
}

export function isSameClass(a: Pick<Classed, "class">, b: Pick<Classed, "class">): boolean {
  return a.class === undefined || b.class === undefined || a.class === b.class;
}

/** @throws InputError, one line, when the classes differ and the user did not allow this */
export function checkClasses(a: Classed, b: Classed, allowsCrossClass: boolean): void {
  if (allowsCrossClass || isSameClass(a, b)) return;
  throw new InputError(
    `${JSON.stringify(a.source)} and ${JSON.stringify(b.source)} are from different machine classes (${a.class}, ${b.class}): use --cross-class to compare them anyway`,
  );
}
