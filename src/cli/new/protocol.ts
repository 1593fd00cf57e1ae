/** The folder that `hearsay new protocol` writes: a protocol that runs as it is, its comparison and its test. */
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { basename, isAbsolute, join, resolve } from "node:path";
import { checkChoice, shown } from "../../shared/check.js";
import { installCommand } from "../../simulator/compile/compile.js";
import { PROTOCOL_NAME } from "../../simulator/compile/folder.js";
import { InputError } from "../../shared/errors.js";
import { shellWord } from "../../shared/shell.js";
import { protocols } from "../../protocols/registry.js";
import { TEMPLATES, type Template } from "./protocol-templates.js";

const readme = (name: string, { rule }: Template): string => `# ${name}

${rule}

- \`protocol.ts\` declares parameters, state, messages, timers and measures.
- \`steps.ts\` implements a node's behaviour.
- \`model.ts\` contains the types that hearsay generates from the declaration.
- \`compare.yaml\` compares the protocol with built-in ones.

\`\`\`sh
npx hearsay run ./${name}
npx hearsay run ./${name}/compare.yaml
npx hearsay check ./${name}
npx -c "node --test ${name}/*.test.ts"
\`\`\`
`;

/** The source of the protocol's test. It adds `trials: 3` to the template's settings, which are an object literal. */
const test = ({
  test: [title, settings, measure, min, max],
}: Template): string => `import assert from "node:assert/strict";
import { test } from "node:test";
import { runProtocol } from "hearsay";

test("${title}", async () => {
  const record = await runProtocol(import.meta.dirname, ${settings.replace(/ }$/, ", trials: 3 }")});
  assert.equal(record.agreement.digestsEqual, true);
  const value = record.arms[0]!.summary["${measure}"]!.mean!;
  assert.ok(value >= ${min} && value <= ${max}, \`${measure} is \${value}\`);
});
`;

/**
 * @returns what to type next.
 * @throws InputError for a name that exists
 */
export function writeProtocol(path: string, from = "rumor"): string {
  const names = Object.keys(TEMPLATES) as (keyof typeof TEMPLATES)[];
  const template = TEMPLATES[checkChoice("--from", from, names)];
  const folder = resolve(path);
  const name = basename(folder);
  if (!PROTOCOL_NAME.test(name)) {
    throw new InputError(
      `NAME must contain only lowercase letters, digits and -, got ${shown(name)}`,
    );
  }
  if (protocols.some(({ id }) => id === name)) {
    throw new InputError(`${name} is a built-in protocol: choose another NAME`);
  }
  if (existsSync(folder)) throw new InputError(`${path} already exists: choose another NAME`);
  const files = {
    "protocol.ts": template.declaration,
    "steps.ts": template.steps,
    "compare.yaml": template.comparison(`../${name}`),
    "README.md": readme(name, template),
    [`${name}.test.ts`]: test(template),
  };
  mkdirSync(folder, { recursive: true });
  for (const [file, text] of Object.entries(files)) writeFileSync(join(folder, file), text);
  return `wrote ${path}: ${Object.keys(files).join(", ")}

Install the compiler, once per project: ${installCommand()}
Then: hearsay run ${shellWord(isAbsolute(path) || path.startsWith(".") ? path : `./${path}`)}
`;
}
