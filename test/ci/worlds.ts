/** Repositories with a pull request, and the hearsay that their jobs find: the built one, or a stub. */
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { artifact, packageRoot } from "../../src/shared/artifacts.js";
import { gateRepository, type BenchText } from "../cli/gate-repository.js";
import { emptyFolder } from "../cli/hearsay.js";
import type { Event, World } from "./runner.js";
import { TOKEN } from "./services.js";

const REAL = `exec "${process.execPath}" "${artifact("cli", "main.js")}" "$@"`;

/**
 * Writes its arguments to $STUB_ARGS, each followed by a zero byte. Writes the requested files,
 * unless it exits with 2. Exits with $STUB_CODE. The action takes the files that are newer than its start, so the stub
 * waits for the next tick of the file system's clock, which a real gate outlasts.
 */
const STUB = `
printf '%s\\0' "$@" > "$STUB_ARGS"
out=reports
for arg in "$@"; do
  case "$arg" in --out=*) out="\${arg#--out=}" ;; esac
done
if [ "$STUB_CODE" != 2 ]; then
  sleep 0.02
  mkdir -p "$out"
  for arg in "$@"; do
    case "$arg" in
      --markdown=* | --junit=* | --openmetrics=* | --csv=*)
        printf '<!-- hearsay: paired measuring -->\\n\\nstub %s\\n' "$STUB_CODE" > "\${arg#*=}" ;;
    esac
  done
  printf '{}\\n' > "$out/gate-$(printf %08x $$).jsonl"
fi
printf '::error::name of a bench\\n'
exit "$STUB_CODE"`;

/**
 * A stub of `npx --no-install` for an installed package. The real npx takes a second per call, so
 * it runs only with the real hearsay.
 */
const NPX = `shift; name="$1"; shift; exec "$(git rev-parse --show-toplevel)/node_modules/.bin/$name" "$@"`;

/** A stub of `history measure` that stores a record, and lists the store. With $STUB_STOPS it stops the job's shell. */
const HISTORY = `
if [ "$1" = history ]; then
  store="\${3#--store=}"
  mkdir -p "$store/records" && echo $$ > "$store/index.sqlite" && echo $$ > "$store/records/$$.jsonl"
  if [ -n "\${STUB_STOPS:-}" ]; then kill -TERM "$PPID"; fi
  ls "$store/records" > "$STUB_ARGS.records"
  if [ -n "\${STUB_PAGE:-}" ]; then mkdir -p hearsay-trend && touch hearsay-trend/trend.html; fi
fi`;

export interface PullRequest {
  readonly world: World;
  /** Base branch's tip, the branch's tip, their merge. */
  readonly commits: { readonly base: string; readonly head: string; readonly merge: string };
  /** The file in which the stub writes its arguments. */
  readonly argsFile: string;
}

export interface WorldSettings {
  readonly head?: Partial<BenchText>;
  /** Use a stub with this exit code. Default: the real hearsay. */
  readonly stubCode?: number;
  readonly event?: "pull_request" | "push";
}

/**
 * Main has new commits since the branch started, and GitHub has merged both for the pull request.
 */
export function makeWorld(settings: WorldSettings = {}): PullRequest {
  const origin = emptyFolder();
  const folder = emptyFolder();
  const argsFile = join(folder, "args");
  const { commits, git } = gateRepository(
    origin,
    { digest: "same", prepare: "/* head */", ...settings.head },
    { "action.yml": readFileSync(join(packageRoot, "action.yml"), "utf8") },
  );
  const [left, head] = commits;
  git("branch", "topic", head);
  git("reset", "--quiet", "--hard", left);
  git("commit", "--quiet", "--allow-empty", "-m", "main went on");
  const base = git("rev-parse", "HEAD");
  git("tag", "hearsay-reference", left);
  git("checkout", "--quiet", "--detach");
  git("merge", "--quiet", "--no-ff", "-m", "merge", "topic");
  const merge = git("rev-parse", "HEAD");
  git("update-ref", "refs/pull/1/merge", merge);
  git("checkout", "--quiet", "main");
  const isReal = settings.stubCode === undefined;
  const ownPrograms = join(folder, "bin");
  if (!isReal) writeProgram(ownPrograms, "npx", NPX);
  const world: World = {
    folder,
    origin,
    token: TOKEN,
    event: settings.event === "push" ? pushEvent() : pullRequestEvent(left, head),
    env: {
      STUB_ARGS: argsFile,
      STUB_CODE: String(settings.stubCode ?? 0),
      PATH: `${ownPrograms}:${process.env["PATH"] ?? ""}`,
    },
    // Installs the command where npx finds it.
    prepare: (workspace) => installStub(workspace, isReal ? REAL : STUB),
  };
  return { world, commits: { base, head, merge }, argsFile };
}

/** Installs a package hearsay below `folder`, with `script` as its command. */
export function installStub(folder: string, script = STUB): void {
  const installed = join(folder, "node_modules", "hearsay");
  writeProgram(join(folder, "node_modules", ".bin"), "hearsay", `${HISTORY}\n${script}`);
  writeProgram(join(installed, "dist"), "index.js", "");
  cpSync(join(packageRoot, "package.json"), join(installed, "package.json"));
}

function pushEvent(): Event {
  return { name: "push", payload: {}, ref: "refs/heads/main" };
}

export function pullRequestEvent(base: string, head: string): Event {
  const payload = {
    pull_request: {
      number: 1,
      base: { sha: base },
      head: { sha: head, repo: { full_name: "o/r" } },
    },
  };
  return { name: "pull_request", payload, ref: "refs/pull/1/merge" };
}

export function writeProgram(folder: string, name: string, script: string): void {
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
}
