/**
 * Reads the project files that a TypeScript node lists in `files`, for its virtual disk. Modules may read them at load
 * time, before the node's definition exists, so the list is parsed from the node's source:
 *
 *     export default defineNode({ files: ["config.json", "data"], start() { … } });
 */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, isAbsolute, join, resolve } from "node:path";
import { InputError } from "../../../shared/errors.js";
import { isNodeFile } from "../../../shared/node-files.js";
import { nearestFile, relativePath } from "../../../shared/paths.js";
import { reading } from "../../../shared/text/file.js";
import { formatBytes } from "../../../shared/units.js";
import { esbuild } from "../../../simulator/compile/compile.js";
import type { EsNode } from "../../../simulator/compile/lower/syntax.js";

type ObjectExpression = Extract<EsNode, { type: "ObjectExpression" }>;

/** Limited because every thread copies the bundle, and every node's virtual disk has an entry per file. */
const LIMITS = { bytes: 64 * 2 ** 20, files: 10_000 } as const;
const SKIPPED_FOLDERS = new Set(["node_modules", ".git"]);

export interface ProjectFiles {
  /** The folder that nodes see as "/". */
  readonly root: string;
  /** The files and folders as the node lists them, relative to `root`. */
  readonly listed: readonly string[];
  /** Base64 contents by virtual path. A path that ends in "/" is an empty folder. */
  readonly contents: ReadonlyMap<string, string>;
}

/**
 * @param path the real path of a node's file
 * @returns undefined if the node lists no files
 * @throws InputError for a path that is missing or outside the project, and for too much data
 */
export async function projectFiles(path: string): Promise<ProjectFiles | undefined> {
  const listed = isNodeFile(path) ? await readList(path) : undefined;
  if (listed === undefined) return undefined;
  const root = dirname(nearestFile(dirname(path), "package.json") ?? path);
  const contents = new Map<string, string>();
  const errorPrefix = `${relativePath("", path)}: files`;
  let bytes = 0;
  const copy = (file: string): void => {
    const name = relativePath(root, file);
    if (name.split("/")[0] === ".." || isAbsolute(name))
      throw new InputError(`${errorPrefix}: ${name} is outside the project, ${root}`);
    const label = `${errorPrefix}: ${file}`;
    const stats = reading(label, () => statSync(file));
    if (stats.isDirectory()) {
      const entries = reading(label, () => readdirSync(file));
      if (entries.length === 0) contents.set(`/${name}/`, "");
      for (const entry of entries) if (!SKIPPED_FOLDERS.has(entry)) copy(join(file, entry));
    } else if (stats.isFile()) {
      bytes += stats.size;
      if (bytes > LIMITS.bytes || contents.size >= LIMITS.files)
        throw new InputError(
          `${errorPrefix} is limited to ${LIMITS.files} files and ${formatBytes(LIMITS.bytes)}; adding ${name} would exceed the limit`,
        );
      contents.set(
        `/${name}`,
        reading(label, () => readFileSync(file, "base64")),
      );
    }
  };
  for (const name of listed) copy(resolve(root, name));
  return { root, listed, contents };
}

async function readList(path: string): Promise<string[] | undefined> {
  const source = readFileSync(path, "utf8");
  if (!/\bfiles["']?\s*:/.test(source)) return undefined;
  const { transform } = await esbuild();
  const { parseJavaScript } = await import("../../../simulator/compile/lower/syntax.js");
  try {
    const { code } = await transform(source, { loader: "ts", target: "es2024" });
    return findList(parseJavaScript(code));
  } catch {
    // The bundler reports a syntax error with its location.
    return undefined;
  }
}

/**
 * Searches a syntax tree for the node's definition, and returns the strings in its `files`. The definition is the last
 * object literal outside all functions that has both `start` and an array `files`.
 */
function findList(tree: unknown): string[] | undefined {
  if (typeof tree !== "object" || tree === null) return undefined;
  const syntax = tree as Partial<EsNode>;
  if (syntax.type?.includes("Function")) return undefined;
  if (syntax.type === "ObjectExpression") {
    const values = propertiesOf(syntax as ObjectExpression);
    const list = values.get("files");
    if (!values.has("start") || list?.type !== "ArrayExpression") return undefined;
    return list.elements.flatMap((each) =>
      each?.type === "Literal" && typeof each.value === "string" ? [each.value] : [],
    );
  }
  return Object.values(tree)
    .map(findList)
    .findLast((list) => list !== undefined);
}

function propertiesOf({ properties }: ObjectExpression): Map<unknown, EsNode> {
  const values = new Map<unknown, EsNode>();
  for (const each of properties) {
    if (each.type !== "Property") continue;
    if (each.key.type === "Identifier") values.set(each.key.name, each.value);
    if (each.key.type === "Literal") values.set(each.key.value, each.value);
  }
  return values;
}
