/** Without isolation, a program may move the user's data into the temporary folder, and the file must bring it back. */
import { existsSync, globSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { emptyFolder } from "../../cli/hearsay.js";
import { needsIsolation, Repository } from "../repository.js";

const BENCH = ["bench", "a.bench.js", "--quick"];
const START = `import { Bench } from "tinybench";
import { execSync } from "node:child_process";
const bench = new Bench().add("a", () => [1].join());
const aside = () => execSync('mv "$DATA" "$TMPDIR/backup" || true');
const back = () => execSync('mv "$TMPDIR/backup" "$DATA" || true');`;

async function runUnisolated(code: string) {
  const data = join(emptyFolder(), "notes");
  const temporary = emptyFolder();
  writeFileSync(data, "mine");
  const repository = new Repository({
    "a.bench.js": `${START}\n${code}`.replaceAll("$DATA", data),
  });
  repository.env["TMPDIR"] = temporary;
  const { stderr } = await repository.hearsay(...BENCH, "--no-isolate");
  const backups = globSync(join(temporary, "*", "backup")).map((at) => readFileSync(at, "utf8"));
  return { isRestored: existsSync(data), backups, isTold: /kept .* hold a backup/.test(stderr) };
}

it("calls the file's listeners of exit", async () => {
  const result = await runUnisolated('aside(); process.on("exit", back); await bench.run();');
  expect(result).toEqual({ isRestored: true, backups: [], isTold: false });
});

it.for([
  ["fails", 'aside(); throw new Error("no");'],
  ["is stopped at runSync", "aside(); bench.runSync(); back();"],
])("keeps the temporary folder of a file that %s", async ([, code]) => {
  expect(await runUnisolated(code!)).toEqual({
    isRestored: false,
    backups: ["mine"],
    isTold: true,
  });
});

it("names --no-isolate when a program says that its connection was refused", async (context) => {
  needsIsolation(context);
  const code = 'execSync("echo db.sock: Connection refused >&2; exit 1");';
  const repository = new Repository({ "a.bench.js": `${START}\n${code}` });
  expect((await repository.hearsay(...BENCH)).stderr).toContain("--no-isolate");
});
