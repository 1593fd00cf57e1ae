/** The faults of sockets and files in a hunt, the verdicts on liveness, and when failures are kept. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { HuntResult } from "../../src/optional/hunt/records/record.js";
import { hunt } from "../../src/optional/hunt/search/hunt.js";
import { withKeptFirst } from "../../src/optional/hunt/search/kept-first.js";
import { emptyFolder } from "../cli/hearsay.js";
import { hearsayHere } from "../cli/in-process.js";
import { onlyInFull, sample } from "../sample.js";

function project(text: string) {
  const cwd = emptyFolder();
  const file = join(cwd, "a.node.ts");
  writeFileSync(file, text);
  const run = (command: string, flags: string) => {
    // A second thread takes longer to start than these hunts take.
    const all = command === "hunt" ? `${flags} --workers 1` : flags;
    return hearsayHere([command, "./a.node.ts", "--no-report", ...all.split(" ")], cwd);
  };
  const json = async (command: string, flags: string) => {
    const { code, stdout } = await run(command, `--json --seed 1 ${flags}`);
    return { code, ...(JSON.parse(stdout) as HuntResult) };
  };
  return { cwd, file, run, json };
}

/** Node 0 echoes. The others send a line five times a second, and dial again after a break. */
const client = (laws: string, onClose = "") => `
  import net from "node:net";
  export default {
    nodes: 3, within: "4 s", ${laws},
    start({ id, addressOf }) {
      const view = { isOnline: id === 0, errors: [], heardAt: 0, age: 0, pieces: 0 };
      let socket;
      function dial() {
        socket = net.connect(7000, addressOf(0), () => (view.isOnline = true));
        socket.on("data", (data) => { view.heardAt = performance.now(); view.pieces += data.length % 6 > 0; });
        socket.on("error", ({ code }) => view.errors.push(code));
        socket.on("close", () => { view.isOnline = false; setTimeout(dial, 300); ${onClose} });
      }
      if (id === 0) net.createServer((each) => each.on("error", () => {}).pipe(each)).listen(7000);
      else { dial(); setInterval(() => view.isOnline && socket.write("hello\\n"), 200); }
      return () => ({ ...view, age: id === 0 ? 0 : performance.now() - view.heardAt });
    },
  };`;
const ONLINE = `{ "all are online": (views) => views.every((view) => view.isOnline) }`;
/** The bug of a reconnect loop: after one break, each new connection is dropped. */
const LOOP = "setTimeout(() => socket.destroy(), 1700);";
const NEVER = `eventually: { never: () => false }`;

