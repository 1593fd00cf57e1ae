/** Files on their way through the queue: packed, and unpacked into a cache folder. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { packFiles, packFolder, unpack } from "./parcels.js";

it("unpacks a folder once under the hash of its content, and refuses damaged files", () => {
  const root = mkdtempSync(join(tmpdir(), "hearsay-parcels-"));
  vi.stubEnv("XDG_CACHE_HOME", join(root, "cache"));
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(root, { recursive: true });
  });
  mkdirSync(join(root, "own"));
  const files = ["b", "a", "c"].map((name) => join(root, "own", name));
  for (const file of files) writeFileSync(file, `text of ${file.at(-1)}`);
  const parcel = packFolder(join(root, "own"));
  expect(packFiles(files).id).toBe(parcel.id);
  expect(() => unpack({ ...parcel, files: { a: parcel.files["a"]! } })).toThrow("are corrupt");
  const folder = unpack(parcel);
  expect(folder).toBe(join(root, "cache", "hearsay", "queue", parcel.id));
  const texts = readdirSync(folder).map((name) => readFileSync(join(folder, name), "utf8"));
  expect(texts.sort()).toEqual(["text of a", "text of b", "text of c"]);
  expect([unpack({ ...parcel, files: {} }), readdirSync(dirname(folder))]).toEqual([
    folder,
    [parcel.id],
  ]);
});
