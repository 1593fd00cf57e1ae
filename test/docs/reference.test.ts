/** The reference in docs/reference is written from the program itself, by `npm run docs`. */
import { expect, it } from "vitest";
import { ENTRIES, type Entry, type Topic } from "../../src/cli/list.js";
import { createProgram, HELP_TOPICS, topicHelp } from "../../src/cli/program.js";
import { expectGeneratedPage } from "./generated.js";

function expectPage(name: string, title: string, lead: string, parts: readonly string[]): void {
  expectGeneratedPage(`docs/reference/${name}.md`, [`# ${title}`, lead, ...parts].join("\n\n"));
}

/** Escapes the program's text for Markdown. */
function plain(text: string): string {
  return text.replace(/[<*_|]/g, (sign) => `\\${sign}`);
}

const section = ({ name, summary, details = [] }: Entry): string =>
  [`## ${name}\n\n${plain(summary)}`, details.map((detail) => `- ${plain(detail)}`).join("\n")]
    .filter((part) => part !== "")
    .join("\n\n");

/** An option in a help text, with its continuation lines. */
const OPTION = /^ {2}(?:-\w, )?--[\w-]+(?: [<[]\S+)? {2,}.*\n(?: {8,}.*\n)*/gm;
/** These keep their whole help. */
const MAIN_COMMANDS = ["gate", "run"];
/** Every other section refers to these, in this order, for the options that are the same. */
const DESCRIBED_ONCE = [...MAIN_COMMANDS, "help faults", "help nodes", "hunt"];

const unwrapped = (option: string): string => option.replace(/\s+/g, " ");
const optionsIn = (help: string): string[] => (help.match(OPTION) ?? []).map(unwrapped);

function helpByCommand(): Map<string, string> {
  const program = createProgram([], () => undefined);
  // The help of a command with one subcommand only repeats that subcommand's.
  const commands = program.commands.flatMap((command) =>
    command.commands.length === 1 ? command.commands : [command, ...command.commands],
  );
  const topics = Object.entries(HELP_TOPICS).map(
    ([word, heading]) => [`help ${word}`, topicHelp(program, heading)] as const,
  );
  const helps = new Map(
    commands.map((command) => {
      const { parent } = command;
      const name = parent === program ? command.name() : `${parent!.name()} ${command.name()}`;
      let help = "";
      command.configureOutput({ writeOut: (text) => (help += text) }).outputHelp();
      return [name, help.replace(/^ {2}-h, --help .*\n/m, "")];
    }),
  );
  return new Map([...helps, ...topics]);
}

function commandSection(name: string, helps: ReadonlyMap<string, string>): string {
  let help = helps.get(name)!;
  const references: string[] = [];
  const at = DESCRIBED_ONCE.indexOf(name);
  const earlier = at < 0 ? DESCRIBED_ONCE : DESCRIBED_ONCE.slice(0, at);
  for (const main of MAIN_COMMANDS.includes(name) ? [] : earlier) {
    const ofMain = optionsIn(helps.get(main)!);
    const same = optionsIn(help).filter((option) => ofMain.includes(option));
    if (same.length < 2) continue;
    help = help.replace(OPTION, (option) => (same.includes(unwrapped(option)) ? "" : option));
    const flags = same.map((option) => `\`${/--[\w-]+/.exec(option)![0]}\``);
    references.push(`Options as in [${main}](#${main.replace(" ", "-")}): ${flags.join(", ")}.`);
  }
  const withoutEmptyGroups = `${help}\n`.replace(/(?<=\n\n)[\w ]+:\n\n(?! )/g, "").trim();
  return [`## ${name}`, `\`\`\`text\n${withoutEmptyGroups}\n\`\`\``, ...references].join("\n\n");
}

it("commands.md has the help of every command", () => {
  const helps = helpByCommand();
  expect(helps.size).toBeGreaterThan(20);
  expectPage(
    "commands",
    "Commands",
    "This page lists every command with its options. `hearsay COMMAND --help` also describes those that it shares with others.",
    [...helps.keys()].map((name) => commandSection(name, helps)),
  );
});

/** For names that need no heading. */
const item = ({ name, summary, details = [] }: Entry): string =>
  [`- \`${name}\`: ${plain(summary)}`, ...details.map((detail) => `  (${plain(detail)})`)].join(
    "\n",
  );

/** Two or more parameters that related protocols share are described under the first of these. */
function protocolSections(protocols: readonly Entry[]): string[] {
  const firstWith = (parameter: string): string =>
    protocols.find(({ details }) => details?.includes(parameter))!.name;
  return protocols.map((protocol) => {
    const groups = Map.groupBy(protocol.details ?? [], firstWith);
    const details = [...groups].flatMap(([first, parameters]) => {
      if (first === protocol.name || parameters.length < 2) return parameters;
      const names = parameters.map((parameter) => parameter.split(" ")[0]);
      return `${names.join(", ")}: as in [${first}](#${first})`;
    });
    return section({ ...protocol, details });
  });
}

/** Lower is better for most measures, so the page states that once, and marks the others. */
const withoutUsualDirection = (summary: string): string =>
  summary.replace(/(?<! is better)\)$/, ", neutral)").replace(/, lower is better\)$/, ")");

/** The number and the bytes of a kind of message share a line. So do a time and its forms under a fault. */
function measureLines(measures: readonly Entry[]): string[] {
  const kindOfMessage = /^(?:bytes of )?\S+ that a node sends: (.*) \((?:bytes|number)\)$/;
  const byText = Map.groupBy(measures, (measure) => {
    const time = measure.name.replace(/(?:Lasting|AfterFault)$/, "");
    const { summary } = measures.find(({ name }) => name === time) ?? measure;
    return kindOfMessage.exec(summary)?.[1] ?? withoutUsualDirection(summary);
  });
  return [...byText].map(
    ([text, same]) => `- ${same.map(({ name }) => `\`${name}\``).join(", ")}: ${plain(text)}`,
  );
}

function measureSections(measures: readonly Entry[]): string[] {
  const byModels = Map.groupBy(measures, ({ details }) => details?.[0] ?? "of the simulator");
  return [
    'Lower is better, unless the brackets after a measure have "higher is better" or "neutral".',
    "A pair such as `messagesSketch` and `bytesSketch` counts what one node sends of one kind of message.",
    "`…Lasting` and `…AfterFault` are [the times under a fault](../simulate/trials-and-goals.md#times-under-a-fault).",
    ...[...byModels].map(
      ([models, group]) => `## Measures ${models}\n\n${measureLines(group).join("\n")}`,
    ),
  ];
}

it.each<[Topic, string, (entries: readonly Entry[]) => string[]]>([
  ["protocols", "Protocols and their parameters", protocolSections],
  ["measures", "Measures", measureSections],
  ["settings", "Settings of a scenario", (entries) => entries.map(section)],
  ["presets", "Presets", (entries) => [entries.map(item).join("\n")]],
])("%s.md lists all of them", async (topic, title, partsOf) => {
  const entries = await ENTRIES[topic]();
  expect(entries.length).toBeGreaterThan(10);
  const lead = `This page lists all ${topic}, as \`hearsay list ${topic}\` does.`;
  expectPage(topic, title, lead, partsOf(entries));
});
