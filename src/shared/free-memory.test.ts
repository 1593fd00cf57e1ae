/** Free memory in a container. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { emptyFolder } from "../../test/cli/hearsay.js";
import { containerCacheBytes } from "./free-memory.js";

it("counts the cached files of the cgroup that sets the limit", () => {
  const root = emptyFolder();
  const folder = join(root, "sys/fs/cgroup");
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, "memory.max"), "1000\n");
  writeFileSync(join(folder, "memory.stat"), "anon 100\ninactive_file 500\nactive_file 30\n");
  expect([containerCacheBytes(1000, root), containerCacheBytes(2000, root)]).toEqual([530, 0]);
});
