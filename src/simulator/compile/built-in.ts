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
  // `declaredIn` is for error messages.
  const ofProtocols = protocols.map((declaration) => ({
    modelFile: `${declaration.id}/model.ts`,
    declaredIn: `${declaration.id}/protocol.ts`,
    declaration,
  }));
  const ofFamilies = families.map((declaration) => {
    const kebabCaseId = declaration.id.replace(/\B[A-Z]/g, "-$&").toLowerCase();
    return {
      modelFile: `shared/steps/${kebabCaseId}.model.ts`,
      declaredIn: `shared/families.ts: ${declaration.id}`,
      declaration,
    };
  });
  return new Map(
    [...ofProtocols, ...ofFamilies]
      .filter(({ declaration }) => declaration.model !== undefined)
      .map(({ modelFile, declaredIn, declaration }) => [
        join(root, FOLDER, modelFile),
        vocabularyOf(declaration, `${FOLDER}/${declaredIn}`),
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
 * @returns a function that lowers a file, given its path relative to src/protocols. Its `checksIndexes` adds runtime
 * checks, which only the TypeScript backend can run.
 */
export function builtInLowering(
  root: string,
  models: ReadonlyMap<string, Vocabulary>,
  change: (file: string, text: string) => string = (_, text) => text,
): (file: string, checksIndexes?: boolean) => string {
  const folderOf = (file: string): string => file.split("/")[0]!;
  // The engine's integer arithmetic wraps at 2^32. If one step file imports the engine, the arithmetic of all files in
  // that protocol's folder wraps too.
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
    const engineImportPath = relativePath(dirname(path), join(root, "assembly/internal"));
    // A protocol's main file is the steps.ts at the top of its folder.
    const isMain = /^[^/]+\/steps\.ts$/.test(file);
    return lower(path, { steps: engineImportPath, isMain, checksIndexes });
  };
}
