/** Shell snippets shared by the generated GitHub and GitLab jobs. */
import { shellWord } from "../../../shared/shell.js";
import type { Project } from "./project.js";

/** Quotes a word for a POSIX shell: jobs run on Linux, whatever system writes them. */
export function word(text: string): string {
  return shellWord(text, "linux");
}

/** Indents all lines of `text` but the first. */
export function indented(spaces: number, text: string): string {
  return text.replaceAll("\n", `\n${" ".repeat(spaces)}`);
}

/**
 * The `hearsay gate` command that measures a change, which is a pull request or a merge request.
 * @param flagLines the flags as shell text, with one item for each line of the command
 */
export function gateCommand(project: Project, flagLines: readonly string[]): string {
  const [first, ...others] = flagLines;
  const mode = project.counts ? "--count" : "--profile";
  // "--also usage" makes an increase in resource usage fail the gate. hearsay's own benchmarks can outlast the budget
  // instead, and a slowdown must not pass for that reason.
  const failsOn = project.measuresKernels ? "--fail-on-suspect" : "--also usage";
  return measureCommand(project, [`gate ${first} ${mode} ${failsOn}`, ...others]);
}

/**
 * A hearsay command that builds and measures commits, with the project's flags, such as --build and --suite. hearsay
 * builds its own kernels without --build. For the lines ["gate --count", "--out=hearsay"] the result may be:
 *
 *   npx --no-install hearsay gate --count \
 *     --build='npm run build' \
 *     --out=hearsay
 *
 * @param lines the subcommand and its flags as shell text, with one item for each line
 */
function measureCommand(
  { build, suites, scenarios, script, isolates, hearsay, measuresKernels }: Project,
  lines: readonly string[],
): string {
  const [first, ...others] = lines;
  const projectFlags = [
    ...(build === undefined || measuresKernels ? [] : [`--build=${word(build)}`]),
    ...suites.map((suite) => `--suite=${word(suite)}`),
    ...scenarios.map((text) => `--run=${word(text)}`),
    ...(isolates ? [] : ["--no-isolate"]),
    ...(script === undefined
      ? []
      : [script === false ? "--no-script" : `--script=${word(script)}`]),
  ];
  return [`${hearsay} ${first}`, ...projectFlags, ...others].join(" \\\n  ");
}

/** The time limit of the history job, in minutes. It leaves time to install, and for a build after the budget. */
export const HISTORY_MINUTES = 75;

/** The branch with the records. Its name is written into the scripts, because GitLab's settings override a job's variables. */
export function historyRef({ name }: Project, prefix: "heads" | "remotes/origin"): string {
  return word(`refs/${prefix}/${name}-history`);
}

/**
 * The shell script of the job that measures for the history. It has no token that can write, and leaves the new records
 * in a folder for `pushScript`. The store is no checkout, so the project's git hooks do not run.
 * @param flags further flags of `history measure`, as shell text
 * @param folder for the new records, as shell text
 * @param atExit further shell code for the end of the job
 */
export function historyScript(
  project: Project,
  flags: string,
  folder: string,
  atExit = "",
): string {
  const measure = measureCommand(project, [
    `history measure --store="$store" --budget=50m${project.counts ? " --count" : ""}`,
    flags,
  ]);
  return `store="$(mktemp -d)/history"
mkdir -p "$store/records"
if start=$(git rev-parse --verify --quiet ${historyRef(project, "remotes/origin")}); then
  git archive --output="$store.tar" "$start"
  tar -xf "$store.tar" -C "$store"
fi
cp -Rl "$store" "$store.before"
finish() {${atExit && indented(2, `\n${atExit}`)}
  mkdir -p ${folder}
  for file in "$store"/records/*.jsonl; do
    if [ -f "$file" ] && [ ! -e "$store.before/records/\${file##*/}" ]; then cp "$file" ${folder}; fi
  done
}
# A job that fails or is stopped keeps its records. Only "wait" lets the shell react to a signal at once.
trap finish EXIT
${measure} &
wait $!`;
}

