/** Gives a checkout the data of its Git LFS files, where git's filter has left pointers. */
import { createHash } from "node:crypto";
import { constants, copyFileSync, createReadStream } from "node:fs";
import { join, resolve } from "node:path";
import { statsOf } from "../../project/disk.js";
import { gitList } from "../../project/git.js";
import { pointerIn, type Pointer } from "../../project/lfs.js";
import { warn } from "../copies/notices.js";

/** Takes the data from the user's LFS objects, or else from the user's file of that name. Nothing is downloaded. */
export async function fillPointers(repository: string, target: string): Promise<void> {
  const files = await gitList(target, ["ls-files", "-z", "--", ":(attr:filter=lfs)"]);
  if (files.length === 0) return;
  const [common = ""] = await gitList(repository, ["rev-parse", "--git-common-dir"]);
  const objects = resolve(repository, common, "lfs", "objects");
  for (const name of files) {
    const pointer = pointerIn(join(target, name));
    if (pointer === null) continue;
    const { id } = pointer;
    const object = join(objects, id.slice(0, 2), id.slice(2, 4), id);
    const data = statsOf(object) ? object : join(repository, name);
    if (await hasData(data, pointer))
      copyFileSync(data, join(target, name), constants.COPYFILE_FICLONE);
    else
      warn(
        "some Git LFS files of a commit have not been fetched. hearsay notices if a benchmark reads one, but not if a build, a thread or another program does",
      );
  }
}

async function hasData(file: string, { id, bytes }: Pointer): Promise<boolean> {
  if (statsOf(file)?.size !== bytes) return false;
  const hash = createHash("sha256");
  for await (const part of createReadStream(file)) hash.update(part as Buffer);
  return hash.digest("hex") === id;
}
