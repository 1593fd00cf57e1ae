/** A bundle is skipped only while it would have the same bytes. Each build is a process, as for a contributor. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, it, onTestFinished } from "vitest";

it("builds again after an edit of a file that it read, a new source or a lost output, and otherwise not", () => {
  const cwd = mkdtempSync(join(tmpdir(), "hearsay-bundle-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  for (const folder of ["assembly", "src", "bench", "tools/build"])
    mkdirSync(join(cwd, folder), { recursive: true });
  const write = (file: string, text: string): void => writeFileSync(join(cwd, file), text);
  const script = `import { bundle } from "${pathToFileURL(join(import.meta.dirname, "esbuild.ts")).href}";
    await bundle({ entryPoints: ["src/main.ts"], outfile: "dist/main.js", bundle: true }, () => console.log("built"));`;
  const buildAfter = (edit: () => void): string => {
    edit();
    const said = execFileSync(process.execPath, ["--input-type=module", "-e", script], {
      cwd,
      encoding: "utf8",
    });
    return `${said.trim() || "skipped"} ${/"(\w+)"/.exec(readFileSync(join(cwd, "dist/main.js"), "utf8"))![1]}`;
  };
  write("src/main.ts", 'import "./used";');
  write("src/other.ts", "");
  expect([
    buildAfter(() => write("src/used.js", 'console.log("first");')),
    buildAfter(() => write("src/other.ts", "// edited")),
    buildAfter(() => write("src/used.js", 'console.log("edited");')),
    buildAfter(() => write("src/used.ts", 'console.log("preferred");')),
    buildAfter(() => rmSync(join(cwd, "dist/main.js"))),
  ]).toEqual([
    "built first",
    "skipped first",
    "built edited",
    "built preferred",
    "built preferred",
  ]);
});

it("copies another checkout's bundle only if its sources, its packages and its bytes are the same", () => {
  const files = {
    "src/main.ts": 'import "dep"; console.log("source");',
    "node_modules/dep/index.js": 'console.log("package");',
  };
  const script = `import { bundle } from "${pathToFileURL(join(import.meta.dirname, "esbuild.ts")).href}";
    const options = { entryPoints: ["src/main.ts"], outfile: "dist/main.js", bundle: true, absWorkingDir: process.cwd() };
    await bundle(options, () => console.log("built"));`;
  const build = (edits: Record<string, string>, HEARSAY_REUSE = "") => {
    const cwd = realpathSync(mkdtempSync(join(tmpdir(), "hearsay-bundle-")));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    for (const folder of ["assembly", "src", "bench", "tools/build", "node_modules/dep"])
      mkdirSync(join(cwd, folder), { recursive: true });
    for (const [file, text] of Object.entries({ ...files, ...edits }))
      writeFileSync(join(cwd, file), text);
    const env = { ...process.env, HEARSAY_REUSE };
    const said = execFileSync(process.execPath, ["--input-type=module", "-e", script], {
      cwd,
      env,
    });
    return { cwd, isBuilt: said.length > 0, text: readFileSync(join(cwd, "dist/main.js"), "utf8") };
  };
  const { cwd, text } = build({});
  expect(build({}, cwd)).toMatchObject({ isBuilt: false, text });
  for (const file of Object.keys(files))
    expect(build({ [file]: 'console.log("edited");' }, cwd).text).toContain("edited");
  writeFileSync(join(cwd, "dist/main.js"), "damaged");
  expect(build({}, cwd)).toMatchObject({ isBuilt: true, text });
});
