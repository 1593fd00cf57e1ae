/**
 * Identifies the servers that a configuration starts, and which entries apply to each. As in `Scope`, `member` is a
 * container id (0 outside containers), and `unit` is the id of one command or of one file with its includes.
 */
import { FILE, START } from "./command.js";
import { isMark, isProgram, type Family } from "./recognize.js";
import type { Branch, Entry, Scope, SourceFile } from "./text.js";

/** Keys of etcd that many other programs have too. */
const GENERIC = /(?<!etcd.)(?:heartbeat.interval|election.timeout)$/i;
/** If the first argument looks like this, the official images prepend their server's command. */
const IMAGE_ARGUMENT = /^(?:-|agent\b|\S+\.conf\b)/;
const CLIENT = /^(?:(?:redis|valkey)-(?:cli|trib.rb|sentinel)|etcd[cu]tl)$/;

/** Whether the entry makes a Consul agent a server. bootstrap_expect does, because Consul refuses it on a client. */
function makesServer({ name, value, holds, origin }: Entry): boolean {
  if (name !== "server") return /^bootstrap[-_]expect$/.test(name) && value.text !== "0";
  if (holds === "block") return false;
  // The flag -server needs no value.
  return origin === "flag" ? value.text !== "false" : value.text === "true";
}

/** A command that starts a server, or a container whose image does. */
export interface Server {
  readonly member: number;
  /** Undefined for a container without a command. */
  readonly unit: number | undefined;
  readonly at: Entry;
}

/**
 * The servers in the input. A server is a process of the system, and a node is a server that belongs to the cluster.
 *
 * Questions about a container:
 * - `runsIn`: does a server run in it?
 * - `isNode`: is it a node?
 * - `isHidden`: does a custom command, such as a script, hide whether it starts a server?
 * - `isForeign`: does it run only other programs?
 *
 * Questions about an entry's command or container:
 * - `owns`: does it have a program or a key of the system?
 * - `starts`: do its arguments reach a server?
 * - `isOutside`: does it run a server that is not a node?
 *
 * Questions about an entry itself:
 * - `doubts`: may it be meant for another program?
 * - `conditionOf`: which conditional branch does it depend on?
 */
export class Servers {
  all: Server[] = [];
  /** The entries whose keys are unique to this system. */
  readonly marks: readonly Entry[];
  /** Whether the input shows which servers are cluster nodes. If so, `all` lists only the cluster nodes. */
  knowsRoles = false;
  readonly #family: Family;
  /** The command of each unit that starts a server. For a node's own file, one of its keys stands in. */
  readonly #commands = new Map<number, Entry>();
  /** The command of each unit that runs a client, such as redis-cli. */
  readonly #clientCommands: ReadonlyMap<number, Entry>;
  /** Containers and units that have a program or a key of the system. */
  readonly #systemContainers = new Set<number>();
  readonly #systemUnits = new Set<number>();
  /** Units with a flag of the system. */
  readonly #unitsWithFlags = new Set<number>();
  /** Containers with keys of the system, whose image starts the server. */
  readonly #startedByImage = new Set<number>();
  /** Containers in which a server runs, started by a command or by the image. */
  readonly #running = new Set<number>();
  /** For each file, the number of entries that belong to the system, and the offsets of the first and last. */
  readonly #spans = new Map<SourceFile, { first: number; last: number; count: number }>();

  /** Containers and commands that run the program but are not cluster nodes. */
  readonly #outside = new Set<number>();
  /** Containers whose image starts the server, and that have no key of the system. */
  readonly #imageOnly = new Set<number>();
  /** Containers whose custom command, such as a script, hides whether they start a server. */
  readonly #hidden = new Set<number>();

  /** Whether Java properties override cassandra.yaml (maybeAddSystemProperties in YamlConfigurationLoader.java). */
  readonly #allowsProperties: boolean;

