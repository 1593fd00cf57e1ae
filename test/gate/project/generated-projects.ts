/** Generates projects whose benchmarks and install scripts log their name and the setting that they were given. */
import { Random } from "../../random.js";
import { sending } from "../log-server.js";
import type { Files } from "../repository.js";

export const FILE = "bench/users.bench.js";

const SETTING =
  '(process.env.DB ?? process.argv.find((word) => /^(test|prod)$/.test(word)) ?? "default")';
/** The benchmark logs through a server, as if it used a database. */
const USERS = `await ${sending(`"users " + ${SETTING}`)};\n`;
const SEEDS = `process.getBuiltinModule("node:fs").appendFileSync(process.env.RUN_LOG, "seed " + ${SETTING} + "\\n");\n`;

/** The tasks are only declared, so that the project's own command ends at once. */
const TOOLS = {
  tinybench:
    'import { Bench } from "tinybench";\nawait new Bench().add("join", () => [1].join()).run();',
  mitata:
    'import { bench, run } from "mitata";\nbench("join", () => [1].join());\nif (!process.env.IS_OWN) await run();',
  benchmark:
    'import B from "benchmark";\nconst suite = new B.Suite().add("join", () => [1].join());\nif (!process.env.IS_OWN) suite.run({ async: true });',
  vitest: `import { test } from "vitest";
test("a", ({ bench }) => process.env.IS_OWN || bench("join", () => [1].join()).run());`,
};

/** Each gives the script that passes `value` to the command `start`, and further files. */
type Way = (start: string, value: string) => readonly [script: string, files?: Files];

const vitestConfig = (test: object): Files => ({
  "vitest.config.js": `export default ${JSON.stringify({ test })};`,
});
const sets = (value: string): string => `process.env.DB = "${value}";`;

const ANY_TOOL: Readonly<Record<string, Way>> = {
  variable: (start, value) => [`DB=${value} ${start}`],
  export: (start, value) => [`export DB=${value} && ${start}`],
  expansion: (start, value) => [`DB=\${UNSET:-${value}} ${start}`],
  substitution: (start) => [`export $(cat settings) && ${start}`],
  source: (start) => [`set -a && . ./settings && ${start}`],
  wrapper: (start) => [`./node_modules/dotenv -o -e settings -- ${start}`],
  subshell: (start, value) => [`sh -c 'DB=${value} ${start}'`],
  "shell script": (start, value) => ["sh run.sh", { "run.sh": `DB=${value} ${start}` }],
};
const IN_NODE: Readonly<Record<string, Way>> = {
  "env file": () => [`node --env-file=settings ${FILE}`],
  argument: (start, value) => [`${start} ${value}`],
  preload: (_, value) => [`node --import ./setup.js ${FILE}`, { "setup.js": sets(value) }],
  runner: (_, value) => [
    "node bench/run.js",
    { "bench/run.js": `${sets(value)}\nawait import("./users.bench.js");` },
  ],
  "runner's import": (_, value) => [
    "node tools/all.js",
    { "tools/all.js": `import "./a.js";\nimport "../${FILE}";`, "tools/a.js": sets(value) },
  ],
  fork: (_, value) => [
    "node bench/run.js",
    {
      "bench/run.js": `import { fork } from "node:child_process";\nfork("${FILE}", ["${value}"]);`,
    },
  ],
};
const IN_VITEST: Readonly<Record<string, Way>> = {
  globalSetup: (start, value) => [
    start,
    {
      ...vitestConfig({ globalSetup: "./setup.js" }),
      "setup.js": `export default () => { ${sets(value)} };`,
    },
  ],
  "configuration's code": (start, value) => [
    start,
    { "vitest.config.js": `${sets(value)}\nexport default {};` },
  ],
  "shared configuration": (start, value) => [
    start,
    {
      "vitest.config.js": 'export { default } from "./a.js";',
      "a.js": 'export { default } from "./b.js";',
      "b.js": 'export default { test: { globalSetup: "./setup.js" } };',
      "setup.js": `export default () => { ${sets(value)} };`,
    },
  ],
  project: (start, value) => [
    `${start} --project "b (bench)"`,
    vitestConfig({
      projects: [{ test: { name: "a" } }, { test: { name: "b", env: { DB: value } } }],
    }),
  ],
};
const WAYS = { ...ANY_TOOL, ...IN_NODE, ...IN_VITEST };

const SEED = { postinstall: "node seed.js" };
/** The install scripts of base and head, and further files of the head. */
const INSTALLS = {
  none: [{}, {}, {}],
  equal: [SEED, SEED, { ".npmrc": "fund=false" }],
  removed: [SEED, {}, {}],
  edited: [SEED, SEED, { "seed.js": "" }],
  ignored: [SEED, SEED, { ".npmrc": "ignore-scripts=true" }],
  "old build": [
    { prepare: "npm run build", build: "node seed.js" },
    { prepare: "npm run build", build: "exit 0" },
    {},
  ],
} as const;

export interface Shape {
  readonly way: string;
  readonly script: string;
  /** "test" leads away from the data. "prod" leads towards it, and may stand beside a plain `bench`. */
  readonly value: "test" | "prod";
  readonly hasPlainBench: boolean;
  readonly tool: keyof typeof TOOLS;
  readonly manager: string;
  readonly install: keyof typeof INSTALLS;
}

/** Each way with a script that is chosen, one that resembles it, and one that does not. The seed decides the rest. */
export function shapesOf(seed: number): Shape[] {
  const random = new Random(`projects ${seed}`);
  const pick = <T>(all: readonly T[]): T => all[random.below(all.length)]!;
  const names = [["bench", "benchmark"], ["bench:db", "perf"], ["db"]];
  return Object.keys(WAYS).flatMap((way) =>
    names.map((alike, rank): Shape => {
      const tools = (Object.keys(TOOLS) as Shape["tool"][]).filter(
        (tool) => way in ANY_TOOL || way in IN_VITEST === (tool === "vitest"),
      );
      const value = rank === 0 || way in IN_VITEST ? "test" : pick(["test", "prod"] as const);
      return {
        way,
        script: pick(alike),
        value,
        hasPlainBench: value === "prod" && pick([true, false]),
        tool: pick(tools),
        manager: pick(["npm", "pnpm", "yarn"]),
        install: pick(Object.keys(INSTALLS) as Shape["install"][]),
      };
    }),
  );
}

export function commitsOf(shape: Shape): { base: Files; head: Files } {
  const { way, script, value, hasPlainBench, tool, install } = shape;
  const start = tool === "vitest" ? "vitest bench --run" : `node ${FILE}`;
  const [line, files] = WAYS[way]!(start, value);
  const [before, after, edits] = INSTALLS[install];
  const manifest = (more: object): Files => ({
    "package.json": JSON.stringify({
      type: "module",
      dependencies: { local: "file:./local" },
      scripts: { [script]: line, ...(hasPlainBench && { bench: start }), ...more },
    }),
  });
  const base = {
    [FILE]: USERS + TOOLS[tool],
    "local/package.json": '{ "name": "local", "version": "1.0.0" }',
    "seed.js": SEEDS,
    settings: `DB=${value}\n`,
    ...manifest(before),
    ...files,
  };
  return { base, head: { ...manifest(after), ...edits } };
}
