/**
 * A pair of commits with a known truth. Its file in pairs/ has one line of description, fields, and the files of both
 * commits. `-- base FILE --` begins a file of the first commit, and `-- head FILE --` one that the second changes.
 * task.js exports the `task` that is measured.
 */
import { execFileSync, execSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { root } from "../built.ts";
import { isolatedEnv } from "../../src/shared/git-env.ts";

const FOLDER = join(import.meta.dirname, "pairs");
const TRUTHS = ["slower", "faster", "same", "any"] as const;

export interface Pair {
  readonly name: string;
  /** The head's warm call, in a plain loop. any: its time is not clear, or the pair is about memory or loading. */
  readonly time: (typeof TRUTHS)[number];
  /** The head's time divided by the base's, as `--truth` printed it. */
  readonly plain: number;
  /** The figures of usage that must be shown as risen. */
  readonly rises: readonly string[];
  /** The kinds of flaw that the gate must find. It must find no others. */
  readonly flaws: readonly string[];
  /** Shell commands, for pairs that need them. */
  readonly build: string | undefined;
  readonly install: string | undefined;
  readonly files: Readonly<Record<"base" | "head", Readonly<Record<string, string>>>>;
}

export function readPairs(): Pair[] {
  return readdirSync(FOLDER)
    .sort()
    .map((file) => parsePair(file.replace(/\.txt$/, ""), readFileSync(join(FOLDER, file), "utf8")));
}

function parsePair(name: string, text: string): Pair {
  const [top = "", ...parts] = text.split(/^-- (base|head) (\S+) --\n/m);
  const field = (key: string): string | undefined =>
    new RegExp(`^${key}: (.+)`, "m").exec(top)?.[1];
  const time = TRUTHS.find((truth) => truth === field("time"));
  if (time === undefined) throw new Error(`${name}: time must be one of ${TRUTHS.join(", ")}`);
  const files: Record<"base" | "head", Record<string, string>> = { base: {}, head: {} };
  for (let at = 0; at < parts.length; at += 3) {
    files[parts[at] as "base" | "head"][parts[at + 1]!] = `${parts[at + 2]!.trimEnd()}\n`;
  }
  const build = field("build");
  const install = field("install");
  const rises = field("rises");
  const plain = Number(field("plain"));
  const flaws = field("flaws")?.split(" ") ?? [];
  return { name, time, plain, rises: rises?.split(" ") ?? [], flaws, build, install, files };
}

const COMMON_FILES = {
  ".gitignore": "node_modules\nreports\nout\n",
  "package.json": '{ "type": "module" }\n',
  "a.bench.js":
    'import { Bench } from "tinybench";\nimport { task } from "./task.js";\n\nexport const bench = new Bench().add("run", task);\n',
};

/** Makes an empty folder a repository with the base as its first commit, and the head as its second if `side` is that. */
export function writeRepository(
  pair: Pick<Pair, "name" | "install" | "files">,
  folder: string,
  side: "base" | "head",
): void {
  const options = { cwd: folder, env: isolatedEnv(), stdio: "pipe" } as const;
  const git = (...args: string[]): void => {
    const user = ["-c", "user.name=corpus", "-c", "user.email=corpus@example.invalid"];
    execFileSync("git", [...user, ...args], options);
  };
  const commit = (files: Readonly<Record<string, string>>, title: string): void => {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      writeFileSync(join(folder, name), text);
    }
    if (pair.install !== undefined) execSync(pair.install, options);
    git("add", "--all");
    git("commit", "--quiet", "--no-gpg-sign", "--no-verify", "-m", title);
  };
  mkdirSync(join(folder, "node_modules"), { recursive: true });
  const tool = join("node_modules", "vitest.config.js" in pair.files.base ? "vitest" : "tinybench");
  symlinkSync(join(root, tool), join(folder, tool), "junction");
  git("init", "--quiet");
  commit({ ...COMMON_FILES, ...pair.files.base }, "base");
  if (side === "head") commit(pair.files.head, pair.name);
}
