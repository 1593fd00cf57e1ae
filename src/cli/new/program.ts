/**
 * Writes the folder for `hearsay new program`: an example node or an adapter for a gossip library, plus the bindings
 * for calling the simulator ("host calls"). The build command fetches the library itself.
 */
import { cpSync, existsSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../shared/artifacts.js";
import { checkChoice } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { shellWord } from "../../shared/shell.js";

interface ProgramTemplate {
  /**
   * For a library's adapter: the folder in assembly/programs with the host calls, which is copied to `hearsay`.
   */
  readonly calls?: string;
  /** The command that builds the module, run within the folder. */
  readonly build: string;
  /** The .wasm file that the build creates. */
  readonly module: string;
}

const CARGO = "cargo build --release --target wasm32-unknown-unknown";
const RELEASE = "target/wasm32-unknown-unknown/release";

const TEMPLATES: Readonly<Record<string, ProgramTemplate>> = {
  c: {
    build:
      "clang --target=wasm32 -mbulk-memory -O2 -nostdlib " +
      "-Wl,--no-entry,--export=__global_base,--export=__data_end -o node.wasm node.c",
    module: "node.wasm",
  },
  rust: {
    build: `${CARGO} --example node`,
    module: `${RELEASE}/examples/node.wasm`,
  },
  go: { build: "GOOS=js GOARCH=wasm go build -o node.wasm .", module: "node.wasm" },
  typescript: {
    build: "npx --package assemblyscript asc node.ts -O --runtime incremental -o node.wasm",
    module: "node.wasm",
  },
  foca: { calls: "rust", build: CARGO, module: `${RELEASE}/foca_node.wasm` },
  memberlist: {
    calls: "go/hearsay",
    build: "go mod tidy && GOOS=js GOARCH=wasm go build -tags hashicorpmetrics -o node.wasm .",
    module: "node.wasm",
  },
  pittacus: {
    calls: "c",
    build:
      "git clone --depth 1 https://github.com/izeigerman/pittacus && cd pittacus/src && " +
      "clang --target=wasm32-wasi -mexec-model=reactor -O2 -I . -I ../../hearsay -o ../../node.wasm " +
      "../../node.c gossip.c member.c messages.c utils.c vector_clock.c; cd ../..",
    module: "node.wasm",
  },
};

/**
 * @returns what to type next.
 * @throws InputError for a folder that exists
 */
export function writeProgram(folder: string, from: string | undefined): string {
  const names = Object.keys(TEMPLATES);
  if (from === undefined) {
    throw new InputError(`--from must be a language or a library: ${names.join(", ")}`);
  }
  const name = checkChoice("--from", from, names);
  const { calls, build, module } = TEMPLATES[name]!;
  if (existsSync(folder)) throw new InputError(`${folder} already exists: choose another NAME`);
  const copy = (from: string, to: string): void => {
    cpSync(join(packageRoot, "assembly", "programs", from), to, { recursive: true });
  };
  copy(name, folder);
  if (calls !== undefined) copy(calls, join(folder, "hearsay"));
  return `wrote ${folder}

Build it${process.platform === "win32" ? ", in Git Bash" : ""}: cd ${shellWord(folder, "linux")} && ${build}
Then, in that folder: hearsay run ./${module} --nodes 200
`;
}
