/**
 * Finds a benchmark's own data: the files that it names, and the code under test does not. To share a table of the
 * library would hide a regression, so any sign that the library uses a file rules that file out.
 */
import { readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { isFile } from "../../../shared/paths.js";
import { isBuildSetting, isSourceCode } from "../../project/built.js";
import { SideFolder } from "../../project/folder.js";
import { References } from "../changes/references.js";
import { BENCH_PART, TEST_PART } from "../changes/suspects.js";
import { sourceFiles } from "../../project/git.js";
import { contains, parseManifest } from "../../project/manifests.js";
import { MODULE } from "../changes/log.js";

const DATA =
  /\.(json[l5c]?|(nd|geo)json|txt|[ct]sv|xml|html|css|svg|md|ya?ml|toml|log|bin|dat|gz|zip|png|jpe?g)$/i;
const FIXTURE = /(^|\/)_*(fixtures?|samples?|testdata)_*\//;
/** Data in these folders is part of the product, even if only the benchmark names it. */
const PRODUCT = /(^|\/)(src|source|lib|dist|assembly)\//;
/** Code in these folders is not under test, unless the benchmark imports it. It may well write the benchmark's data. */
const TOOLING = /(^|\/)(scripts?|tools?|docs?|examples?|perf|\.[^/]+)\/|\.config\./;

/** A task may well be named like a folder. */
const TASK_NAME = /\b(add|bench|describe|group|it|test|suite)\(\s*(["'`]).*?\2/g;

const isOfTests = (file: string): boolean =>
  [BENCH_PART, TEST_PART, FIXTURE].some((part) => part.test(file));

/**
 * @param roots the folders of the base and the head
 * @param changed the files that differ, relative to the repository
 * @returns those of them that are data of the head's benchmark, relative to a root
 */
export async function inputsAmong(
  changed: readonly string[],
  roots: readonly [base: string, head: string],
  suite: string,
): Promise<string[]> {
  const data = changed.filter(
    (file) => DATA.test(file) && !isBuildSetting(file) && (isOfTests(file) || !PRODUCT.test(file)),
  );
  if (data.length === 0) return [];
  const [base, head] = await Promise.all([usesIn(roots[0], suite), usesIn(roots[1], suite)]);
  return data
    .filter((file) => head.named.some((path) => contains(path, file) || `${path}.json` === file))
    // What git ignores is output of the build.
    .filter((file) => base.files.includes(file) || head.files.includes(file))
    .filter((file) => !base.isOfLibrary(file) && !head.isOfLibrary(file))
    .map((file) => posix.relative(head.place, file));
}

async function usesIn(root: string, suite: string) {
  const folder = new SideFolder(root);
  const place = folder.nameOf(root)!;
  const bench = posix.join(place, suite);
  const textOf = (file: string): string =>
    isFile(join(folder.top, file)) ? readFileSync(join(folder.top, file), "utf8") : "";
  const files = await sourceFiles(folder.top);
  const reached = new References(folder, files, textOf).from([bench]).files;
  const isOfBench = (file: string): boolean => file === bench || isOfTests(file);
  // The files and folders that the benchmark and its helpers name. The working directory may be the root.
  const named = [...reached]
    .filter((file) => MODULE.test(file) && isOfBench(file))
    .flatMap((script) =>
      pathsIn(textOf(script).replace(TASK_NAME, "")).flatMap((path) =>
        [posix.dirname(script), place].map((from) => posix.join(from, path, ".")),
      ),
    )
    .filter((path) => !contains(path, bench));
  const library = files
    .filter(
      (file) => (MODULE.test(file) || isSourceCode(file)) && !DATA.test(file) && !isOfBench(file),
    )
    .filter((file) => reached.has(file) || PRODUCT.test(file) || !TOOLING.test(file));
  const entryPoints = (manifest: string): string => {
    const {
      main,
      exports,
      imports,
      files: packed,
    } = parseManifest(textOf(manifest)) as Record<string, unknown>;
    return JSON.stringify([main, exports, imports, packed]);
  };
  let ofLibrary: string[] | undefined;
  const isOfLibrary = (file: string): boolean => {
    ofLibrary ??= [
      ...library.map(textOf),
      ...files.filter((one) => one.endsWith("package.json")).map(entryPoints),
    ].flatMap(pathsIn);
    return ofLibrary.some((path) => mayMean(path, file));
  };
  return { place, files, named, isOfLibrary };
}

/** The strings of a script, and those of `join(dir, "a", "b.txt")` as one. Of `a/b-${size}.txt`, only the folder is known. */
function pathsIn(code: string): string[] {
  const joined = code.replace(/["'`]\s*,\s*["'`]/g, "/");
  return [
    ...`${code}\n${joined}`.matchAll(/["'`}]([\p{L}\d_ ./@-]+)(?=(\$\{|\*|["'`]\s*\+)|["'`?])/gu),
  ].map(([, path, open]) => (open === undefined ? path! : path!.replace(/[^/]*$/, "")));
}

/** Whether the path ends with the file's name or with one of its folders. `require` needs no extension. */
function mayMean(path: string, file: string): boolean {
  const last = posix.basename(path);
  const parts = file.split("/");
  // A bare word such as "test" is seldom a path.
  if (!path.includes("/") && isOfTests(file)) return last === parts.at(-1);
  return parts.includes(last) || (path.includes("/") && `${last}.json` === parts.at(-1));
}
