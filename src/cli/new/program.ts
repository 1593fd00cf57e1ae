/**
 * Writes the folder for `hearsay new program`: an example node or an adapter for a gossip library, plus the bindings
 * for calling the simulator. The build command fetches the library itself.
 */
import { cpSync, existsSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../shared/artifacts.js";
import { checkChoice } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { shellWord } from "../../shared/shell.js";

interface ProgramTemplate {
  /**
   * The folder in assembly/programs that has the bindings. It is copied to the subfolder hearsay/ of the new program.
   * Only a library's adapter needs this, because the example nodes include their bindings.
   */
  readonly bindings?: string;
  /** The command that builds the module, run within the folder. */
  readonly build: string;
  /** The .wasm file that the build creates. */
  readonly module: string;
}

const CARGO = "cargo build --release --target wasm32-unknown-unknown";
const RELEASE = "target/wasm32-unknown-unknown/release";

/** Each key is a value of --from, and names the folder in assembly/programs that has the template's files. */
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
  foca: { bindings: "rust", build: CARGO, module: `${RELEASE}/foca_node.wasm` },
  memberlist: {
    bindings: "go/hearsay",
    build: "go mod tidy && GOOS=js GOARCH=wasm go build -tags hashicorpmetrics -o node.wasm .",
    module: "node.wasm",
  },
  pittacus: {
    bindings: "c",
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
  const { bindings, build, module } = TEMPLATES[name]!;
  if (existsSync(folder)) throw new InputError(`${folder} already exists: choose another NAME`);
  const copy = (source: string, target: string): void => {
    cpSync(join(packageRoot, "assembly", "programs", source), target, { recursive: true });
  };
  copy(name, folder);
  if (bindings !== undefined) copy(bindings, join(folder, "hearsay"));
  return `wrote ${folder}

Build it${process.platform === "win32" ? ", in Git Bash" : ""}: cd ${shellWord(folder, "linux")} && ${build}
Then, in that folder: hearsay run ./${module} --nodes 200
`;
}
