/**
 * Lists the benches that users' suite files declare in two folders. Processes of their own run the files, because these
 * may do anything.
 */
import { globSync, statSync } from "node:fs";
import { isAbsolute, join, normalize } from "node:path";
import { shown } from "../../shared/check.js";
import { InputError, TrialFailure } from "../../shared/errors.js";
import { ArmProcess } from "../arm-process.js";

/** Error for benches of a head that cannot be loaded. Those of another commit may be fine. */
export class LoadFailure extends InputError {}

export interface DeclaredSuite {
  readonly id: string;
  readonly scope: "end-to-end";
  /** Names of its tasks. */
  readonly arms: readonly string[];
  /** The file that declares the bench on each side; null: no file does, or the base's file cannot be loaded. */
  readonly suites: { readonly base: string | null; readonly head: string | null };
}

interface Listed {
  readonly benches: ReadonlyMap<
    string,
    { readonly suite: string; readonly arms: readonly string[] }
  >;
  /** Reasons why files cannot be loaded. */
  readonly failures: ReadonlyMap<string, string>;
}

/**
 * @param patterns of files, below either folder
 * @param note is told of a file that the base has and cannot load: it may test what only the head has
 * @throws InputError where nothing is found, LoadFailure where a file of the head cannot be loaded, TrialFailure where a
 *   process was killed
 */
export async function declaredSuites(
  base: string,
  head: string,
  patterns: readonly string[],
  note: (line: string) => void,
): Promise<readonly DeclaredSuite[]> {
  if (patterns.length === 0) return [];
  const rooted = patterns.find((pattern) => isAbsolute(pattern));
  if (rooted !== undefined) {
    throw new InputError(`--suite must be a path below each side's folder, got ${shown(rooted)}`);
  }
  const unmatched = patterns.find((pattern) =>
    [head, base].every((root) => suiteFiles(root, [pattern]).length === 0),
  );
  if (unmatched !== undefined) throw new InputError(`${shown(unmatched)} names no file`);
  const young = await list(head, patterns);
  const old = base === head ? young : await list(base, patterns);
  for (const [suite, reason] of young.failures) {
    throw new LoadFailure(`${shown(suite)} cannot be loaded: ${reason}`);
  }
  for (const [suite, reason] of old.failures) {
    note(`${shown(suite)} of the base cannot be loaded: ${reason}`);
  }
  const ids = new Set([...young.benches.keys(), ...old.benches.keys()]);
  const declared = [...ids].map((id): DeclaredSuite => {
    const [before, after] = [old.benches.get(id), young.benches.get(id)];
    return {
      id,
      scope: "end-to-end",
      arms: [...new Set([...(after?.arms ?? []), ...(before?.arms ?? [])])],
      suites: { base: before?.suite ?? null, head: after?.suite ?? null },
    };
  });
  const named = patterns.map(shown).join(", ");
  if (declared.length === 0) {
    throw new InputError(
      `${named} declares no bench: it has to add tasks to a Bench of tinybench that it imports, or to use vitest's bench`,
    );
  }
  return declared;
}

/** Paths below `root`, sorted. The name of a file is that file, even if it looks like a pattern: app/[id]/a.bench.js. */
export function suiteFiles(root: string, patterns: readonly string[]): string[] {
  const isFile = (path: string): boolean =>
    statSync(join(root, path), { throwIfNoEntry: false })?.isFile() === true;
  const files = patterns.flatMap((pattern) =>
    isFile(pattern)
      ? [normalize(pattern)]
      : globSync(pattern, { cwd: root, exclude: ["**/node_modules/**"] }).filter(isFile),
  );
  return [...new Set(files.map((file) => file.replaceAll("\\", "/")))].sort();
}

async function list(root: string, patterns: readonly string[]): Promise<Listed> {
  const benches = new Map<string, { suite: string; arms: readonly string[] }>();
  const failures = new Map<string, string>();
  for (const suite of suiteFiles(root, patterns)) {
    const process = new ArmProcess();
    try {
      const found = (await process.ask({ ask: "benches", root, suite })).benches!;
      for (const { id, arms } of found) if (arms.length > 0) benches.set(id, { suite, arms });
    } catch (error) {
      // The process was killed, perhaps for lack of memory. That is not an error of the file.
      if (error instanceof TrialFailure) {
        throw new TrialFailure(`${shown(suite)} was not read: ${error.message}`);
      }
      failures.set(suite, (error as Error).message.split("\n")[0]!);
    } finally {
      process.stop();
    }
  }
  return { benches, failures };
}