  /** @param isRaft whether only Consul servers count as nodes, excluding client agents */
  constructor(family: Family, entries: readonly Entry[], isRaft = false) {
    this.#family = family;
    this.#allowsProperties = entries.some(
      ({ name, value }) =>
        name === "dcassandra.config.allow_system_properties" && value.text === "true",
    );
    // Each step uses the results of the earlier ones.
    // 1. Record where the system's keys and programs occur, and which commands or node files stand for a server.
    this.marks = entries.filter((entry) => isMark(family, entry));
    const programs = entries.filter((entry) => isProgram(family, entry));
    const systemEntries = [...programs, ...this.marks.filter(({ name }) => !GENERIC.test(name))];
    for (const entry of systemEntries) {
      const { member, unit, holds } = entry;
      this.#systemContainers.add(member);
      this.#systemUnits.add(unit);
      if (holds === "command") this.#commands.set(unit, entry);
    }
    this.#findNodeFiles();
    this.#findSpans([...programs, ...this.marks]);
    for (const { origin, unit } of this.marks)
      if (origin === "flag") this.#unitsWithFlags.add(unit);
    // 2. List a server for each of those commands and node files.
    for (const [unit, at] of this.#commands) {
      this.all.push({ member: at.member, unit, at });
      this.#running.add(at.member);
    }
    // 3. Find the containers whose image starts the server. Clients use the same images, so exclude their containers.
    const clientPrograms = entries.filter(
      ({ origin, name }) => origin === "program" && CLIENT.test(name),
    );
    const clientContainers = new Set(clientPrograms.map(({ member }) => member));
    this.#clientCommands = new Map(clientPrograms.map((entry) => [entry.unit, entry]));
    this.#findImageServers(entries, systemEntries, clientContainers);
    this.#findHidden(entries);
    this.#findImageOnly(programs.filter(({ member }) => !clientContainers.has(member)));
    // 4. Remove the servers that are not nodes.
    if (family === "redis" || isRaft) this.#findOutside(entries);
  }

  /** If several files each enable the cluster or list its members, treats each file as a separate node. */
  #findNodeFiles(): void {
    const enabled = this.marks.filter(({ syntax, origin, name }) =>
      syntax === "directive"
        ? name === "cluster-enabled"
        : origin === "file" && (name === "initial-cluster" || name === "seed_provider"),
    );
    const nodes = new Map(enabled.map((entry) => [entry.unit, entry]));
    if (nodes.size > 1 && this.#commands.size === 0) {
      for (const [unit, entry] of nodes) this.#commands.set(unit, entry);
    }
  }

  #findSpans(entries: readonly Entry[]): void {
    for (const { key } of entries) {
      const span = this.#spans.get(key.file) ?? { first: key.start, last: 0, count: 0 };
      span.first = Math.min(span.first, key.start);
      span.last = Math.max(span.last, key.start);
      if (span.count++ === 0) this.#spans.set(key.file, span);
    }
  }

  /** Adds a server for each container that has keys of the system, but no command that starts a server or a client. */
  #findImageServers(
    entries: readonly Entry[],
    systemEntries: readonly Entry[],
    clientContainers: ReadonlySet<number>,
  ): void {
    const files = this.#family === "redis" ? entries.filter(({ name }) => name === FILE) : [];
    const marked = new Set([...this.marks, ...files].map(({ member }) => member));
    for (const at of systemEntries) {
      const { member, isHelper } = at;
      if (member === 0 || isHelper === true || this.#running.has(member)) continue;
      if (!marked.has(member) || clientContainers.has(member)) continue;
      this.all.push({ member, unit: undefined, at });
      this.#startedByImage.add(member);
      this.#running.add(member);
    }
  }

  #findHidden(entries: readonly Entry[]): void {
    const withServerCommand = new Set([...this.#commands.values()].map(({ member }) => member));
    for (const { name, member, value } of entries) {
      if (name === START && !withServerCommand.has(member) && !IMAGE_ARGUMENT.test(value.text))
        this.#hidden.add(member);
    }
  }

  #findImageOnly(programs: readonly Entry[]): void {
    // If other containers are known to run servers, the image alone does not make a node. A Redis container must then
    // have cluster keys, and a container of another system must keep the image's default command.
    const hasServers = this.all.some(({ member }) => member > 0);
    if (hasServers && this.#family === "redis") return;
    for (const { member, isHelper, syntax } of programs) {
      const isImage = syntax === "yaml";
      if (member === 0 || isHelper === true || !isImage) continue;
      if (!hasServers || !this.#hidden.has(member)) this.#imageOnly.add(member);
    }
  }

  /**
   * Removes the servers that are not nodes from `all`. It is called for two families: a Redis without cluster keys is a
   * separate cache, and a Consul client agent is not in Raft. So `!== "redis"` below means Consul. An entry's "owner"
   * is the id of its container or server command, or 0 if it has neither.
   */
  #findOutside(entries: readonly Entry[]): void {
    // 1. Find the owners that are nodes. For Consul, a server key shows that. For Redis, a cluster key does. If
    // some cluster keys are outside containers, any configuration file counts too, because it could contain them.
    const hasKeysOutsideContainers = this.marks.some(({ member }) => member === 0);
    const nodeEvidence =
      this.#family === "redis"
        ? [
            ...this.marks,
            ...entries.filter(
              ({ name }) => hasKeysOutsideContainers && (name === FILE || name === "include"),
            ),
          ]
        : entries.filter(makesServer);
    const nodeOwners = new Set(nodeEvidence.map((entry) => this.#ownerOf(entry)));
    const owners = this.all.map(({ at }) => this.#ownerOf(at));
    // 2. Give up unless some server is clearly a node. Also give up if a Consul server key could apply to any agent.
    if (!owners.some((owner) => owner > 0 && nodeOwners.has(owner))) return;
    if (nodeOwners.has(0) && this.#family !== "redis") return;
    // 3. The other servers are outside the cluster. `owners` has the same order as `all`.
    for (const [index, owner] of owners.entries()) {
      // The exception is a Redis command outside containers, which may get its keys through a script's variable.
      const showsAllKeys = this.all[index]!.member > 0 || this.#family !== "redis";
      if (owner > 0 && showsAllKeys && !nodeOwners.has(owner)) this.#outside.add(owner);
    }
    // 4. So are the containers known only by their image, unless a custom command may run a Redis script of a manifest.
    const hasScript =
      this.#family === "redis" &&
      this.all.some(({ member, at }) => member === 0 && at.document > 0);
    for (const member of this.#imageOnly) {
      const mayRunScript = hasScript && this.#hidden.has(member);
      if (!nodeOwners.has(member) && !mayRunScript) this.#outside.add(member);
    }
    this.knowsRoles = true;
    this.all = this.all.filter(({ at }) => !this.isOutside(at));
  }

  /** The id of the scope's container, or else of its command if that starts a server, or else 0. */
  #ownerOf({ member, unit }: Scope): number {
    return member || (this.#commands.has(unit) ? unit : 0);
  }

  isOutside(scope: Scope): boolean {
    return this.#outside.size > 0 && this.#outside.has(this.#ownerOf(scope));
  }

  /** Whether this container is a node of the cluster. */
  isNode(member: number): boolean {
    return (this.runsIn(member) || this.#imageOnly.has(member)) && !this.#outside.has(member);
  }

  /** Whether a custom command makes it unclear that this container is a node. */
  isHidden(member: number): boolean {
    return this.#hidden.has(member);
  }

  /** The command that starts a server with the entries of this unit. */
  commandOf({ unit }: Scope): Entry | undefined {
    return this.#commands.get(unit);
  }

  /** Whether a server runs in this container. */
  runsIn(member: number): boolean {
    return member > 0 && this.#running.has(member);
  }

  /** Whether the command or the container belongs to this system. */
  owns({ member, unit }: Scope): boolean {
    return this.#systemUnits.has(unit) || (member > 0 && this.#systemContainers.has(member));
  }

  /** Whether the words of this command reach a server. */
  starts({ member, unit }: Scope): boolean {
    return (
      this.#commands.has(unit) || this.#unitsWithFlags.has(unit) || this.#startedByImage.has(member)
    );
  }

  /** Whether the file has a key or a program of the system. */
  isNamedIn(file: SourceFile): boolean {
    return this.#spans.has(file);
  }

  /** Whether the entry is in an unrelated container: the system appears in other containers, but not in this one. */
  isForeign({ member }: Scope): boolean {
    const runsInContainers = this.#systemContainers.size > (this.#systemContainers.has(0) ? 1 : 0);
    return runsInContainers && member > 0 && !this.#systemContainers.has(member);
  }

  /** Whether an entry with the name of a key may be meant for another program. */
  doubts(entry: Entry): boolean {
    const { origin, path, hasProgram, name, unit } = entry;
    // As a Java property, Cassandra's key works only as -Dcassandra.settings.KEY, and only if properties are allowed.
    if (this.#family === "cassandra" && origin === "flag" && name.endsWith("phi_convict_threshold"))
      return !(this.#allowsProperties && name.startsWith("dcassandra.settings."));
    if (this.#family !== "etcd" || !GENERIC.test(name)) return false;
    // A generic etcd key is doubtful in another program's container or command, or in a block not named after etcd.
    if (this.isForeign(entry)) return true;
    if (origin === "flag")
      return hasProgram === true && !this.#systemUnits.has(unit) && !this.runsIn(entry.member);
    return path.length > 1 && !path.names.some((part) => /etcd/i.test(part));
  }

  /** The conditional branch that an entry depends on. Undefined if the system's whole configuration is in that branch. */
  conditionOf(entry: Entry): Branch | undefined {
    const { branch } = entry;
    if (branch === undefined) return undefined;
    const command = this.commandOf(entry) ?? this.#clientCommands.get(entry.unit);
    if (command !== undefined) return command.branch === branch ? undefined : branch;
    const { first = 0, last = 0, count = 0 } = this.#spans.get(branch.file) ?? {};
    const containsWholeConfiguration = count > 1 && first >= branch.start && last < branch.end;
    return containsWholeConfiguration ? undefined : branch;
  }
}
