/** The gate runs only what a project's own commands run, with the same settings, and none of a script that nobody chose. */
import { spawnSync } from "node:child_process";
import { readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { expect, it } from "vitest";
import { packageRoot } from "../../../src/shared/artifacts.js";
import { emptyFolder } from "../../cli/hearsay.js";
import { sample, testSeed } from "../../sample.js";
import { commitsOf, FILE, shapesOf, type Shape } from "./generated-projects.js";
import { logServer } from "../log-server.js";
import { Repository } from "../repository.js";

/** The benchmarks log through a server. */
const GATE = ["gate", "--base=HEAD~1", "--count", "--no-report", "--no-isolate"];
const RUN_SCRIPT = "--build=npm run --if-present postinstall";
const FLAGS: Partial<Record<Shape["install"], string>> = {
  "old build": "--no-build",
  removed: RUN_SCRIPT,
  edited: RUN_SCRIPT,
};
/** It does what `dotenv -o -e FILE -- COMMAND` of dotenv-cli does. */
const DOTENV = '#!/bin/sh\nset -a; . "./$3"; shift 4; exec "$@"';

/** Installs the project, and runs its own commands. */
async function projectOf(shape: Shape) {
  const { manager, tool, script, hasPlainBench } = shape;
  const { base, head } = commitsOf(shape);
  const repository = new Repository(base);
  const packages = join(repository.folder, "node_modules");
  const log = (repository.env["RUN_LOG"] = join(emptyFolder(), "log"));
  repository.env["LOG_PORT"] = await logServer(log);
  const PATH = process.env["PATH"]! + delimiter + join(packageRoot, "node_modules", ".bin");
  const run = (line: string, more = {}): void => {
    const env = {
      ...process.env,
      ...repository.env,
      PATH,
      pnpm_config_verify_deps_before_run: "false",
      ...more,
    };
    const { status, output } = spawnSync(line, { shell: true, cwd: repository.folder, env });
    expect(status, `${line}: ${output.join("")}`).toBe(0);
  };
  const takeLog = (): string[] => {
    const lines = readFileSync(log, "utf8").split("\n").filter(Boolean);
    writeFileSync(log, "");
    return [...new Set(lines)];
  };

  rmSync(packages, { recursive: true });
  repository.write(head);
  run(`${manager} install --offline`);
  repository.git("add", "*lock*");
  repository.git("commit", "--amend", "--no-edit", "--no-gpg-sign");
  repository.commit({});
  symlinkSync(join(packageRoot, "node_modules", tool), join(packages, tool));
  writeFileSync(join(packages, "dotenv"), DOTENV, { mode: 0o755 });
  for (const name of hasPlainBench ? [script, "bench"] : [script])
    run(`${manager} run ${name}`, { IS_OWN: "1" });
  return { repository, run, takeLog };
}

it.for(sample(shapesOf(testSeed), 3))(
  "keeps to the project's commands: %j",
  async (shape, context) => {
    const { manager, script, value, hasPlainBench } = shape;
    context.skip(process.platform === "win32", "the scripts need a POSIX shell");
    context.skip(spawnSync(manager, ["--version"]).status !== 0, `${manager} is not installed`);
    const { repository, run, takeLog } = await projectOf(shape);
    const own = takeLog();
    expect(own).toContain(`users ${value}`);

    // Without namespaces, a changed build or install script needs a flag.
    const flag = FLAGS[shape.install];
    const gate = flag === undefined ? GATE : [...GATE, flag];
    if (gate !== GATE) {
      const refused = await repository.hearsay(...GATE);
      expect([refused.code, own]).toEqual([2, expect.arrayContaining(takeLog())]);
    }
    const { code, stderr } = await repository.hearsay(...gate);
    const ofGate = takeLog();
    // The named build also runs in the base, which still has the old script.
    const asked = flag === RUN_SCRIPT ? [...own, "seed default"] : own;
    expect(asked, stderr).toEqual(expect.arrayContaining(ofGate));
    // Vitest's configuration applies to its files, whichever script runs them.
    const isOfScript = shape.way !== "configuration's code";
    if (isOfScript && !/^bench(mark)?$/.test(script))
      expect(ofGate).not.toContain(`users ${value}`);
    if (!flag?.startsWith("--build")) expect(ofGate).not.toContain("seed default");
    const hasRun = ofGate.some((line) => line.startsWith("users"));
    expect(code, stderr).toBe(hasRun || hasPlainBench ? 0 : 2);
    if (hasRun) return;

    // The first advice runs the file with its setting.
    expect(stderr).toContain(FILE);
    const [, flags, prefixed] =
      /pass (--script (?!with one of)[\w:]+)|export the settings.* pass (--suite .+)/.exec(stderr)!;
    const hearsay = `"${process.execPath}" "${join(packageRoot, "dist/cli/main.js")}" ${gate.map((word) => `"${word}"`).join(" ")}`;
    run(
      flags
        ? `${hearsay} ${flags}`
        : `node_modules/dotenv -o -e settings -- ${hearsay} ${prefixed}`,
    );
    expect(takeLog().filter((line) => line.startsWith("users"))).toEqual([`users ${value}`]);
  },
);
