/** Finds the engines that --engine names among the installed programs. Nothing is downloaded. */
import { spawnSync } from "node:child_process";
import { realpathSync } from "node:fs";
import { homedir } from "node:os";
import { basename, delimiter, join, resolve } from "node:path";
import { ENGINE_KINDS, type EngineKind, type EngineRow } from "../../../records/wasm/record.js";
import { shown } from "../../../shared/check.js";
import { InputError } from "../../../shared/errors.js";
import { findProgram, isFile } from "../../../shared/paths.js";

export interface Engine extends Pick<EngineRow, "engine" | "version" | "label"> {
  readonly program: string;
}

interface Kind {
  readonly title: string;
  /** Matches the output of --version. */
  readonly banner: RegExp;
  /** Executable paths relative to a PATH entry or a standard install folder, in order of preference. */
  readonly programs: readonly string[];
}

const KINDS: Readonly<Record<EngineKind, Kind>> = {
  node: { title: "Node", banner: /^v\d+\.\d+\.\d+/, programs: [process.execPath] },
  bun: { title: "Bun", banner: /^\d+\.\d+\.\d+/, programs: ["bun", "bun.exe"] },
  chromium: {
    title: "Chromium",
    banner: /chrom|edge/i,
    programs: [
      // The same V8, with a much shorter start.
      "chromium-headless-shell",
      "chromium",
      "chromium-browser",
      "google-chrome",
      "google-chrome-stable",
      "microsoft-edge",
      "Chromium.app/Contents/MacOS/Chromium",
      "Google Chrome.app/Contents/MacOS/Google Chrome",
      "Google/Chrome/Application/chrome.exe",
      "Microsoft/Edge/Application/msedge.exe",
    ],
  },
  firefox: {
    title: "Firefox",
    banner: /firefox/i,
    programs: [
      "firefox",
      "firefox-esr",
      "Firefox.app/Contents/MacOS/firefox",
      "Mozilla Firefox/firefox.exe",
    ],
  },
};

const VERSION_MS_MAX = 30_000;

export function isBrowser(kind: EngineKind): boolean {
  return kind === "chromium" || kind === "firefox";
}

/** @returns undefined when the engine is not installed */
function programOf(kind: EngineKind): string | undefined {
  const { env } = process;
  const folders = [
    env["PATH"] ?? "",
    "node_modules/.bin",
    join(homedir(), ".bun/bin"),
    "/Applications",
    ...["ProgramFiles", "ProgramFiles(x86)", "LOCALAPPDATA"].map((name) => env[name] ?? ""),
  ];
  return findProgram(KINDS[kind].programs, folders.join(delimiter));
}

/**
 * @param list names, paths and "all", separated by commas
 * @param note is told of each engine that "all" leaves out
 * @throws InputError for an engine that was named and cannot be used
 */
export function findEngines(list: string, note: (line: string) => void): Engine[] {
  const named = list
    .split(",")
    .flatMap((item) => (item.trim() === "all" ? installedEngines(note) : engineOf(item.trim())));
  // Remove duplicates, such as a program that was given both by name and by path.
  const engines = [
    ...new Map(named.map((one) => [one.engine + realpathSync(one.program), one])).values(),
  ];
  // Number the engines that would otherwise share a label.
  return engines.map((engine) => {
    const withSameLabel = engines.filter(({ label }) => label === engine.label);
    return withSameLabel.length === 1
      ? engine
      : { ...engine, label: `${engine.label} #${withSameLabel.indexOf(engine) + 1}` };
  });
}

function installedEngines(note: (line: string) => void): Engine[] {
  return ENGINE_KINDS.flatMap((kind) => {
    try {
      return engineOf(kind);
    } catch (error) {
      note((error as Error).message);
      return [];
    }
  });
}

/** @param name a kind of engine, such as "bun", or the path of a program */
function engineOf(name: string): Engine {
  const kind = ENGINE_KINDS.find((each) => each === name);
  const program = kind === undefined ? resolve(name) : programOf(kind);
  if (program === undefined) {
    throw new InputError(`${name} was not found: install it, or pass its path to --engine`);
  }
  if (!isFile(program)) {
    throw new InputError(
      `--engine takes ${ENGINE_KINDS.join(", ")}, all or the path of a program, got ${shown(name)}`,
    );
  }
  const banner = bannerOf(program);
  // The banner decides the kind, since a path does not tell it.
  const engine = ENGINE_KINDS.find((each) => KINDS[each].banner.test(banner));
  if (engine === undefined) {
    throw new InputError(
      `${program} is not Node, Bun, Chromium or Firefox: its --version output is ${shown(banner)}`,
    );
  }
  const version = /\d+(\.\d+)+/.exec(banner)?.[0] ?? "";
  const shortVersion = version.split(".", isBrowser(engine) ? 1 : 2).join(".");
  return { engine, version, label: `${KINDS[engine].title} ${shortVersion}`.trim(), program };
}

/** The program's output for --version, or its file name if it cannot be asked. */
function bannerOf(program: string): string {
  // On Windows these ignore --version, and would open a window with the user's profile.
  if (/(chrome|msedge)\.exe$/i.test(program)) return basename(program);
  const { stdout } = spawnSync(program, ["--version"], {
    encoding: "utf8",
    timeout: VERSION_MS_MAX,
    killSignal: "SIGKILL",
  });
  return (stdout ?? "").trim();
}