describe("the faults of sockets and files", () => {
  const errorsByFault: [string, string[]][] = [
    ["--reset 0@3s", ["ECONNRESET", "ECONNRESET"]],
    ["--reset 2/0@3s", ["", "ECONNRESET"]],
    ["--reset 1/2@3s", ["", ""]],
    ["--kill 0@3s..3500ms", ["ECONNREFUSED", "ECONNREFUSED"]],
    ["--crash 0@3s..3500ms", ["ECONNRESET", "ECONNRESET"]],
  ];
  it.each(sample(errorsByFault, 2))("%s gives the clients %j", async (fault, errors) => {
    const { failures } = await project(client(NEVER)).json(
      "replay",
      `--nodes 3 --latency 10ms ${fault}`,
    );
    const codes = failures[0]!
      .views!.slice(1)
      .map((view) => view!.match(/E[A-Z]+/g)?.join(" ") ?? "");
    expect(codes).toEqual(errors);
  });

  it("keep a file without fsync in a kill, and delay it on a slow disk", async () => {
    const { json } = project(`
      import fs from "node:fs";
      export default {
        nodes: 2, within: 3, ${NEVER},
        async start() {
          const isKept = fs.existsSync("a") && fs.readFileSync("a", "utf8") === "x".repeat(9000);
          const began = performance.now();
          await fs.promises.writeFile("a", "x".repeat(9000));
          const isSlow = performance.now() - began >= 200;
          return () => ({ isKept, isSlow });
        },
      };`);
    const viewAfter = async (faults: string) =>
      (await json("replay", `--nodes 2 ${faults}`)).failures[0]!.views![0];
    expect(await viewAfter("--kill 0@1s..2s")).toBe("{ isKept: true, isSlow: false }");
    expect(await viewAfter("--kill 0@1s..2s --slowdisk 0:200ms@1s..3s")).toBe(
      "{ isKept: true, isSlow: true }",
    );
    expect(await viewAfter("--kill 0@1s..2s --slowdisk 1:200ms@1s..3s")).toBe(
      "{ isKept: true, isSlow: false }",
    );
  });

  it("are found, shrunk and put in words", async () => {
    const whole = `always: { "reads are whole": (views) => views.every((view) => view.pieces === 0) }`;
    const { code, stdout } = await project(client(whole)).run(
      "hunt",
      "--seed 1 --cases 60 --fail-fast",
    );
    expect(code).toBe(4);
    expect(stdout).toMatch(/node \d reads its streams in pieces[^]*repeat: .* --split \d@/);
  });

  it("are named by a pass in which no connection broke, and no file was written", async () => {
    const { json, run } = project(client(`eventually: ${ONLINE}`));
    const { code, stdout } = await run("hunt", "--seed 1 --cases 6 --faults slow,slowdisk");
    expect([code, stdout.match(/Note: no .*?(broke|written)/g)]).toEqual([
      0,
      ["Note: no file was written", "Note: no connection broke"],
    ]);
    const { tried } = await json("hunt", "--cases 6 --faults reset");
    expect([tried.idle, tried.untested!.map(({ what }) => what)]).toEqual([[], ["file"]]);
  });

  it("do not reach `disk`, and a pass says what that hides", async () => {
    const text = client(`eventually: ${ONLINE}`).replace(
      "addressOf }) {",
      'addressOf, disk }) { disk.set("a", 1);',
    );
    const { code, stdout } = await project(text).run("hunt", "--seed 1 --cases 3 --faults slow");
    expect([code, stdout]).toEqual([0, expect.stringContaining("Note: `disk` writes are instant")]);
  });
});

describe("a law of liveness", () => {
  it("that must stay true fails in a reconnect loop, and only there", async (context) => {
    onlyInFull(context);
    const laws = `eventuallyAlways: ${ONLINE}`;
    const { code, failures } = await project(client(laws, LOOP)).json(
      "hunt",
      "--cases 10 --faults reset --fail-fast",
    );
    expect([code, failures.length]).toEqual([4, 1]);
    expect(failures[0]).toMatchObject({
      kind: "unstable",
      repeats: true,
      case: { nodes: 2, faults: [{ kind: "reset" }] },
    });
    expect(failures[0]!.views![1]).toContain("isOnline: false");
    expect((await project(client(laws)).json("hunt", "--cases 10 --faults reset,kill")).code).toBe(
      0,
    );
  });

  it("that is lost again and again leaves the hunt undecided, unless that happens without faults too", async (context) => {
    onlyInFull(context);
    const { json, run } = project(client(`eventually: ${ONLINE}`, LOOP));
    const { code, doubts } = await json("hunt", "--cases 10 --faults reset");
    expect([code, doubts]).toMatchObject([3, [{ kind: "lost again", law: "all are online" }]]);
    const replayed = await run("replay", "--nodes 2 --reset 1@2s");
    expect(replayed.code).toBe(3);
    expect(replayed.stdout).toMatch(
      /keeps becoming false[^]*repeat: hearsay replay .*--reset 1@2s/,
    );
    const restless = `eventually: { even: () => Math.floor(Date.now() / 1000) % 2 === 0 }`;
    expect((await project(client(restless)).json("hunt", "--cases 10 --faults reset")).code).toBe(
      0,
    );
  });

  it("is due only after the bytes that TCP held have arrived", async () => {
    // After a cut of 29 s, the next resend comes more than 20 s later.
    const cut = "--nodes 2 --latency 10ms --partition 1@2s..31s";
    const fresh = `{ "echoes are fresh": (views) => views.every((view) => view.age < 1000) }`;
    for (const kind of ["eventually", "eventuallyAlways"])
      expect((await project(client(`${kind}: ${fresh}`)).json("replay", cut)).code).toBe(0);
    const { failures } = await project(client(NEVER)).json("replay", cut);
    expect(failures[0]!.at).toBeGreaterThan(50_000);
  });

  it("also waits for a transfer on a slow link that a cut has interrupted", async () => {
    const { json } = project(`
      import net from "node:net";
      export default {
        nodes: 2, within: 6,
        eventually: { "all has arrived": ([bytes]) => bytes === 300_000 },
        start({ id }) {
          let bytes = 0;
          if (id === 0) net.createServer((each) => each.on("data", (data) => (bytes += data.length))).listen(1);
          else net.connect(1, "node-0").write(Buffer.alloc(300_000));
          return () => bytes;
        },
      };`);
    for (const link of sample(["uplinkKbps", "downlinkKbps"], 1)) {
      const flags = `--nodes 2 --latency 10ms --partition 1@2s..31s --with {"environment":{"${link}":1000}}`;
      expect((await json("replay", flags)).failures).toEqual([]);
    }
  });
});

