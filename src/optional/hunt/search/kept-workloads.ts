/**
 * Saves a failure's workload along with its case, so that later hunts rerun the case under the same workload.
 * A workload drives the code under test (the "subject") with simulated clients. A saved failure has one of three forms:
 *
 *   workload: "./bank.ts"   the user chose this workload: a built-in name, or a path relative to the file of failures
 *   workload: null          the subject's own code declares the workload
 *   no such field           there was no workload
 */
import { dirname, relative, resolve, sep } from "node:path";
import { findProtocol } from "../../../protocols/registry.js";
import type { KeptFile, KeptWorkload } from "../records/kept.js";
import type { Failure } from "../records/record.js";
import { InputError } from "../../../shared/errors.js";
import { isWorkloadFile } from "../../own-code/run/own-workload.js";
import { openProtocol } from "../../../runs/suite.js";

/**
 * The workload fields to save with a failure.
 * @param file the file of kept failures
 */
export function workloadToKeep({ settings }: Failure, file: string): KeptWorkload {
  const { choice: usersChoice, declared } =
    findProtocol(String(settings["protocol"]))?.program ?? {};
  if (usersChoice === undefined) return declared?.workload ? { workload: null } : {};
  const { name, args = [] } = usersChoice;
  return { workload: rebasePath(name, "", dirname(file)), ...(args.length > 0 && { args }) };
}

/**
 * Opens the subject once for each distinct workload in the file. Each of these gets its own protocol id.
 * @returns that id for each saved failure; undefined for one without a `workload` field
 * @throws InputError for a workload that cannot be opened
 */
export async function openKeptWorkloads(
  subject: string,
  { file, failures }: KeptFile,
): Promise<(string | undefined)[]> {
  const keyOf = ({ workload, args }: KeptWorkload): string => JSON.stringify({ workload, args });
  const idsByWorkload = new Map<string, string>();
  for (const [index, failure] of failures.entries()) {
    const { workload, args } = failure;
    if (workload === undefined || idsByWorkload.has(keyOf(failure))) continue;
    const choice =
      workload === null ? undefined : { name: rebasePath(workload, dirname(file), ""), args };
    try {
      idsByWorkload.set(keyOf(failure), (await openProtocol(subject, undefined, choice)).id);
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      throw new InputError(`${file}: failures[${index}]: ${error.message}`);
    }
  }
  return failures.map((failure) => idsByWorkload.get(keyOf(failure)));
}

/** Makes a workload's path relative to another folder; "" is the working directory. Built-in names stay unchanged. */
function rebasePath(name: string, from: string, to: string): string {
  if (!isWorkloadFile(name)) return name;
  const path = relative(to, resolve(from, name)).replaceAll(sep, "/");
  return path.includes("/") ? path : `./${path}`;
}
