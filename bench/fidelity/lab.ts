/**
 * Hosts in network namespaces, joined by links with a delay. nftables drops their packets, and vde's wirefilter delays them.
 * The namespaces have no names and no way out. Each belongs to a process of the fleet, and ends with it. So nothing is left
 * behind, and nothing of the machine's own network is changed.
 */
import { execFile, spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { constants, setPriority } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { promisify } from "node:util";
import { findProgram, type Fleet } from "./fleet.js";
import { missingFrom } from "./system.js";

/** Lines of a fleet that a lab needs. */
export const LAB_LINES = /^namespace made$/;
const PATIENCE_MS = 20_000;
const SWITCH = "switch";

/** Why no lab can be made on this machine. */
export function labRefusal(): string | undefined {
  if (process.platform !== "linux") return "network namespaces need Linux";
  const missing =
    missingFrom("util-linux", ["unshare", "nsenter", "setpriv"]) ??
    missingFrom("iproute2", ["ip"]) ??
    missingFrom("nftables", ["nft"]) ??
    missingFrom("vde-switch", ["vde_switch"]) ??
    missingFrom("vde-wirefilter", ["wirefilter"]);
  if (missing !== undefined) return missing;
  const ip = findProgram("ip")!;
  const nft = findProgram("nft")!;
  const script = `${ip} tuntap add probe mode tap && ${ip} link add joint type bridge && ${nft} add table ip probe`;
  const { status, stderr } = spawnSync(findProgram("unshare")!, ["--net", "sh", "-c", script], {
    encoding: "utf8",
  });
  if (status === 0) return undefined;
  return `a network namespace with a tap device needs root (${stderr.trim().split("\n")[0]})`;
}

/** Addresses of the range for benchmarks (RFC 2544). */
export const hostAddress = (host: number): string => `198.18.0.${host + 1}`;

export class Lab {
  readonly #fleet: Fleet;

  private constructor(fleet: Fleet) {
    this.#fleet = fleet;
  }

  /**
   * @param fleet keeps LAB_LINES, and has no other lab
   * @param latencyMs from any host to any other
   */
  static async open(fleet: Fleet, hosts: number, latencyMs: number): Promise<Lab> {
    const lab = new Lab(fleet);
    const names = [SWITCH, ...Array.from({ length: hosts }, (_, host) => `host-${host}`)];
    const hold = ["--net", "sh", "-c", "echo namespace made; exec sleep infinity"];
    for (const name of names) fleet.start(name, findProgram("unshare")!, hold);
    // Before this line a process is still in the namespace of the machine.
    await fleet.until("the namespaces", PATIENCE_MS, () => {
      return fleet.firstLines(0, ({ text }) => LAB_LINES.test(text)).size === names.length;
    });
    await lab.#ip(SWITCH, "link add net up type bridge");
    for (let host = 0; host < hosts; host++) await lab.#connect(host, latencyMs / 2);
    return lab;
  }

  /** Starts a program on a host, as a member of the fleet. */
  start(host: number, member: string, program: string, args: readonly string[]): void {
    this.#start(`host-${host}`, member, program, args);
  }

  /**
   * Drops this share of the packets that reach a host.
   * @param match of nftables, such as "tcp dport 80"
   */
  async lose(host: number, match: string, ratio: number): Promise<void> {
    const below = Math.round(ratio * 1e6);
    await this.#nft(
      host,
      `add rule ip faults input iifname "wire" ${match} numgen random mod 1000000 < ${below} drop`,
    );
  }

  /** Drops the packets that reach a host from, or for, a port. The kernel ends the cut, so that it has its length on a busy machine. */
  async cutPort(host: number, port: number, ms: number): Promise<void> {
    await this.#nft(host, `add element ip faults ports { ${port} timeout ${ms}ms }`);
  }

  /** The link of a host leads through two tap devices, between which wirefilter delays both directions. */
  async #connect(host: number, delayMs: number): Promise<void> {
    const name = `host-${host}`;
    const socket = join(this.#fleet.folder, `link-${host}`);
    await this.#ip(
      SWITCH,
      `link add near${host} up type bridge`,
      `link add end${host} up master near${host} type veth peer name wire netns ${this.#fleet.pidOf(name)}`,
      ...[`a${host}`, `b${host}`].map((tap) => `tuntap add ${tap} mode tap`),
      `link set a${host} up master near${host}`,
      `link set b${host} up master net`,
    );
    // The route names the congestion control, so the default of the machine does not matter.
    await this.#ip(
      name,
      "link set lo up",
      "link set wire up",
      `address add ${hostAddress(host)}/32 dev wire`,
      "route add 198.18.0.0/24 dev wire congctl cubic",
    );
    await this.#nft(host, RULES);
    this.#start(SWITCH, `hub-${host}`, findProgram("vde_switch")!, [
      "--hub",
      "--tap",
      `a${host}`,
      "--sock",
      socket,
    ]);
    await untilExists(join(socket, "ctl"));
    const filter = ["-v", `${socket}:tap://b${host}`, "-d", String(delayMs)];
    this.#start(SWITCH, `delay-${host}`, findProgram("wirefilter")!, filter);
  }

  #start(namespace: string, member: string, program: string, args: readonly string[]): void {
    this.#fleet.start(member, findProgram("nsenter")!, [this.#enter(namespace), program, ...args]);
    try {
      setPriority(this.#fleet.pidOf(member), constants.priority.PRIORITY_HIGH);
    } catch {
      // Without the right to do so, other work on the machine adds to the delays. The case without loss shows how much.
    }
  }

  #enter(namespace: string): string {
    return `--net=/proc/${this.#fleet.pidOf(namespace)}/ns/net`;
  }

  async #ip(namespace: string, ...commands: string[]): Promise<void> {
    for (const command of commands) await this.#run(namespace, "ip", command.split(" "));
  }

  #nft(host: number, commands: string): Promise<void> {
    return this.#run(`host-${host}`, "nft", [commands]);
  }

  async #run(namespace: string, program: string, args: readonly string[]): Promise<void> {
    await promisify(execFile)(findProgram("nsenter")!, [
      this.#enter(namespace),
      findProgram(program)!,
      ...args,
    ]);
  }
}

/** Packets are dropped as they arrive. A sender would notice a drop as they leave. */
const RULES = `table ip faults {
  set ports { type inet_service; flags timeout; }
  chain input {
    type filter hook input priority 0;
    iifname "wire" tcp dport @ports drop
    iifname "wire" tcp sport @ports drop
  }
}`;

async function untilExists(path: string): Promise<void> {
  for (let waited = 0; !existsSync(path); waited += 50) {
    if (waited > PATIENCE_MS)
      throw new Error(`vde_switch made no socket in ${PATIENCE_MS / 1000} s`);
    await pause(50);
  }
}