describe("a failure", () => {
  const few = `always: { "no error": (views) => views.every((view) => view.errors.length === 0) }`;
  const options = { seed: 1, cases: 8, faults: ["reset"] } as const;

  it("is in its file before the hunt goes on", async () => {
    const { cwd, file } = project(client(few));
    let seen = "";
    const { keptIn } = await withKeptFirst(
      file,
      true,
      (kept) => hunt(file, { ...options, ...kept }),
      (event) => {
        if (event.kind === "case" && event.cases === 8)
          seen = readFileSync(join(cwd, "a.node.failures.json"), "utf8");
      },
    );
    expect([keptIn!.added, seen.match(/"kind": "reset"/g)!.length]).toEqual([1, 1]);
  });

  it("is reported although its file cannot be written", async () => {
    const { cwd, file } = project(client(few));
    const result = await withKeptFirst(file, true, (kept) => {
      mkdirSync(join(cwd, "a.node.failures.json"));
      return hunt(file, { ...options, ...kept });
    });
    expect([result.verdict, result.keptIn!.added]).toEqual(["failed", 0]);
    expect(result.keptIn!.error).toContain("a.node.failures.json");
  });

  it("is printed as soon as it is shrunk", async () => {
    const { stderr } = await project(client(few)).run("hunt", "--seed 1 --cases 8 --faults reset");
    expect(stderr).toMatch(
      /shrunk: invariant "no error" was violated\n {2}hearsay replay .* --reset /,
    );
  });

  it("that is kept is found again with another seed, also by --cases 0", async () => {
    const { cwd, json } = project(`export default {
      nodes: 2, within: 1, always: { lucky: (views) => views[0] },
      start() { const isLucky = Math.random() < 0.5; return () => isLucky; },
    };`);
    const verdicts: string[] = [];
    for (let seed = 1; !verdicts.join().includes("passed,failed"); seed++)
      verdicts.push((await json("replay", `--nodes 2 --seed ${seed}`)).verdict);
    const seed = verdicts.length - 1;
    const kept = { law: "lucky", nodes: 2, seed, unit: "ms", faults: [], settings: {} };
    writeFileSync(
      join(cwd, "a.node.failures.json"),
      JSON.stringify({ schema: "hearsay.failures/1", failures: [kept] }),
    );
    expect(await json("hunt", "--cases 0")).toMatchObject({
      code: 4,
      kept: [{ outcome: "fails" }],
      failures: [{ case: { seed: seed + 1 } }],
    });
  });
});
