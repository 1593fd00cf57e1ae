/**
 * Entry point of the process that runs Vite for one folder's suites, keeping Vite out of the timed processes. The
 * parent sends one IPC message: either a search for benchmark files, or the request to listen on a socket.
 *
 * Through that socket, a timed process first asks for its suite's settings. It then asks about each link.
 */
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { enterSide } from "../../../sides/copies/enter.js";
import { installGuard } from "../../processes/guard.js";
import { ModuleGraph, searchBenches } from "./graph.js";
import type {
  BenchSearch,
  Linked,
  LoadedSettings,
  TestSettings,
  ViteReply,
  ViteRequest,
} from "./messages.js";
import type { Listen } from "./process.js";
import { viteProjectOf } from "../../../project/vite.js";

// vitest sets these variables before it reads a configuration.
process.env["VITEST"] = "true";
process.env["TEST"] ??= "true";
process.env["NODE_ENV"] ??= "test";

/** The only folder in which isolated processes reach a socket of another. A script's variables may change both later. */
const shared = process.env["HEARSAY_CACHE"] ?? tmpdir();

/** A `ModuleGraph` resolves and transforms the modules under one Vite configuration. The key is that file's folder. */
const graphsByRoot = new Map<string, Promise<ModuleGraph>>();
/** The graph and the settings that apply to each suite. */
const graphsBySuite = new Map<string, ReturnType<typeof graphOf>>();

/** The imports that one suite's processes have asked about so far, by the JSON of their link. */
type ResolvedImports = Map<string, Linked>;
const importsBySuite = new Map<string, ResolvedImports>();

/** The suite of the latest request, which is blamed for what the configuration and the plugins do. */
let latestSuite = "";
/** The variables before any configuration was loaded. */
let inherited: NodeJS.ProcessEnv = {};
let namedConfig: Listen["config"];
let namedProjects: Listen["projects"];

async function graphOf(suite: string): ReturnType<ModuleGraph["forFile"]> {
  const project = { ...viteProjectOf(process.cwd(), suite)!, ...namedConfig };
  const graph = graphsByRoot.getOrInsertComputed(project.root, () => ModuleGraph.start(project));
  return (await graph).forFile(resolve(suite), project, namedProjects);
}

async function answer({ suite, link }: ViteRequest): Promise<Linked | LoadedSettings> {
  latestSuite = suite;
  const { graph, settings } = await graphsBySuite.getOrInsertComputed(suite, () => graphOf(suite));
  const imports = importsBySuite.getOrInsert(suite, new Map<string, Linked>());
  if (link === undefined) return withResolvedImports(settings, imports);
  const linked = await graph.follow(link);
  imports.set(JSON.stringify(link), linked);
  return linked;
}

/**
 * Adds the imports resolved so far to the settings, so that a suite's later processes need not ask about each. Many
 * imports lead to the same module, so each module is sent once, apart from the links.
 */
function withResolvedImports(settings: TestSettings, imports: ResolvedImports): LoadedSettings {
  const modules = [...imports.values()].flatMap(({ url, module }) =>
    module === undefined ? [] : [[url, module] as const],
  );
  // As in Vitest, the benchmark gets the variables that the configuration has set, with dotenv for example.
  const assigned = Object.entries(process.env as Record<string, string>).filter(
    ([name, value]) => value !== inherited[name] && name !== "NODE_ENV",
  );
  return {
    ...settings,
    env: { ...Object.fromEntries(assigned), ...settings.env },
    links: [...imports].map(([key, { module: _, ...withoutModule }]) => [key, withoutModule]),
    modules: [...new Map(modules)],
  };
}

async function replyTo(line: string): Promise<ViteReply> {
  try {
    return { result: await answer(JSON.parse(line) as ViteRequest) };
  } catch (error) {
    return { error: oneLineReason(error as Error) };
  }
}

/**
 * The first line of an error's message. A syntax error instead begins with a heading that counts the errors, so its
 * next two lines are used: the cause, and the place without the frame drawn around it.
 */
function oneLineReason(error: Error): string {
  const lines = stripVTControlCharacters(error.message).split(/\n+/);
  const startsWithHeading = lines[0]!.endsWith(":");
  const causes = startsWithHeading ? lines.slice(1, 3) : lines.slice(0, 1);
  return causes.map((text) => text.replace(/[╭─]+/, "").trim()).join(" ");
}

/** A request is one line. The reply is everything until the socket closes. */
const listener = createServer((socket) => {
  let line = "";
  // The process that asked may have been killed.
  socket.on("error", () => socket.destroy());
  socket.setEncoding("utf8").on("data", (part: string) => {
    line += part;
    if (line.endsWith("\n")) void replyTo(line).then((reply) => socket.end(JSON.stringify(reply)));
  });
});

process.on("message", (request: Listen | BenchSearch) => {
  const fail = (error: Error) =>
    process.send!({ failure: stripVTControlCharacters(String(error.message)) });
  if ("listens" in request) {
    namedConfig = request.config;
    namedProjects = request.projects;
    // Vite and its plugins list folders that no benchmark needs.
    enterSide(process.cwd(), request.guard && { ...request.guard, leftOut: [] });
    installGuard(() => latestSuite, request);
    inherited = { ...process.env };
    const name = `vite-${process.pid}`;
    const socket =
      process.platform === "win32" ? `\\\\.\\pipe\\hearsay-${name}` : join(shared, name);
    listener.once("error", fail).listen(socket, () => process.send!({ socket }));
  } else {
    installGuard(() => "", {});
    searchBenches(request).then((found) => process.send!(found), fail);
  }
});
process.on("disconnect", () => listener.close(() => process.exit(0)));