/** What `pushScript` takes from its service. Each is shell text. */
export interface PushSettings {
  /** The folder with the new records. */
  readonly folder: string;
  readonly url: string;
  readonly token: string;
  readonly commit: string;
}

/** The shell script of the job that adds the new records to their branch. It runs no code of the project. */
export function pushScript(project: Project, { folder, url, token, commit }: PushSettings): string {
  const ref = historyRef(project, "heads");
  return `cd "$(mktemp -d)"
mkdir records
# The project's code made this folder, so links are left out.
if [ -d ${folder} ]; then find ${folder} -maxdepth 1 -type f -name '*.jsonl' -exec cp {} records \\; ; fi
if [ -z "$(ls records)" ]; then exit 0; fi
git init --quiet --initial-branch=history
login=$(printf 'x-access-token:%s' ${token} | base64 | tr -d '\\n')
remote() { git -c "http.extraheader=Authorization: Basic $login" "$@"; }
# Each record is a separate file, so concurrent runs never conflict. The first run finds no branch.
for attempt in $(seq 20); do
  if remote fetch --quiet --depth=1 ${url} ${ref}; then
    git reset --quiet FETCH_HEAD
  elif [ "$attempt" -gt 1 ]; then
    break
  fi
  git add --force --ignore-removal records
  git commit --quiet --allow-empty -m "history: ${commit} [skip ci]"
  if remote push --quiet ${url} HEAD:${ref}; then exit 0; fi
done
echo "The records could not be pushed to the branch ${project.name}-history."
exit 2`;
}

/** The minutes of hunting in each subject (a node, program or protocol): for a change, and on a schedule. */
const BUDGET_MINUTES = { change: 3, schedule: 15 } as const;

/** The time limit of the whole hunt job, in minutes. It leaves time to install, and to shrink failures. */
export function huntMinutes({ hunted }: Project): number {
  const installMinutes = 15;
  const shrinkMinutes = 5;
  return installMinutes + hunted.length * (BUDGET_MINUTES.schedule + shrinkMinutes);
}

/**
 * Shell code that first runs the project's `build` command on a line of its own, if there is one. It then hunts in
 * every subject, also after a failure, and exits with the highest code.
 * @param event shell text that is "schedule" in a scheduled run
 */
export function huntScript({ build, hunted, hearsay }: Project, event: string): string {
  return `${build === undefined ? "" : `${build}\n`}if [ "${event}" = schedule ]; then
  # A new seed each time.
  limits=(--budget=${BUDGET_MINUTES.schedule}m)
else
  # A fixed seed, so that a change does not fail by chance.
  limits=(--seed=1 --cases=300 --budget=${BUDGET_MINUTES.change}m)
fi
worst=0
subjects=(${hunted.map(word).join(" ")})
for subject in "\${subjects[@]}"; do
  code=0
  ${hearsay} hunt "$subject" "\${limits[@]}" --out=hearsay-hunt || code=$?
  if [ "$code" -gt "$worst" ]; then worst=$code; fi
done
exit "$worst"`;
}

/**
 * Shell code that turns the gate's report, comment.md, into the text to post on the change, post.md.
 *
 * The report's first line is a hidden marker, by which a later run finds the comment and updates it. The script
 * replaces it with a marker for this package, so that each package of a workspace has its own comment. If there is no
 * report, the text says so, because the verdict of an earlier run must not stay.
 */
export function commentScript({ folder, name }: Project): string {
  const marker = folder === "" ? "hearsay: paired measuring" : `${name}: paired measuring`;
  const printTitleCommand = folder === "" ? "" : `\n  printf '\\n%s\\n' ${word(`**${folder}**`)}`;
  const printFolderCommand =
    folder === "" ? "" : `\n    printf '\\n%s\\n' ${word(`Run it in the folder **${folder}**.`)}`;
  return `{
  echo '<!-- ${marker} -->'${printTitleCommand}
  if [ -s comment.md ]; then
    tail -n +2 comment.md${printFolderCommand}
  else
    printf '\\n%s\\n' '### ✗ Nothing was measured: see the job log'
  fi
} > post.md`;
}
