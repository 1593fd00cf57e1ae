/**
 * Translates ("lowers") the steps of the built-in protocols to the portable subset, which is valid as both TypeScript
 * and AssemblyScript. Used by the build, and by tools that mutate a rule.
 */
import { existsSync, globSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Protocol } from "../../protocols/protocol.js";
import { relativePath } from "../../shared/paths.js";
import { lowering } from "./lower/lower.js";
import type { Vocabulary } from "./vocabulary/shapes.js";
import { vocabularyOf, type Declaration } from "./vocabulary/vocabulary.js";

const FOLDER = "src/protocols";
/** The output folder. It is as deep as FOLDER, so that relative imports of assembly/ still resolve. */
export const LOWERED = "lowered/protocols";

export interface BuiltIn {
  /** The top of the repository. */
  readonly root: string;
  readonly protocols: readonly Protocol[];
  /** Declarations of the steps that several protocols share. */
  readonly families: readonly Declaration[];
}

/** Maps the absolute path of each generated model.ts to its vocabulary: the names and types that steps may use. */
export function modelFiles({ root, protocols, families }: BuiltIn): Map<string, Vocabulary> {
  // Each entry is [generated file, where it is declared (for error messages), declaration].
  const own = protocols.map(
    (each) => [`${each.id}/model.ts`, `${each.id}/protocol.ts`, each] as const,
  );
  const shared = families.map((each) => {
    const name = each.id.replace(/\B[A-Z]/g, "-$&").toLowerCase();
    return [`shared/steps/${name}.model.ts`, `shared/families.ts: ${each.id}`, each] as const;
  });
  return new Map(
    [...own, ...shared]
      .filter(([, , { model }]) => model !== undefined)
      .map(([file, place, each]) => [
        join(root, FOLDER, file),
        vocabularyOf(each, `${FOLDER}/${place}`),
      ]),
  );
}

/**
 * Lists the step files and names.ts files, relative to src/protocols.
 * @public tools/build/lower.ts calls it from a bundle, where knip does not see it.
 */
export function stepFiles(root: string): string[] {
  const files = globSync(["*/{steps,names}.ts", "*/steps/**/*.ts"], { cwd: join(root, FOLDER) });
  return files
    .map((file) => file.replaceAll("\\", "/"))
    .filter((file) => !/\.(model|test)\.ts$/.test(file));
}

/**
 * @param change may edit the source of a file before it is lowered
 * @returns a function that lowers a file, given its path relative to src/protocols
 */
export function builtInLowering(
  root: string,
  models: ReadonlyMap<string, Vocabulary>,
  change: (file: string, text: string) => string = (_, text) => text,
): (file: string, checksIndexes?: boolean) => string {
  const folderOf = (file: string): string => file.split("/")[0]!;
  // A model that calls engine functions uses wrapping 32-bit arithmetic, as they do.
  const importsEngine = (file: string): boolean =>
    /from "[./]+assembly\//.test(readFileSync(join(root, FOLDER, file), "utf8"));
  const wrappingFolders = new Set(stepFiles(root).filter(importsEngine).map(folderOf));
  const lower = lowering({
    read: (path) =>
      existsSync(path)
        ? change(relativePath(join(root, FOLDER), path), readFileSync(path, "utf8"))
        : undefined,
    vocabularyAt: (path) => models.get(path),
    wraps: (path) => wrappingFolders.has(folderOf(relativePath(join(root, FOLDER), path))),
  });
  return (file, checksIndexes = false) => {
    const path = join(root, FOLDER, file);
    const steps = relativePath(dirname(path), join(root, "assembly/internal"));
    return lower(path, { steps, isMain: /^[^/]+\/steps\.ts$/.test(file), checksIndexes });
  };
}
