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
 * The project's `hearsay gate` for a change.
 * @param lines of flags, as shell text
 */
export function gateCommand(project: Project, [first, ...others]: readonly string[]): string {
  const mode = project.counts ? "--count" : "--profile";
  const usage = project.measuresKernels ? "" : " --also usage";
  return measureCommand(project, [`gate ${first} ${mode}${usage}`, ...others]);
}

/**
 * A command that builds the project's commits.
 * @param lines the command and its flags, as shell text
 */
export function measureCommand(
  { build, suites, hearsay, measuresKernels }: Project,
  [first, ...others]: readonly string[],
): string {
  const projectFlags = [
    ...(build === undefined || measuresKernels ? [] : [`--build=${word(build)}`]),
    ...suites.map((suite) => `--suite=${word(suite)}`),
  ];
  return [`${hearsay} ${first}`, ...projectFlags, ...others].join(" \\\n  ");
}

/** The limits of a hunt for each subject, in minutes: for a change, and on a schedule. */
const HUNT_MINUTES = { change: 3, schedule: 15 } as const;

/** The limit of the whole job. It leaves time to install, and to shrink failures. */
export function huntMinutes({ hunted }: Project): number {
  const installMinutes = 15;
  const shrinkMinutes = 5;
  return installMinutes + hunted.length * (HUNT_MINUTES.schedule + shrinkMinutes);
}

/**
 * Hunts in every subject, also after a failure, and exits with the highest code.
 * @param event shell text that is "schedule" in a scheduled run
 */
export function huntScript({ build, hunted, hearsay }: Project, event: string): string {
  return `${build === undefined ? "" : `${build}\n`}if [ "${event}" = schedule ]; then
  # A new seed each time.
  limits="--budget=${HUNT_MINUTES.schedule}m"
else
  # A fixed seed, so that a change does not fail by chance.
  limits="--seed=1 --cases=300 --budget=${HUNT_MINUTES.change}m"
fi
worst=0
for subject in ${hunted.map(word).join(" ")}; do
  code=0
  ${hearsay} hunt "$subject" $limits --out=hearsay-hunt || code=$?
  if [ "$code" -gt "$worst" ]; then worst=$code; fi
done
exit "$worst"`;
}

/**
 * Writes the text of the comment to `post.md`. Its first line identifies the comment, so each package of a workspace
 * has its own. A missing verdict is reported too: the verdict of an earlier run must not stay.
 */
export function commentScript({ folder, name }: Project): string {
  const marker = folder === "" ? "hearsay: paired measuring" : `${name}: paired measuring`;
  const title = folder === "" ? "" : `\n  printf '\\n%s\\n' ${word(`**${folder}**`)}`;
  return `{
  echo '<!-- ${marker} -->'${title}
  if [ -s comment.md ]; then
    tail -n +2 comment.md
  else
    printf '\\n%s\\n' '### ✗ Nothing was measured: see the job log'
  fi
} > post.md`;
}
