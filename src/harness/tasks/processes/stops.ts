/** Collects the benchmark files whose processes were stopped (guard.ts), so that a command can leave them out. */
import { shown } from "../../../shared/check.js";
import { InputError } from "../../../shared/errors.js";

export interface Stop {
  readonly suite: string;
  /**
   * - "data": the data behind a Git LFS pointer
   * - "file", "option": an ignored file of the user, or an option of Vitest
   * - "access": something that its confinement refuses
   * - "end": with --no-isolate, a run from its first line to its last
   */
  readonly lacks: "data" | "file" | "option" | "access" | "end";
  /** The file's path in its project, the option, what was refused, or what keeps it from its end. */
  readonly name: string;
}

export const ACCESS_REMEDY = "--no-isolate allows that, and runs one process at a time";

/** A refusal withholds a result that the command should have given, so the command must not pass. */
export const isRefusal = ({ lacks }: Stop): boolean => lacks === "access" || lacks === "end";

export class Stopped extends InputError {
  readonly stop: Stop;

  constructor(stop: Stop) {
    const file = isRefusal(stop) && stop.suite !== "" ? `${shown(stop.suite)}: ` : "";
    super(file + stopText(stop) + (stop.lacks === "access" ? `. ${ACCESS_REMEDY}` : ""));
    this.stop = stop;
  }
}

export function stopText({ lacks, name }: Stop): string {
  if (lacks === "access") return `it was refused ${name}`;
  if (lacks === "end") return `with --no-isolate a file must reach its end, but ${name}`;
  if (lacks === "data")
    return `it was stopped before it could read ${name}, which is only a Git LFS pointer`;
  return `it was stopped, since this run lacks ${lacks === "file" ? "your" : "Vitest's"} ${name}`;
}

/** The first stop of each file. */
let stops: Map<string, Stop> | undefined;

export async function collectingStops<T>(
  into: Map<string, Stop>,
  work: () => Promise<T>,
): Promise<T> {
  stops = into;
  try {
    return await work();
  } finally {
    stops = undefined;
  }
}

export function noteStop(stop: Stop): void {
  if (!stops?.has(stop.suite)) stops?.set(stop.suite, stop);
}

/** Ends the work of `collectingStops` if a file has been stopped. Its failed requests must not become results. */
export function throwIfStopped(): void {
  const [first] = stops?.values() ?? [];
  if (first !== undefined) throw new Stopped(first);
}
