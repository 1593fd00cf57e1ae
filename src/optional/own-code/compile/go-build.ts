/** Compiles a Maelstrom program written in Go to WebAssembly, using the installed `go`, which caches its builds. */
import { execFile } from "node:child_process";
import { readdirSync, statSync } from "node:fs";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { promisify } from "node:util";
import { inLines, InputError } from "../../../shared/errors.js";

export const GO_BUILD_LINE = "GOOS=js GOARCH=wasm go build -o program.wasm .";
const ERROR_LINES_MAX = 10;

/** Whether the path is a Go file, or a folder that contains one. */
export function isGoPackage(path: string): boolean {
  if (statSync(path).isDirectory()) return readdirSync(path).some((name) => name.endsWith(".go"));
  return path.endsWith(".go");
}

/**
 * @param path the folder of a main package, or one file
 * @throws InputError with what the compiler says
 */
export async function buildGo(path: string): Promise<Buffer<ArrayBuffer>> {
  const [cwd, target] = statSync(path).isDirectory()
    ? [path, "."]
    : [dirname(path), basename(path)];
  const folder = await mkdtemp(join(tmpdir(), "hearsay-go-"));
  const out = join(folder, "program.wasm");
  // Omit paths and git metadata, so that every checkout builds an identical module.
  const args = ["-trimpath", "-buildvcs=false", "-o", out, target];
  const env = { ...process.env, GOOS: "js", GOARCH: "wasm", CGO_ENABLED: "0" };
  const go = async (...words: string[]): Promise<string> =>
    (await promisify(execFile)("go", words, { cwd, env })).stdout.trim();
  try {
    // An overlay makes Go compile patched copies of its standard library, which only make the program faster. If that
    // fails, build without it: Go refuses an overlay for a toolchain in its module cache.
    await writeOverlay(await go("env", "GOROOT"), folder)
      .then((overlay) => go("build", `-overlay=${overlay}`, ...args))
      .catch(() => go("build", ...args));
    return await readFile(out);
  } catch (error) {
    const { code, stderr = "" } = error as { code?: unknown; stderr?: string };
    if (code === "ENOENT") {
      throw new InputError(
        `${path} is a Go program, but go is not on the PATH; install Go, or specify a .wasm file built with ${GO_BUILD_LINE}`,
      );
    }
    const progressOrBlank = /^(go: downloading|#|\s*$)/;
    const lines = stderr.split("\n").filter((line) => !progressOrBlank.test(line));
    throw inLines(InputError, [`${path}: go build failed`, ...lines.slice(0, ERROR_LINES_MAX)]);
  } finally {
    await rm(folder, { recursive: true, force: true, maxRetries: 3 });
  }
}

const WRITE_SIGNATURE = "func Write(fd int, b []byte) (int, error) {";
const EVENT_SIGNATURE = "func handleEvent() bool {";
const READ_SIGNATURE = "func Read(fd int, b []byte) (int, error) {";

/**
 * Text replacements in Go's standard library, by file. Together they halve the run time of a Maelstrom program.
 *
 * Goroutines start with a larger stack, which would otherwise grow several times while each message's JSON is decoded.
 *
 * Reads and writes call the host (clients/go-process.ts) directly, where GOOS=js would allocate JavaScript objects for
 * each. If `hearsayWrite` does not return 1, Go's own Write runs. A Read of stdin has four steps:
 * 1. `hearsayRead(nil, 0)` asks the host to resume Go when there is input. Read then blocks on `hearsayInput`.
 * 2. The host resumes Go, which runs `handleEvent`, and that calls `HearsayWake`.
 * 3. `hearsayWoken` returns 1 if input was the reason for resuming. `HearsayWake` then unblocks Read.
 * 4. The second `hearsayRead` copies the input into Read's buffer.
 */
const PATCHES: Readonly<Record<string, readonly (readonly [old: string, changed: string])[]>> = {
  "runtime/stack.go": [["stackMin = 2048", "stackMin = 8192"]],
  "syscall/js/func.go": [
    [
      EVENT_SIGNATURE,
      `var HearsayWake func() bool\n${EVENT_SIGNATURE}\nif HearsayWake != nil && HearsayWake() { return true }`,
    ],
  ],
  "syscall/fs_js.go": [
    ["import (", 'import (\n"unsafe"'],
    [
      WRITE_SIGNATURE,
      `//go:wasmimport hearsay_process write
//go:noescape
func hearsayWrite(fd int32, at unsafe.Pointer, n int32) int32

${WRITE_SIGNATURE}
if f, err := fdToFile(fd); err == nil && !f.seeked && len(b) > 0 && hearsayWrite(int32(fd), unsafe.Pointer(&b[0]), int32(len(b))) == 1 {
	f.pos += int64(len(b))
	return len(b), nil
}`,
    ],
    [
      READ_SIGNATURE,
      `//go:wasmimport hearsay_process read
//go:noescape
func hearsayRead(at unsafe.Pointer, n int32) int32

//go:wasmimport hearsay_process woken
func hearsayWoken() int32

var hearsayInput chan struct{}

${READ_SIGNATURE}
if fd == 0 && len(b) > 0 {
	if hearsayInput == nil {
		hearsayInput = make(chan struct{}, 1)
		js.HearsayWake = func() bool {
			if hearsayWoken() == 0 { return false }
			hearsayInput <- struct{}{}
			return true
		}
	}
	hearsayRead(nil, 0)
	<-hearsayInput
	return int(hearsayRead(unsafe.Pointer(&b[0]), int32(len(b)))), nil
}`,
    ],
  ],
};

/**
 * Writes patched copies of the standard library's files into `folder`.
 * @returns the file for `go build -overlay`
 */
async function writeOverlay(goRoot: string, folder: string): Promise<string> {
  const replaced: Record<string, string> = {};
  for (const [name, patches] of Object.entries(PATCHES)) {
    const original = join(goRoot, "src", name);
    const copy = join(folder, basename(name));
    const source = await readFile(original, "utf8");
    await writeFile(
      copy,
      patches.reduce((text, [old, changed]) => text.replace(old, changed), source),
    );
    replaced[original] = copy;
  }
  const overlay = join(folder, "overlay.json");
  await writeFile(overlay, JSON.stringify({ Replace: replaced }));
  return overlay;
}
