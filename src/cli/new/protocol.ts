/** The folder that `hearsay new protocol` writes: push-pull with a stop rule, in about 20 lines of steps. */
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { basename, isAbsolute, join, resolve } from "node:path";
import { shown } from "../../shared/check.js";
import { installCommand } from "../../simulator/compile/compile.js";
import { PROTOCOL_NAME } from "../../simulator/compile/folder.js";
import { InputError } from "../../shared/errors.js";
import { shellWord } from "../../shared/shell.js";
import { protocols } from "../../protocols/registry.js";

const DECLARATION = `import { defineProtocol, fanout, payloadBytes } from "hearsay/protocol";

export default defineProtocol({
  summary: "push-pull whose nodes stop after they received the rumor copiesMax more times",
  dies: true,
  parameters: {
    fanout,
    copiesMax: { description: "further copies that silence a node", default: 4, min: 1, max: 255 },
    payloadBytes,
  },
  fields: { copies: { type: "u8", meaning: "further copies that the node was sent" } },
});
`;

const STEPS = `import { KNOWN, call, isInformed, receive } from "hearsay/steps";
import { copies, copiesMax, setCopies } from "./names.js";

/** A node's turn, once in each round. */
export function onTurn(c: u32, node: u32): void {
  if (!isInformed(c, node) || copies(c, node) < copiesMax(c)) call(c, node);
}

/** A message \`m\` for the node: a call, or the answer to one. */
export function onMessage(c: u32, node: u32, m: u32): void {
  if (receive(c, node, m) != KNOWN) return;
  if (copies(c, node) < copiesMax(c)) setCopies(c, node, copies(c, node) + 1);
}
`;

const readme = (name: string): string => `# ${name}

In each round a node calls \`fanout\` random peers, and the rumor passes in both directions. A node that was sent
\`copiesMax\` further copies calls nobody any more; it still answers.

- \`protocol.ts\` declares parameters and what each node keeps.
- \`steps.ts\` says what a node does on its turn, and with a message.
- \`names.ts\` follows from the declaration; hearsay writes it.

\`\`\`sh
npx hearsay run ./${name} --nodes 1e6 --set copiesMax=3
npx hearsay check ./${name}
npx -c "node --test ${name}/*.test.ts"
\`\`\`
`;

const TEST = `import assert from "node:assert/strict";
import { test } from "node:test";
import { runProtocol } from "hearsay";

test("informs 99 % of 10,000 nodes in about log3 n + ln ln n = 10.6 rounds (Karp et al. 2000)", async () => {
  const record = await runProtocol(import.meta.dirname, { nodes: 10_000, trials: 5 });
  assert.equal(record.agreement.digestsEqual, true);
  const rounds = record.arms[0]!.summary["roundsTo99"]!.mean!;
  assert.ok(Math.abs(rounds - 10.6) < 2, \`99 % after \${rounds} rounds\`);
});
`;

/** @returns what to type next. @throws InputError for a name that exists */
export function writeProtocol(path: string): string {
  const folder = resolve(path);
  const name = basename(folder);
  if (!PROTOCOL_NAME.test(name)) {
    throw new InputError(`NAME must have small letters, digits and -, got ${shown(name)}`);
  }
  if (protocols.some(({ id }) => id === name)) {
    throw new InputError(`NAME must be new, got ${name}, a protocol of the package`);
  }
  if (existsSync(folder)) throw new InputError(`NAME must be new, got ${path}, which exists`);
  const files = {
    "protocol.ts": DECLARATION,
    "steps.ts": STEPS,
    "README.md": readme(name),
    [`${name}.test.ts`]: TEST,
  };
  mkdirSync(folder, { recursive: true });
  for (const [file, text] of Object.entries(files)) writeFileSync(join(folder, file), text);
  return `wrote ${path}: ${Object.keys(files).join(", ")}

The compilers, once for a project: ${installCommand()}
Then: hearsay run ${shellWord(isAbsolute(path) || path.startsWith(".") ? path : `./${path}`)}
`;
}
