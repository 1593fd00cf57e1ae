/** An error of a benchmark may quote a value of an env file, and goes to records, pages and comments. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { benchOf, Repository } from "../repository.js";

const SECRET = "k3y-of-the-user";

it.for([
  ["gate", "--base=HEAD~1", "--count", "--markdown=comment.md"],
  ["bench", "a.bench.js", "--quick"],
])("%s shows the variable's name in its place", async (args) => {
  const repository = new Repository({
    ".gitignore": "node_modules\n.env",
    "a.bench.js": `${benchOf({ a: "() => lib.call()" })}process.loadEnvFile();`,
    "lib.js": "export const call = () => [1].join();",
  });
  repository.commit({
    "lib.js":
      "export function call() { throw new Error(`${process.env.KEY} in ${process.env.MAIN}`); }",
  });
  repository.write({ ".env": `KEY=${SECRET}\nMAIN=a.bench.js` });
  const { stdout, stderr } = await repository.hearsay(...args);
  const written = readdirSync(repository.folder, { recursive: true, encoding: "utf8" })
    .filter((file) => /^(reports.|comment)/.test(file))
    .map((file) => readFileSync(join(repository.folder, file), "utf8"));
  const all = [stdout, stderr, ...written].join("\n");
  expect(all).toMatch(/\$KEY\sin\sa.bench.js/);
  expect(all).not.toContain(SECRET);
});
