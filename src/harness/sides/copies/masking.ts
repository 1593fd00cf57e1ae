/** Takes passwords and tokens out of text from the project's processes, which goes to logs, records, pages and comments. */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { unescape } from "node:querystring";

/** The values of some variables, and the folder from which a relative path among them starts. */
export interface Variables {
  readonly values: NodeJS.Dict<string>;
  readonly folder: string;
}

/** Shorter values, such as "true" or a port, occur in messages by chance. */
const SECRET_CHARS_MIN = 8;

/** These hold the name of a script, a job, a branch or a mode, such as "benchmark", or a commit's hash. */
const PUBLIC_VARIABLE =
  /^(NODE_ENV|npm_(lifecycle_event|package_name)|(GITHUB|CI)_(\w+_)?(JOB|WORKFLOW|STAGE|NAME|SLUG|BRANCH|REF|SHA))$/;

/**
 * What precedes the "@" of a URL. A password may contain "/" and "@". But in "http://host:4873/@scope/a" and
 * "file:///app/node_modules/@scope/a", that sign belongs to the path.
 */
const LOGIN = /(?<=:\/\/)(?:[^\s/:[]*:(?!\d+\/)(\S*)|[^\s/]+)(?=@)/g;

/** Makes a function that puts `$NAME` in place of each value of the environment or of `envFiles`, and "…" in place of each URL's login. */
export function maskOf(envFiles: readonly Variables[] = []): (text: string) => string {
  const secrets = [{ values: process.env, folder: "." }, ...envFiles]
    .flatMap(({ values, folder }) =>
      Object.entries(values)
        .filter(([name]) => !PUBLIC_VARIABLE.test(name))
        .flatMap(([name, value = ""]) => formsOf(value).map((form) => ({ name, form, folder }))),
    )
    // One value may be part of another.
    .sort((a, b) => b.form.length - a.form.length);
  return (text) =>
    secrets
      // A path is no secret.
      .filter(({ form, folder }) => text.includes(form) && !existsSync(resolve(folder, form)))
      .reduce((rest, { form, name }) => rest.replaceAll(form, () => `$${name}`), text)
      .replaceAll(LOGIN, "…");
}

/** A message may have one line of a key, only the password of a URL, or a value that is escaped for JSON or a URL. */
function formsOf(value: string): string[] {
  const passwords = [...value.matchAll(LOGIN)].map(([, password = ""]) => password);
  const parts = [value, ...value.split(/\r?\n/), ...passwords, ...passwords.map(unescape)];
  const forms = parts
    .filter((part) => part.length >= SECRET_CHARS_MIN)
    .flatMap((part) => [
      part,
      JSON.stringify(part).slice(1, -1),
      encodeURIComponent(part.toWellFormed()),
    ]);
  return [...new Set(forms)];
}
