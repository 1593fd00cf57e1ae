import { spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, readlinkSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { VariantProcess } from "../processes/variant-process.js";
import { compileLogFlags, withCompileLog } from "./compile-log.js";

it("V8's log grows when a function of a child is compiled, and leaves no file", async (context) => {
  if (process.platform !== "linux") return context.skip("V8 can open such a log on Linux only");
  const script = `const { fstatSync } = require("node:fs");
      const size = () => fstatSync(4).size;
      const before = size();
      let sum = 0;
      const kernel = (x) => (x * 7 + sum) | 0;
      for (let i = 0; i < 1e8 && size() === before; i++) for (let j = 0; j < 1e5; j++) sum = kernel(j);
      process.exitCode = size() > before ? 0 : 1;`;
  const stdio = ["ignore", "ignore", "inherit", "ignore"] as const;
  const child = withCompileLog((more) =>
    spawn(process.execPath, [...compileLogFlags, "-e", script], { stdio: [...stdio, ...more] }),
  );
  expect(readlinkSync(`/proc/${child.pid}/fd/4`)).toMatch(/hearsay-log-.*\(deleted\)$/);
  expect(await new Promise((resolve) => child.on("close", resolve))).toBe(0);
});

it("a process that a probed function forks has no such log", async (context) => {
  if (process.platform !== "linux") return context.skip("V8 can open such a log on Linux only");
  const root = mkdtempSync(join(tmpdir(), "hearsay-fork-"));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  mkdirSync(join(root, "dist", "bench"), { recursive: true });
  writeFileSync(join(root, "package.json"), '{"type":"module"}');
  writeFileSync(
    join(root, "forked.js"),
    "let x = 0; for (let i = 0; i < 1e7; i++) x = (x + i) | 0;",
  );
  const module = `import { fork } from "node:child_process";
    const prepare = async () => {
      const child = fork(${JSON.stringify(join(root, "forked.js"))}, { stdio: "ignore" });
      const end = await new Promise((resolve) => child.on("exit", (code) => resolve(code)));
      return { arms: [{ name: "ts", run: () => 1, digest: () => String(end) }] };
    };
    export const kernelBenches = [{ id: "b", sizes: [1], headlineSize: 1, prepare }];`;
  writeFileSync(join(root, "dist", "bench", "kernels.js"), module);
  const probe = new VariantProcess({ isProbe: true });
  onTestFinished(() => probe.stop());
  const source = { root, bench: "b", variant: "ts", smallest: false };
  expect(await probe.ask({ ask: "prepare", source })).toMatchObject({ digest: "0" });
});
