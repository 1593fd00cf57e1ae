/** Identifies the servers that a configuration starts, and which entries apply to each. */
import { FILE, START } from "./command.js";
import { isMark, isProgram, type Family } from "./recognize.js";
import { NO_CONTAINER, type Branch, type Entry, type Scope, type SourceFile } from "./text.js";

/** The result of `Servers.#hostOf` for an entry that is neither in a container nor in a server's command. */
const NO_HOST = 0;
/** The `document` of an entry that is neither in a YAML document nor in a Nomad task group. */
const NO_DOCUMENT = 0;

/** Keys of etcd that many other programs have too. */
const GENERIC_ETCD_KEY = /(?<!etcd.)(?:heartbeat.interval|election.timeout)$/i;
/** If the first argument looks like this, the official images prepend their server's command. */
const IMAGE_ARGUMENT = /^(?:-|agent\b|\S+\.conf\b)/;
const CLIENT_PROGRAM = /^(?:(?:redis|valkey)-(?:cli|trib.rb|sentinel)|etcd[cu]tl)$/;

/** Whether the entry makes a Consul agent a server. bootstrap_expect does, because Consul refuses it on a client. */
function makesConsulServer({ name, value, holds, origin }: Entry): boolean {
  if (name !== "server") return /^bootstrap[-_]expect$/.test(name) && value.text !== "0";
  if (holds === "block") return false;
  // The flag -server needs no value.
  return origin === "flag" ? value.text !== "false" : value.text === "true";
}

/** Whether the entry is a key that each node's own configuration file has. A "directive" is a line of redis.conf. */
function isKeyOfNodeFile({ syntax, origin, name }: Entry): boolean {
  if (syntax === "directive") return name === "cluster-enabled";
  return origin === "file" && (name === "initial-cluster" || name === "seed_provider");
}

/** A command that starts a server, a container whose image does, or a node's own configuration file. */
export interface Server {
  readonly member: number;
  /** Undefined for a container without a command. */
  readonly unit: number | undefined;
  /** The entry that revealed the server. */
  readonly at: Entry;
}

/** The servers in the input. A server is a process of the system, and a node is a server that is in the cluster. */
export class Servers {
  all: Server[] = [];
  /** The entries whose keys mark a configuration as this system's. For Redis, these are the cluster keys. */
  readonly marks: readonly Entry[];
  /** Whether the input shows which servers are cluster nodes. If so, `all` lists only the cluster nodes. */
  knowsRoles = false;
  readonly #family: Family;

  /** By unit, the program entry of each command that starts a server. For a node's own file, a key stands in. */
  readonly #serverCommands = new Map<number, Entry>();
  /** By unit, the program entry of each command that runs a client, such as redis-cli. */
  readonly #clientCommands: ReadonlyMap<number, Entry>;
  /** Units that have a program or a key of the system. */
  readonly #systemUnits = new Set<number>();
  /** Units with a flag of the system. */
  readonly #unitsWithFlags = new Set<number>();

  /** Containers that have a program or a key of the system. May include `NO_CONTAINER`. */
  readonly #systemContainers = new Set<number>();
  /** Containers in which a server runs, started by a command or by the image. */
  readonly #containersWithServer = new Set<number>();
  /** Containers whose server is started by the image. */
  readonly #startedByImage = new Set<number>();
  /** Containers that are taken to be nodes because they have the system's image, even without any of its keys. */
  readonly #nodesByImage = new Set<number>();
  /** Containers whose custom command, such as a script, hides whether they start a server. */
  readonly #hiddenContainers = new Set<number>();
  /** Containers and commands that run the program but are not cluster nodes. */
  readonly #excludedHosts = new Set<number>();

  /** For each file, the number of entries that belong to the system, and the offsets of the first and last. */
  readonly #spans = new Map<SourceFile, { first: number; last: number; count: number }>();
  /** Whether Java properties override cassandra.yaml (maybeAddSystemProperties in YamlConfigurationLoader.java). */
  readonly #allowsProperties: boolean;

  /** @param isRaft whether only Consul servers count as nodes, excluding client agents */
  constructor(family: Family, entries: readonly Entry[], isRaft = false) {
    this.#family = family;
    this.#allowsProperties = entries.some(
      ({ name, value }) =>
        name === "dcassandra.config.allow_system_properties" && value.text === "true",
    );
    this.marks = entries.filter((entry) => isMark(family, entry));
    const programs = entries.filter((entry) => isProgram(family, entry));
    const systemEntries = [
      ...programs,
      ...this.marks.filter(({ name }) => !GENERIC_ETCD_KEY.test(name)),
    ];
    const clientPrograms = entries.filter(
      ({ origin, name }) => origin === "program" && CLIENT_PROGRAM.test(name),
    );
    this.#clientCommands = new Map(clientPrograms.map((entry) => [entry.unit, entry]));
    // Clients use the same images as servers, so an image proves nothing in these containers.
    const clientContainers = new Set(clientPrograms.map(({ member }) => member));

