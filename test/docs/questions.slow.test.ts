/**
 * Writes docs/guide/questions.md: common questions, each with one command and the answer of its page.
 * `--check WORD` writes nothing, and fails where a page whose command has the word has another answer.
 */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { root, runHearsay, temporaryFolder } from "../bench/built.ts";
import type { PageAbout } from "../src/report/document.js";

const target = join(root, "docs", "guide", "questions.md");

const QUESTIONS = [
  {
    question: "Which failure detector finds a crash within 10 s for the least traffic?",
    command: 'failure-detectors --goal "allKnow <= 10 s"',
    more: "Without the goal, the answer names the fastest detector. [More](failure-detectors.md)",
  },
  {
    question: "To how many peers should a node send, at 5 % loss, to reach 99.99 %?",
    command: 'push --set fanout=6..12 --set activeRounds=1 --loss 0.05 --goal "coverage >= 99.99%"',
    more: "Each node that receives the news sends it once to this many peers. [More](rumors.md)",
  },
  {
    question:
      "My Consul cluster has 5,000 nodes: when is a dead one gone, and what would halve that time?",
    command: "consul-crash",
    more: "A shorter suspicion leaves slow nodes less time to answer. [More](../systems/memberlist.md)",
  },
  {
    question:
      "How long does news take in a Redis or Valkey cluster of 2,000 nodes, and must each ping carry news of 10 % of them?",
    command: "redis-news",
    more: "The news is a crash; the time includes `cluster-node-timeout`. [More](../systems/redis-cluster.md)",
  },
  {
    question: "Will my network survive the loss of a region?",
    command: "region",
    more: "The share is of the nodes that are still up. [More](../environment.md)",
  },
  {
    question: "What does aggregation save, beside spreading every value?",
    command: "aggregation",
    more: "Nodes exchange only a sum and a weight. [More](../../src/protocols/push-sum/README.md)",
  },
];

const MISSED =
  "The command exits with 1, because some of its runs miss the [goal](../running.md#goals).";

/** The first sentence of its page, and whether a run missed a goal. */
function answerOf(command: string): { answer: string; hasMissed: boolean } {
  const folder = temporaryFolder("questions");
  const words = [...command.matchAll(/"([^"]*)"|(\S+)/g)].map(
    ([, quoted, word]) => quoted ?? word!,
  );
  // The second backend and the traced trial do not change the answer.
  const quick = ["--backend", "wasm", "--no-observe"];
  const { code, stderr } = runHearsay(["run", ...words, ...quick, "-o", folder]);
  if (code > 1) throw new Error(`${command}: exit code ${code}: ${stderr.trim()}`);
  const page = readdirSync(folder).find((file) => file.endsWith(".html") && file !== "index.html");
  const html = readFileSync(join(folder, page ?? ""), "utf8");
  const data = /<meta name="hearsay" content="([^"]*)">/.exec(html)?.[1] ?? "";
  const text = data
    .replaceAll("&quot;", '"')
    .replaceAll("&#39;", "'")
    .replaceAll("&lt;", "<")
    .replaceAll("&gt;", ">")
    .replaceAll("&amp;", "&");
  const answer = (JSON.parse(text) as PageAbout).answer.replaceAll("\u00a0", " ");
  return { answer, hasMissed: code === 1 };
}

function answered({ command }: { command: string }): string {
  const { answer, hasMissed } = answerOf(command);
  return `    npx hearsay run ${command}\n\n> ${answer}\n${hasMissed ? `\n${MISSED}\n` : ""}`;
}

const flag = process.argv.indexOf("--check");
if (flag >= 0) {
  const stored = readFileSync(target, "utf8");
  const word = process.argv[flag + 1] ?? "";
  for (const question of QUESTIONS.filter(({ command }) => command.includes(word))) {
    const text = answered(question);
    if (stored.includes(text)) continue;
    process.stderr.write(
      `${target} is out of date, node tools/questions.ts writes it again:\n${text}`,
    );
    process.exitCode = 1;
  }
} else {
  const parts = QUESTIONS.map(
    (question) => `## ${question.question}\n\n${answered(question)}\n${question.more}\n`,
  );
  const lead =
    "Each command prints its answer, and writes a page with charts. Some take a minute or more.";
  writeFileSync(
    target,
    `<!-- Written by tools/questions.ts: do not edit. -->\n\n# Questions, each answered by one command\n\n${lead}\n\n${parts.join("\n")}`,
  );
}
