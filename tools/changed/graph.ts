/** Which files each test can reach: through imports, and through the files of dist/ that it loads by their path. */
import { existsSync, readFileSync } from "node:fs";
import { posix } from "node:path";
import { ENTRIES, PAGE_ENTRIES } from "../build/bundles.ts";
import { listSources } from "../build/part.ts";

const IMPORT =
  /^(?:import|export)\s+(?!type\b)(?:[^;"]*?\sfrom\s+)?"(\.[^"]*)"|\bimport\("(\.[^"]*)"\)/gm;
const STEPS = /^src\/protocols\/[^/]+\/steps(\.ts$|\/)/;

/** What a file depends on if its text has one of these strings. */
function builtSources(): [mark: string, sources: readonly string[]][] {
  const steps = listSources("src/protocols").filter((file) => STEPS.test(file));
  const kernels = [...listSources("assembly"), ...listSources("src/kernels")];
  // The declarations and the compiler give the steps their names and layouts.
  const backends = [
    ...kernels,
    ...steps,
    "src/protocols/all.ts",
    ...listSources("src/simulator/compile"),
  ];
  const pages = [
    ...Object.values(PAGE_ENTRIES),
    "src/optional/playground/worker/main.ts",
    ...backends,
  ];
  return [
    ...Object.entries(ENTRIES).map(([name, source]): [string, string[]] => [
      `${posix.basename(name)}.js"`,
      [source],
    ]),
    ...['.wasm"', '"backend-ts.js"'].map((mark): [string, string[]] => [mark, backends]),
    ['"#library-', kernels],
    ['"library-ts.js"', kernels],
    ['artifact("report"', pages],
    [
      'artifact("types"',
      ["src/index.ts", "src/library/exports.ts", "src/protocol.ts", "src/node.ts"],
    ],
    ['"engine-round.js"', ["src/cli/wasm/round/script.ts"]],
    ['"engine-browser.js"', ["src/harness/wasm/engines/in-browser.ts"]],
  ];
}

/** For each file that the tests reach, the files that use it. */
export function readUsers(tests: readonly string[]): Map<string, Set<string>> {
  const built = builtSources();
  const users = new Map(tests.map((test) => [test, new Set<string>()]));
  // This loop also visits the files that it adds.
  for (const file of users.keys()) {
    if (!file.endsWith(".ts") || !existsSync(file)) continue;
    const text = readFileSync(file, "utf8");
    const imported = [...text.matchAll(IMPORT)].map(([, path, lazy]) =>
      posix.join(posix.dirname(file), (path ?? lazy)!).replace(/(\.[jt]s)?$/, ".ts"),
    );
    const loaded = built.flatMap(([mark, sources]) => (text.includes(mark) ? sources : []));
    for (const used of [...imported, ...loaded])
      users.set(used, (users.get(used) ?? new Set<string>()).add(file));
  }
  return users;
}

/** The files that use one of `changed`, directly or not, and those themselves. */
export function affectedBy(
  changed: readonly string[],
  users: Map<string, Set<string>>,
): Set<string> {
  const affected = new Set(changed);
  for (const file of affected) for (const user of users.get(file) ?? []) affected.add(user);
  return affected;
}

/** The tests, and their helpers, that name a Markdown file. */
export function pageReaders(users: Map<string, Set<string>>): string[] {
  return [...users.keys()]
    .filter((file) => !file.startsWith("src/") || file.endsWith(".test.ts"))
    .filter((file) => existsSync(file) && /\.md["`$]/.test(readFileSync(file, "utf8")));
}
