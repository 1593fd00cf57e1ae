/** Finds the source of a Rust function from its path: `words::text::slot` is `fn slot` in src/text.rs of the crate `words`. */
import { posix } from "node:path";
import type { SourceLocation } from "./messages.js";

/** Finds a file in the folders above the module. */
type FindSource = (path: string) => { readonly file: string; readonly text: string } | undefined;

/** @returns undefined unless exactly one declaration fits the path */
export function rustPlace(name: string, findSource: FindSource): SourceLocation | undefined {
  // A method of a trait is sought with its type, and a closure at the function that contains it.
  const path = name.replace(/^<(.+) as .+>::/, "$1::").replace(/<.*>|::\{\{closure\}\}/g, "");
  const [crate, ...parts] = path.split("::");
  const bareName = parts.pop();
  if (bareName === undefined || !/^\w+(::\w+)+$/.test(path)) return undefined;
  const folder = sourceFolderOf(crate!, findSource);
  // The first parts name files. The rest are types and inline modules.
  for (let depth = parts.length; folder !== undefined && depth >= 0; depth--) {
    const stem = posix.join(folder, ...parts.slice(0, depth));
    const files = depth === 0 ? [`${stem}/lib.rs`] : [`${stem}.rs`, `${stem}/mod.rs`];
    const source = files.map(findSource).find((found) => found !== undefined);
    if (source === undefined) continue;
    const lines = declaringLines(source.text, bareName, parts.slice(depth).at(-1));
    return lines.length === 1 ? { name, file: source.file, line: lines[0]! } : undefined;
  }
  return undefined;
}

/** A crate is the project itself, or a member of its workspace. A path has "_" where the crate's name has "-". */
function sourceFolderOf(crate: string, findSource: FindSource): string | undefined {
  const members = [crate, crate.replaceAll("_", "-")].flatMap((each) => [each, `crates/${each}`]);
  const declaresCrate = new RegExp(`^name\\s*=\\s*"${crate.replaceAll("_", "[-_]")}"`, "m");
  const manifest = [".", ...members]
    .map((folder) => findSource(`${folder}/Cargo.toml`))
    .find((found) => declaresCrate.test(found?.text ?? ""));
  return manifest && posix.join(posix.dirname(manifest.file), "src");
}

/** @param owner the type, module or function whose block contains the declaration; undefined at the top level */
function declaringLines(text: string, name: string, owner: string | undefined): number[] {
  const lines = text.split("\n");
  const declares = new RegExp(`^[\\w\\s()":]*\\bfn\\s+${name}\\b`);
  const opensOwner = new RegExp(`\\b(impl|mod|trait|fn)\\b.*\\b${owner}\\b`);
  const indentOf = (line: string): number => line.search(/\S|$/);
  return lines.flatMap((line, at) => {
    if (!declares.test(line)) return [];
    const opening = lines
      .slice(0, at)
      .findLast((other) => /^\s*(?!where\b)\w/.test(other) && indentOf(other) < indentOf(line));
    const isOwned = owner === undefined ? opening === undefined : opensOwner.test(opening ?? "");
    return isOwned ? [at + 1] : [];
  });
}
