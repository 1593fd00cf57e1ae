/**
 * Compares HashiCorp's memberlist with our model. It builds the node of `hearsay new program --from
 * memberlist` from Debian's source packages, and runs it in simulated time. It measures the time
 * until the first node, and all nodes, know of a crash.
 */
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { packageRoot } from "../../src/shared/artifacts.js";
import { runProtocol } from "../../src/runs/run-protocol.js";
import { comparedCase, meansOf } from "./compare.js";
import { findProgram } from "./fleet.js";
import { modelDetection } from "./models.js";
import type { Samples } from "./samples.js";
import { missingFrom, versionOf, type FidelitySystem } from "./system.js";

/** Where Debian's packages put the source of Go libraries. */
const SOURCES = "/usr/share/gocode";
const LIBRARY = "github.com/hashicorp/memberlist";
const NODES = 32;
const TRIALS = 4;
const MODEL_SEEDS = 200;
/** Debian's versions of these packages lack files for this platform; later versions have them. */
const GAPS: Readonly<Record<string, string>> = {
  "github.com/armon/go-metrics/const_unix.go":
    'package metrics\n\nimport "syscall"\n\nconst DefaultSignal = syscall.SIGINT\n',
  "github.com/hashicorp/go-sockaddr/route_info_js.go":
    'package sockaddr\n\nimport "errors"\n\ntype routeInfo struct{ cmds map[string][]string }\n\n' +
    'func NewRouteInfo() (routeInfo, error) { return routeInfo{}, errors.New("no routes") }\n\n' +
    'func (routeInfo) GetDefaultInterfaceName() (string, error) { return "", errors.New("no routes") }\n',
};

/**
 * Builds the module in a folder, only with installed packages.
 * @returns its file
 */
function build(folder: string): string {
  const source = join(folder, "src", "node");
  const programs = join(packageRoot, "assembly", "programs");
  mkdirSync(source, { recursive: true });
  cpSync(join(programs, "memberlist", "node.go"), join(source, "node.go"));
  cpSync(join(programs, "go", "hearsay"), join(source, "hearsay"), { recursive: true });
  const replaced = Object.entries(GAPS).map(([file, text], index) => {
    const own = join(folder, `gap-${index}.go`);
    writeFileSync(own, text);
    return [join(SOURCES, "src", file), own];
  });
  const overlay = join(folder, "overlay.json");
  writeFileSync(overlay, JSON.stringify({ Replace: Object.fromEntries(replaced) as object }));
  const module = join(folder, "memberlist.wasm");
  execFileSync(findProgram("go")!, ["build", "-overlay", overlay, "-o", module, "."], {
    cwd: source,
    env: {
      ...process.env,
      GO111MODULE: "off",
      GOPATH: `${folder}:${SOURCES}`,
      GOOS: "js",
      GOARCH: "wasm",
    },
    stdio: ["ignore", "ignore", "inherit"],
  });
  return module;
}

async function detection(module: string, signal: AbortSignal): Promise<Samples> {
  const network = { latency: "constant", latencyMs: 1 } as const;
  const settings = { nodes: NODES, trials: TRIALS, crash: ["17@40s"], network };
  const { arms: variants } = await runProtocol(module, settings, { signal });
  signal.throwIfAborted();
  const times = (name: string): number[] =>
    variants[0]!.trials.map(({ metrics }) => metrics[name]).filter((ms) => typeof ms === "number");
  return { detectionFirstMs: times("firstKnows"), detectionAllMs: times("allKnow") };
}

export const memberlist: FidelitySystem = {
  id: "memberlist",
  prepare: () => {
    if (existsSync(join(SOURCES, "src", LIBRARY))) return missingFrom("golang-go", ["go"]);
    return "its source is not installed (Debian: apt-get install golang-go golang-github-hashicorp-memberlist-dev)";
  },
  describe: () => `Debian's source of memberlist, ${versionOf("go", ["version"])}`,
  async measure(signal, firstIndex, onStep) {
    const start = performance.now();
    using folder = mkdtempDisposableSync(join(tmpdir(), "hearsay-memberlist-"));
    onStep("building the module");
    const module = build(folder.path);
    onStep(`${TRIALS} crashes among ${NODES} nodes of it`);
    const real = await detection(module, signal);
    const elapsedMs = performance.now() - start;
    onStep(`the model, ${MODEL_SEEDS} seeds`);
    const model = meansOf(await modelDetection(NODES, MODEL_SEEDS));
    const parameters = { nodes: NODES, profile: "lan" };
    const label = "crashed node";
    return [
      comparedCase({ source: "memberlist", label, parameters, real, model, elapsedMs }, firstIndex),
    ];
  },
};
