/** What the peer of a process sees when that process ends: with a real child process on loopback, and in the simulation. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { describe, expect, it, onTestFinished } from "vitest";
import { runNodes, type Need, type Trial } from "../../bench/nodes/trial.js";

const ENDINGS = { kill: "", exit: "process.exit(1)", throw: "throw new Error('the end')" };
type Ending = keyof typeof ENDINGS;

/** A server that greets its client, and ends soon after. It is killed from outside. */
const serverText = (ending: Ending, reads: boolean, greeting = '"hello"'): string =>
  `need("net").createServer({ pauseOnConnect: ${!reads} }, (socket) => {
    process.on("exit", () => ${reads} && socket.write("!"));
    socket.write(${greeting});
    whenGreeted(() => { ${ENDINGS[ending]} });
  })`;

/** Logs the events of a connection, and then of a second one. It is copied into a node as text. */
async function client(
  need: Need,
  port: number,
  host: string,
  onGreeting: () => unknown,
): Promise<string> {
  const events: unknown[] = [];
  let ended: unknown;
  for (const isFirst of [true, false]) {
    const socket = need("node:net").connect(port, host, () => socket.write("hi"));
    socket.once("data", () => (ended = onGreeting()));
    socket.on("end", () => events.push("end"));
    socket.on("error", ({ code }: NodeJS.ErrnoException) => events.push(code));
    await new Promise((resolve) => socket.on("close", resolve));
    if (isFirst) events.push(socket.bytesRead);
    await ended;
  }
  return events.join(" ");
}

async function real(ending: Ending, reads: boolean): Promise<string> {
  const source = `const need = require;
    const whenGreeted = (end) => process.stdin.once("data", () => setImmediate(() => { end(); process.kill(process.pid, "SIGKILL"); }));
    ${serverText(ending, reads)}.listen(0, "127.0.0.1", function () { console.log(String(this.address().port)); });`;
  const child = spawn(process.execPath, ["-e", source], { stdio: ["pipe", "pipe", "ignore"] });
  onTestFinished(() => void child.kill("SIGKILL"));
  const port = Number(await once(child.stdout, "data"));
  return client(process.getBuiltinModule.bind(process), port, "127.0.0.1", () => {
    child.stdin.write("greeted");
    return once(child, "exit");
  });
}

/** The client connects at 2 s, and the server ends at 3 s. */
async function simulated(ending: Ending, server: string, trial: Trial = {}): Promise<string[]> {
  const start = `({ id, addressOf }, need) => {
    const at = (ms, call) => void setTimeout(call, ms - Date.now() % 1e5);
    const whenGreeted = (end) => at(3000, end);
    if (id === 0) ${server}.listen(1);
    else at(2000, async () => console.log(await (${client.toString()})(need, 1, addressOf(0), () => {})));
  }`;
  const faults = ending === "kill" && { kill: ["0@3s"] };
  return (await runNodes(start, { seconds: 30, isDeclared: true, ...faults, ...trial })).printed(1);
}

describe.each(Object.keys(ENDINGS) as Ending[])("after %s", (ending) => {
  /** Only a kill skips the listeners of "exit". */
  const lastBytes = ending === "kill" ? 0 : 1;
  const orderly = `end ${5 + lastBytes} ECONNREFUSED`;

  it.for([
    { reads: true, events: orderly },
    { reads: false, events: "ECONNRESET 5 ECONNREFUSED" },
  ])("the peer sees $events, as on Linux", async ({ reads, events }, { skip }) => {
    expect(await simulated(ending, serverText(ending, reads))).toEqual([events]);
    skip(process.platform !== "linux", "the real half needs Linux");
    expect(await real(ending, reads)).toBe(events);
  });

  it("the end arrives after a partition", async () => {
    expect(
      await simulated(ending, serverText(ending, true), { partition: ["0@2500ms..6s"] }),
    ).toEqual([orderly]);
  });

  it("the send buffer still leaves over a slow link", async () => {
    const server = serverText(ending, true, "Buffer.alloc(70_000)");
    expect(await simulated(ending, server, { environment: { uplinkKbps: 100 } })).toEqual([
      `end ${70_000 + lastBytes} ECONNREFUSED`,
    ]);
  });
});

describe("a supervisor", () => {
  /** Node 0 counts its starts in a file without fsync, and ends 2 s after each. */
  const supervised = (end: string, trial: Trial = {}) => {
    const code = `__loaded({ restartAfter: "500 ms", start({ id }) {
      if (id > 0) return void setInterval(() => {}, 1000);
      require("fs").appendFileSync("starts", "+");
      console.log(require("fs").readFileSync("starts", "utf8"));
      setTimeout(() => { try { ${end} } finally { if (${end === ENDINGS.exit}) require("fs").rmSync("starts"); } }, 2000);
    } });`;
    return runNodes({ key: code, code }, { seconds: 6, isDeclared: true, ...trial });
  };
  const startsIn = (log: readonly string[]): string[] => log.filter((line) => line.endsWith("+"));

  it.each([ENDINGS.exit, ENDINGS.throw])(
    "restarts a node after %s, with its files",
    async (end) => {
      const { log, crashes, restarts } = await supervised(end);
      expect(startsIn(log)).toEqual([
        "0.000 s node 0: +",
        "2.500 s node 0: ++",
        "5.000 s node 0: +++",
      ]);
      expect(crashes).toEqual([]);
      expect(restarts).toHaveLength(1);
    },
  );

  it.each(["kill", "crash", "pause"])("waits for the end of a %s", async (fault) => {
    const { log } = await supervised(ENDINGS.exit, { [fault]: ["0@2200ms..4s"] });
    expect(startsIn(log).map(parseFloat)).toEqual([0, 4]);
  });

  it.each([
    { rest: "", starts: [0, 2.5, 5] },
    { rest: "setInterval(() => {}, 100).unref()", starts: [0, 2.5, 5] },
    { rest: "AbortSignal.timeout(60_000)", starts: [0, 2.5, 5] },
    { rest: 'process.once("beforeExit", () => setTimeout(() => {}, 1000))', starts: [0, 3.5] },
    { rest: 'require("net").connect(1).on("error", () => {})', starts: [0, 2.5, 5] },
    { rest: "setInterval(() => {}, 100)", starts: [0] },
    { rest: 'require("net").createServer().listen(1)', starts: [0] },
    { rest: 'require("dgram").createSocket("udp4").bind(1)', starts: [0] },
    {
      rest: 'const server = require("net").createServer(() => server.close()).listen(1); require("net").connect(1)',
      starts: [0],
    },
    { rest: "arguments[0].serve({})", starts: [0] },
  ])("restarts a node only when its event loop is empty: $rest", async ({ rest, starts }) => {
    const { log } = await supervised(rest);
    expect(startsIn(log).map(parseFloat)).toEqual(starts);
  });

  it("does not hide a limit of the simulation", async () => {
    const { crashes } = await supervised('require("child_process").fork()');
    expect(crashes).toMatchObject([{ node: 0, ms: 2000 }]);
  });
});
