/**
 * Entry point of the process that runs Vite for one folder's suites, keeping Vite out of the timed processes. Those
 * request their modules through a local socket. The parent sends one IPC message: either the socket to listen on, or a
 * search for benchmark files.
 */
import { createServer } from "node:net";
import { resolve } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { ModuleGraph, searchBenches } from "./graph.js";
import type { BenchSearch, Linked, LoadedSettings, ViteReply, ViteRequest } from "./messages.js";
import { viteProjectOf } from "./project.js";

// vitest sets these variables before it reads a configuration.
process.env["VITEST"] = "true";
process.env["NODE_ENV"] ??= "test";

/** The module graphs, by the folder of their configuration. */
const graphsByRoot = new Map<string, Promise<ModuleGraph>>();
/** By suite: the imports that its processes asked for, keyed by the JSON of their link ([specifier, importer]). */
const followed = new Map<string, Map<string, Linked>>();

const graphsBySuite = new Map<string, ReturnType<typeof graphOf>>();

async function graphOf(suite: string): ReturnType<ModuleGraph["forFile"]> {
  const project = viteProjectOf(process.cwd(), suite)!;
  if (!graphsByRoot.has(project.root)) graphsByRoot.set(project.root, ModuleGraph.start(project));
  return (await graphsByRoot.get(project.root)!).forFile(resolve(suite), project);
}

async function answer({ suite, link }: ViteRequest): Promise<Linked | LoadedSettings> {
  if (!graphsBySuite.has(suite)) graphsBySuite.set(suite, graphOf(suite));
  const { graph, settings } = await graphsBySuite.get(suite)!;
  const links = followed.get(suite) ?? new Map<string, Linked>();
  followed.set(suite, links);
  if (link !== undefined) {
    const linked = await graph.follow(link);
    links.set(JSON.stringify(link), linked);
    return linked;
  }
  // A request for the settings also gets every import that this suite has resolved so far.
  const modules = [...links.values()].flatMap(({ url, module }) =>
    module === undefined ? [] : [[url, module] as const],
  );
  return {
    ...settings,
    links: [...links].map(([key, { module: _, ...linked }]) => [key, linked]),
    modules: [...new Map(modules)],
  };
}

async function replyTo(line: string): Promise<ViteReply> {
  try {
    return { result: await answer(JSON.parse(line) as ViteRequest) };
  } catch (error) {
    // The first line of a syntax error only counts the errors. The next two have the cause and the place.
    const lines = stripVTControlCharacters((error as Error).message).split(/\n+/);
    const startsWithHeading = lines[0]!.endsWith(":");
    const causes = startsWithHeading ? lines.slice(1, 3) : lines.slice(0, 1);
    return { error: causes.map((text) => text.replace(/[╭─]+/, "").trim()).join(" ") };
  }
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

process.on("message", (request: { readonly listen: string } | BenchSearch) => {
  const fail = (error: Error) =>
    process.send!({ failure: stripVTControlCharacters(String(error.message)) });
  if ("listen" in request)
    listener.once("error", fail).listen(request.listen, () => process.send!({}));
  else searchBenches(request).then((found) => process.send!(found), fail);
});
process.on("disconnect", () => listener.close(() => process.exit(0)));
