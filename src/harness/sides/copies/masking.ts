/** Takes passwords and tokens out of text from the project's processes, which goes to logs, records, pages and comments. */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { unescape } from "node:querystring";

/** The values of some variables, and the folder from which a relative path among them starts. */
export interface Variables {
  readonly values: NodeJS.Dict<string>;
  readonly folder: string;
}

/** Shorter values, such as "true" or a port, occur in messages by chance. They are masked only if known to be secrets. */
const ANY_VALUE_CHARS_MIN = 8;
/** A shorter secret is masked only as a whole word, or after a flag such as -p. It is part of too many words. */
const IN_WORD_CHARS_MIN = 4;

const SECRET_VARIABLE =
  /PASS(WORD|WD|PHRASE|CODE)|SECRET|CREDENTIAL|(TOKEN|KEY|PASS|_PWD)(_?\d+)?$|(^|_)(PW|PIN|AUTH|TOKEN|PASS)(_|\d*$)/i;
/** A variable such as USE_AUTH holds no secret. */
const SWITCH = /^([01]|true|false|yes|no|on|off)$/i;

/** These hold the name of a script, a job, a branch or a mode, such as "benchmark", or a commit's hash. */
const PUBLIC_VARIABLE =
  /^(NODE_ENV|npm_(lifecycle_event|package_name)|(GITHUB|CI)_(\w+_)?(JOB|WORKFLOW|STAGE|NAME|SLUG|BRANCH|REF|SHA))$/;

/**
 * What precedes the "@" of a URL. A password may contain "/" and "@". But in "http://host:4873/@scope/a" and
 * "file:///app/node_modules/@scope/a", that sign belongs to the path.
 */
const LOGIN = /(?<=:\/\/)(?:[^\s/:[]*:(?!\d+\/)(\S*)|[^\s/]+)(?=@)/g;

/** A secret among the parameters of a URL or a connection string: "?password=a", "host=db password='a b'", ";Pwd=a". */
const PARAMETER =
  /(?<=[?&;][\w-]*(?:password|pwd|secret|token|api[_-]?key)=|\bpassword=)(?:'([^'\n]*)'|([^\s&;"']+))/gi;

const withoutLogins = (text: string): string =>
  text.replaceAll(LOGIN, "…").replaceAll(PARAMETER, "…");

/** Makes a function that puts `$NAME` in place of each value of the environment or of `envFiles`, and "…" in place of each URL's login and secret parameters. */
export function maskOf(envFiles: readonly Variables[] = []): (text: string) => string {
  const secrets = [{ values: process.env, folder: "." }, ...envFiles]
    .flatMap(({ values, folder }) =>
      Object.entries(values)
        .filter(([name]) => !PUBLIC_VARIABLE.test(name))
        .flatMap(([name, value = ""]) =>
          formsOf(name, value).map((form) => ({ name, form, folder })),
        ),
    )
    // One value may be part of another.
    .sort((a, b) => b.form.length - a.form.length);
  // A path is no secret, but a short password may be the name of a folder.
  const isPath = (form: string, folder: string): boolean =>
    form.length >= ANY_VALUE_CHARS_MIN && existsSync(resolve(folder, form));
  return (text) => {
    const found = secrets.filter(
      ({ form, folder }) => text.includes(form) && !isPath(form, folder),
    );
    if (found.length === 0) return withoutLogins(text);
    const pattern = new RegExp(found.map(({ form }) => patternOf(form)).join("|"), "g");
    return withoutLogins(
      text.replaceAll(pattern, (match) => `$${found.find(({ form }) => form === match)!.name}`),
    );
  };
}

function patternOf(form: string): string {
  const literal = RegExp.escape(form);
  return form.length >= IN_WORD_CHARS_MIN ? literal : `(?<=^|\\W|\\s-\\w)${literal}(?!\\w)`;
}

/** A message may have one line of a key, only the password of a URL, or a value that is escaped for JSON or a URL. */
function formsOf(name: string, value: string): string[] {
  const passwords = [...value.matchAll(LOGIN), ...value.matchAll(PARAMETER)].map(
    ([, first, second]) => first ?? second ?? "",
  );
  const parts = [
    ...[value, ...value.split(/\r?\n/)].filter((part) => part.length >= ANY_VALUE_CHARS_MIN),
    ...(SECRET_VARIABLE.test(name) && !SWITCH.test(value) ? [value] : []),
    ...passwords,
    ...passwords.map(unescape),
  ];
  const forms = parts
    .filter((part) => part.trim() !== "")
    .flatMap((part) => [
      part,
      JSON.stringify(part).slice(1, -1),
      encodeURIComponent(part.toWellFormed()),
    ]);
  return [...new Set(forms)];
}
