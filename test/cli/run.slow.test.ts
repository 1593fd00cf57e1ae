/** `hearsay run` where it takes seconds: the examples of its help, and Ctrl-C. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { recordSchema } from "../../src/records/run/record.js";
import { emptyFolder, startHearsay } from "./hearsay.js";
import { hearsayHere } from "./in-process.js";
import { onlyInFull } from "../sample.js";

describe("run", () => {
  it("has examples in its help that run", async (context) => {
    onlyInFull(context);
    const cwd = emptyFolder();
    const { stdout } = await hearsayHere(["run", "--help"]);
    const examples = [...stdout.matchAll(/^ {2}hearsay (run .*)$/gm)].map(([, line]) => line!);
    expect(examples.length).toBeGreaterThan(4);
    for (const example of examples) {
      // The last value of a repeated flag wins. So the same commands run at a small size.
      const nodes = example.includes("--microscope") ? "9" : "500";
      const small = ["--nodes", nodes, "--trials", "1", "--backend", "wasm", "--quiet"];
      const { code, stderr } = await hearsayHere([...example.split(" "), ...small], cwd);
      expect({ example, code, stderr }).toEqual({ example, code: 0, stderr: "" });
    }
  });

  it("ends at Ctrl-C with a valid partial record and exit code 130", async () => {
    const cwd = emptyFolder();
    const child = startHearsay(["run", "push-pull", "--nodes", "1e6", "--trials", "1000"], cwd);
    let stderr = "";
    const begun = new Promise<void>((resolve) => {
      child.stderr!.on("data", (chunk: Buffer) => {
        stderr += chunk.toString();
        if (stderr.includes("round ")) resolve();
      });
    });
    const exited = new Promise<number | null>((resolve) => child.on("close", resolve));
    await begun;
    child.kill("SIGINT");
    expect(await exited).toBe(130);
    const files = readdirSync(join(cwd, "reports")).filter((name) => name.endsWith(".json"));
    expect(files).toHaveLength(1);
    const text = readFileSync(join(cwd, "reports", files[0]!), "utf8");
    const record = recordSchema.parse(JSON.parse(text));
    expect(record.status).toBe("partial");
    expect(stderr).toContain("Ctrl-C again");
  });
});
