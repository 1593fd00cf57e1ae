/** Tests the frame with a small test command. */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Command } from "commander";
import { expect, it, onTestFinished, vi } from "vitest";
import { TrialFailure } from "../../shared/errors.js";
import { announceWait } from "../../shared/waits.js";
import { addCommand, RECORD_FLAGS, type RecordFlags } from "./command.js";
import type { Context } from "./context.js";
import { SYSTEM, type Host } from "./host.js";
import type { Result } from "./result.js";

type Work = (context: Context, flags: RecordFlags) => Result | Promise<Result>;

async function run(flags: readonly string[], work: Work, replaced: Partial<Host> = {}) {
  const out = mkdtempSync(join(tmpdir(), "hearsay-frame-"));
  onTestFinished(() => rmSync(out, { recursive: true }));
  const printed = { stdout: "", stderr: "" };
  const stream = (name: keyof typeof printed): NodeJS.WriteStream =>
    ({
      write: (text: string) => (printed[name] += text.replace(/wrote .*[\\/]/g, "wrote ")),
    }) as unknown as NodeJS.WriteStream;
  const host = {
    ...SYSTEM,
    stdout: stream("stdout"),
    stderr: stream("stderr"),
    clock: () => 0,
    ...replaced,
  };
  const args = ["try", "--out", out, ...flags];
  const program = new Command();
  let exit: unknown;
  const definition = {
    name: "try",
    summary: "",
    description: "",
    common: RECORD_FLAGS,
    run: work,
  };
  addCommand(program, definition, { args, host, setExitCode: (code) => (exit = code) });
  await program.parseAsync(args, { from: "user" }).catch((error: unknown) => (exit = error));
  return { ...printed, exit, out };
}

const resultIn = (out: string): Result => ({
  files: [{ file: join(out, "a.json"), text: "record" }],
  pages: [{ file: join(out, "a.html"), html: () => "page" }],
  json: () => ["[1", "]\n"],
  summary: () => "summary",
});

it.each([
  [[], "summary\n\nwrote a.json\nwrote a.html\n", "note\n"],
  [["--no-report"], "summary\n\nwrote a.json\n", "note\n"],
  [["--json"], "[1]\n", "note\nwrote a.json\nwrote a.html\n"],
  [["--json", "--quiet"], "[1]\n", ""],
  [["--quiet"], "", ""],
])("writes and prints with the flags %j", async (flags, stdout, stderr) => {
  const outcome = await run(flags, ({ note }, { out }) => {
    note("note");
    return resultIn(out);
  });
  expect(outcome).toMatchObject({ stdout, stderr, exit: 0 });
  expect(readFileSync(join(outcome.out, "a.json"), "utf8")).toBe("record");
  expect(existsSync(join(outcome.out, "a.html"))).toBe(
    !flags.some((flag) => flag === "--no-report"),
  );
});

it("prints the requested data also with --quiet", async () => {
  const outcome = await run(["--quiet"], () => ({ output: "data\n", exit: 3 }));
  expect(outcome).toMatchObject({ stdout: "data\n", exit: 3 });
});

it("stores and prints a result before it fails with its error", async () => {
  const exit = new TrialFailure("digests differ");
  const outcome = await run(["--no-report"], (_, { out }) => ({ ...resultIn(out), exit }));
  expect(outcome).toMatchObject({ stdout: "summary\n\nwrote a.json\n", exit });
});

it("prints a result whose record cannot be written, and then fails", async () => {
  const outcome = await run(["--json"], (_, { out }) => {
    writeFileSync(join(out, "file"), "");
    return resultIn(join(out, "file"));
  });
  expect(outcome).toMatchObject({ stdout: "[1]\n", stderr: "", exit: { name: "InputError" } });
});

it("keeps the exit code of a found bug when a file cannot be written", async () => {
  const { exit, stderr } = await run(["--json"], (_, { out }) => {
    writeFileSync(join(out, "file"), "");
    return { ...resultIn(join(out, "file")), exit: 4 };
  });
  expect([exit, stderr]).toEqual([4, expect.stringMatching(/^hearsay: .*file/)]);
});

it("passes Ctrl-C to the work, and stops listening also when the work fails", async () => {
  const events: string[] = [];
  const controller = new AbortController();
  const catchInterrupt: Host["catchInterrupt"] = (onFirst) => {
    controller.signal.addEventListener("abort", onFirst);
    return { signal: controller.signal, release: () => void events.push("released") };
  };
  const work: Work = ({ watch }) =>
    watch(({ progress, signal }) => {
      progress.step("first", 0, 2);
      controller.abort();
      return Promise.reject(new Error(`aborted: ${signal.aborted}`));
    }, "stopping soon");
  expect(await run([], work, { catchInterrupt })).toMatchObject({
    stderr: "  1/2 first\nstopping soon; Ctrl-C again to quit at once\n  ended after 0 s\n",
    exit: { message: "aborted: true" },
  });
  expect(events).toEqual(["released"]);
});

it("leaves only whole notes in a terminal, and no progress", async () => {
  vi.stubEnv("TERM", "xterm");
  onTestFinished(() => void vi.unstubAllEnvs());
  let text = "";
  const terminal = { isTTY: true, write: (more: string) => (text += more) } as never;
  const work: Work = (context) => {
    const progress = context.progress();
    progress.status("loading: 9 s");
    context.stderr.write("a warning\n");
    progress.step("counting", 0, 1);
    context.note("a note");
    progress.end();
    announceWait("copying\nlargest", "phase");
    return { summary: () => "the answer" };
  };
  await run([], work, { stdout: terminal, stderr: terminal });
  const visible = text.split("\n").map((line) => line.split("\r\x1b[K").at(-1));
  expect(visible).toEqual(["a warning", "a note", "the answer", ""]);
});
