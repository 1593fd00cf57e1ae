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
    more: "Without the goal the page names the fastest. [More](failure-detectors.md)",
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
    more: "A shorter suspicion leaves slow nodes less time to answer. [More](../systems/serf.md)",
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
    more: "Each protocol is described in its folder, src/protocols.",
  },
];

/** The first sentence of the command's page. */
function answerOf(command: string): string {
  const folder = temporaryFolder("questions");
  const words = [...command.matchAll(/"([^"]*)"|(\S+)/g)].map(
    ([, quoted, word]) => quoted ?? word!,
  );
  runHearsay(["run", ...words, "-o", folder]);
  const page = readdirSync(folder).find((file) => file.endsWith(".html") && file !== "index.html");
  const html = readFileSync(join(folder, page ?? ""), "utf8");
  const data = /<meta name="hearsay" content="([^"]*)">/.exec(html)?.[1] ?? "";
  const text = data
    .replaceAll("&quot;", '"')
    .replaceAll("&#39;", "'")
    .replaceAll("&lt;", "<")
    .replaceAll("&gt;", ">")
    .replaceAll("&amp;", "&");
  return (JSON.parse(text) as PageAbout).answer.replaceAll("\u00a0", " ");
}

const answered = ({ command }: { command: string }): string => `    npx hearsay run ${command}

> ${answerOf(command)}
`;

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
    "Run the command, and the first sentence of its page is the answer. `node tools/questions.ts` writes this file from the pages.";
  writeFileSync(
    target,
    `# Questions, each answered by one command\n\n${lead}\n\n${parts.join("\n")}`,
  );
}