    // Each step uses the results of the earlier ones.
    this.#recordSystemScopes(systemEntries);
    this.#recordSpans([...programs, ...this.marks]);
    this.#addCommandServers(systemEntries);
    this.#addImageServers(entries, systemEntries, clientContainers);
    this.#findHiddenContainers(entries);
    this.#findNodesByImage(programs.filter(({ member }) => !clientContainers.has(member)));
    if (family === "redis") this.#excludeRedisCaches(entries);
    else if (isRaft) this.#excludeConsulClients(entries);
  }

  #recordSystemScopes(systemEntries: readonly Entry[]): void {
    for (const { member, unit } of systemEntries) {
      this.#systemContainers.add(member);
      this.#systemUnits.add(unit);
    }
    for (const { origin, unit } of this.marks)
      if (origin === "flag") this.#unitsWithFlags.add(unit);
  }

  #recordSpans(entries: readonly Entry[]): void {
    for (const { key } of entries) {
      const span = this.#spans.get(key.file);
      if (span === undefined) {
        this.#spans.set(key.file, { first: key.start, last: key.start, count: 1 });
        continue;
      }
      span.first = Math.min(span.first, key.start);
      span.last = Math.max(span.last, key.start);
      span.count++;
    }
  }

  /** Adds a server for each command that starts one. If there is none, but several node files, each file counts. */
  #addCommandServers(systemEntries: readonly Entry[]): void {
    for (const entry of systemEntries)
      if (entry.holds === "command") this.#serverCommands.set(entry.unit, entry);
    const nodeFiles = new Map(
      this.marks.filter(isKeyOfNodeFile).map((entry) => [entry.unit, entry]),
    );
    if (this.#serverCommands.size === 0 && nodeFiles.size > 1) {
      for (const [unit, entry] of nodeFiles) this.#serverCommands.set(unit, entry);
    }
    for (const [unit, at] of this.#serverCommands) {
      this.all.push({ member: at.member, unit, at });
      this.#containersWithServer.add(at.member);
    }
  }

  /** Adds a server for each container that configures the system, but has no command for a server or a client. */
  #addImageServers(
    entries: readonly Entry[],
    systemEntries: readonly Entry[],
    clientContainers: ReadonlySet<number>,
  ): void {
    // An entry named `FILE` is the path of a redis.conf that is passed as an argument.
    const files = this.#family === "redis" ? entries.filter(({ name }) => name === FILE) : [];
    const configured = new Set([...this.marks, ...files].map(({ member }) => member));
    for (const at of systemEntries) {
      const { member, isHelper: isInitContainer } = at;
      if (
        member === NO_CONTAINER ||
        isInitContainer === true ||
        this.#containersWithServer.has(member)
      )
        continue;
      if (!configured.has(member) || clientContainers.has(member)) continue;
      this.all.push({ member, unit: undefined, at });
      this.#startedByImage.add(member);
      this.#containersWithServer.add(member);
    }
  }

  #findHiddenContainers(entries: readonly Entry[]): void {
    const withServerCommand = new Set(
      [...this.#serverCommands.values()].map(({ member }) => member),
    );
    // The value of an entry named `START` is the first word of a container's command.
    for (const { name, member, value } of entries) {
      if (name === START && !withServerCommand.has(member) && !IMAGE_ARGUMENT.test(value.text))
        this.#hiddenContainers.add(member);
    }
  }

  #findNodesByImage(programs: readonly Entry[]): void {
    // If other containers are known to run servers, the image alone does not make a node. A Redis container must then
    // have cluster keys, and a container of another system must keep the image's default command.
    const hasServers = this.all.some(({ member }) => member !== NO_CONTAINER);
    if (hasServers && this.#family === "redis") return;
    for (const { member, isHelper: isInitContainer, syntax } of programs) {
      // A program's name has the syntax "yaml" if it is an image, and "word" if it is part of a command.
      const isImage = syntax === "yaml";
      if (member === NO_CONTAINER || isInitContainer === true || !isImage) continue;
      if (!hasServers || !this.#hiddenContainers.has(member)) this.#nodesByImage.add(member);
    }
  }

  /** The "host" of an entry is its container, or else its command if that starts a server. Their ids never collide. */
  #hostOf({ member, unit }: Scope): number {
    if (member !== NO_CONTAINER) return member;
    return this.#serverCommands.has(unit) ? unit : NO_HOST;
  }

  #serverHosts(): number[] {
    return this.all.map(({ at }) => this.#hostOf(at)).filter((host) => host !== NO_HOST);
  }

  /** If some Redis server has cluster keys, those without them are separate caches, and not nodes. */
  #excludeRedisCaches(entries: readonly Entry[]): void {
    // Cluster keys outside containers could be in any file, so a server that reads a file may then be a node too.
    const hasKeysOutsideContainers = this.marks.some(({ member }) => member === NO_CONTAINER);
    const fileReferences = hasKeysOutsideContainers
      ? entries.filter(({ name }) => name === FILE || name === "include")
      : [];
    const nodeHosts = new Set(
      [...this.marks, ...fileReferences].map((entry) => this.#hostOf(entry)),
    );
    if (!this.#serverHosts().some((host) => nodeHosts.has(host))) return;
    // Only containers are excluded, because a command outside them may get its keys through a script's variable.
    const containers = this.all
      .map(({ member }) => member)
      .filter((member) => member !== NO_CONTAINER);
    // A script in a YAML document, such as a ConfigMap, may start a node. Any custom command may run that script.
    const hasScript = this.all.some(
      ({ member, at }) => member === NO_CONTAINER && at.document > NO_DOCUMENT,
    );
    const mayRunScript = (member: number): boolean =>
      hasScript && this.#hiddenContainers.has(member);
    const byImage = [...this.#nodesByImage].filter((member) => !mayRunScript(member));
    this.#exclude([...containers, ...byImage].filter((host) => !nodeHosts.has(host)));
  }

  /** If some Consul agent is a Consul server, the others are client agents, which take no part in Raft. */
  #excludeConsulClients(entries: readonly Entry[]): void {
    const nodeHosts = new Set(
      entries.filter(makesConsulServer).map((entry) => this.#hostOf(entry)),
    );
    // A key without a host could apply to any agent, so the roles stay unknown.
    if (nodeHosts.has(NO_HOST)) return;
    const hosts = this.#serverHosts();
    if (!hosts.some((host) => nodeHosts.has(host))) return;
    this.#exclude([...hosts, ...this.#nodesByImage].filter((host) => !nodeHosts.has(host)));
  }

  /** Records that these hosts are not cluster nodes, and removes their servers from `all`. */
  #exclude(hosts: readonly number[]): void {
    for (const host of hosts) this.#excludedHosts.add(host);
    this.knowsRoles = true;
    this.all = this.all.filter(({ at }) => !this.isOutside(at));
  }

  /** Whether the entry's container or command runs a server that is not a cluster node. */
  isOutside(scope: Scope): boolean {
    return this.#excludedHosts.size > 0 && this.#excludedHosts.has(this.#hostOf(scope));
  }

  /** Whether this container is a node of the cluster. */
  isNode(member: number): boolean {
    return (
      (this.runsIn(member) || this.#nodesByImage.has(member)) && !this.#excludedHosts.has(member)
    );
  }

  /** Whether a custom command makes it unclear that this container is a node. */
  isHidden(member: number): boolean {
    return this.#hiddenContainers.has(member);
  }

  /** The command that starts a server with the entries of this unit. */
  commandOf({ unit }: Scope): Entry | undefined {
    return this.#serverCommands.get(unit);
  }

  /** Whether a server runs in this container. */
  runsIn(member: number): boolean {
    return member !== NO_CONTAINER && this.#containersWithServer.has(member);
  }

  /** Whether the system owns this scope: its command or container has a program or a key of the system. */
  owns({ member, unit }: Scope): boolean {
    return (
      this.#systemUnits.has(unit) || (member !== NO_CONTAINER && this.#systemContainers.has(member))
    );
  }

  /**
   * Whether the scope's command starts a server, so that its arguments configure one. It does if it names the server's
   * program, has a flag of the system, or is in a container whose image starts the server.
   */
  starts({ member, unit }: Scope): boolean {
    return (
      this.#serverCommands.has(unit) ||
      this.#unitsWithFlags.has(unit) ||
      this.#startedByImage.has(member)
    );
  }

  /** Whether the file has a key or a program of the system. */
  isNamedIn(file: SourceFile): boolean {
    return this.#spans.has(file);
  }

  /** Whether the entry is in an unrelated container: the system appears in other containers, but not in this one. */
  isForeign({ member }: Scope): boolean {
    if (member === NO_CONTAINER || this.#systemContainers.has(member)) return false;
    const pseudoContainers = this.#systemContainers.has(NO_CONTAINER) ? 1 : 0;
    const realContainers = this.#systemContainers.size - pseudoContainers;
    return realContainers > 0;
  }

  /** Whether it is doubtful that the system reads this entry, although it is named like one of the system's keys. */
  doubts(entry: Entry): boolean {
    const { origin, path, hasProgram, name, unit } = entry;
    // As a Java property, Cassandra's key works only as -Dcassandra.settings.KEY, and only if properties are allowed.
    if (this.#family === "cassandra" && origin === "flag" && name.endsWith("phi_convict_threshold"))
      return !(this.#allowsProperties && name.startsWith("dcassandra.settings."));
    if (this.#family !== "etcd" || !GENERIC_ETCD_KEY.test(name)) return false;
    // A generic etcd key is doubtful in another program's container or command, or in a block not named after etcd.
    if (this.isForeign(entry)) return true;
    if (origin === "flag")
      return hasProgram === true && !this.#systemUnits.has(unit) && !this.runsIn(entry.member);
    return path.length > 1 && !path.names.some((part) => /etcd/i.test(part));
  }

  /**
   * The conditional branch of a template or script on which an entry depends, if any. A branch does not count if it
   * encloses the entry's whole command, or all of the system's entries in its file: they then apply together or not at
   * all.
   */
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
