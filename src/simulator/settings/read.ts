/**
 * Reads the values of a group of settings: adds defaults, checks ranges, and refuses settings without effect.
 *
 * A table declares the group's settings by name. A declaration may have a condition: `of: { topology: ["grid"] }` means
 * that the setting applies only to grids. The setting that a condition tests, here `topology`, is a "chooser".
 */
import { checkChoice, checkNumber, type NumberRange } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { choicesOf, type Settings, type ValueOf } from "./setting.js";

type Name<T> = keyof T & string;
/** The names of those settings in table T whose kind is K, such as "number". */
type NamesOfKind<T, K> = {
  [N in Name<T>]: T[N] extends { readonly kind: K } ? N : never;
}[Name<T>];

/** The values for the settings of table T. They are not checked yet, and a caller of the library may pass anything. */
type Given<T> = { readonly [N in keyof T]?: unknown };

/** How messages name fields such as "network.degree". By default they have that path. */
export interface FieldNames {
  /** Names the field at the start of a message, by the flag or the file line that set it. */
  readonly label?: ((path: string) => string) | undefined;
  /** Names a field in the middle of a message, such as B in "A has no effect: leave it out, or set B to …". */
  readonly later?: FieldNames["label"];
  /** For a group that one flag has created, that flag with its text: "environment.outages[2]" -> "--crash 17@60s". */
  readonly sources?: ReadonlyMap<string, string>;
}

/**
 * A function that names the fields of one group in messages. For the group "network":
 * - field("degree") is for the start of a message, such as "--degree" or "a.yaml:3: network.degree".
 * - field("degree", "later") is for the middle of a message, such as "network.degree".
 * - field() names the group itself.
 */
export type FieldNamer = (name?: string, place?: "later") => string;

/** @param group the path of the group, such as "network" or "environment.churn" */
export function fieldIn(group: string, { label, later, sources }: FieldNames = {}): FieldNamer {
  return (name, place) => {
    const path = name === undefined ? group : `${group}.${name}`;
    if (place === "later") return later?.(path) ?? path;
    if (sources?.has(group)) return `${sources.get(group)}: ${name ?? path}`;
    return label?.(path) ?? path;
  };
}

export class SettingsReader<const T extends Settings> {
  readonly #table: T;
  readonly #given: Given<T>;
  readonly field: FieldNamer;

  constructor(table: T, given: Given<T>, field: FieldNamer) {
    this.#table = table;
    this.#given = given;
    this.field = field;
  }

  /** @param limits a smaller range, where other settings require it */
  number(name: NamesOfKind<T, "number">, limits: Partial<NumberRange> = {}): number {
    const setting = this.#table[name];
    if (setting?.kind !== "number") throw new Error(`hearsay bug: ${name} is not a number`);
    const value: unknown = this.#given[name] ?? this.#defaultOf(name);
    if (value === undefined) throw this.#missing(name);
    return checkNumber(this.field(name), value, { ...setting.range, ...limits });
  }

  choice<N extends NamesOfKind<T, "choice">>(name: N): ValueOf<T[N]> {
    const setting = this.#table[name];
    if (setting?.kind !== "choice") throw new Error(`hearsay bug: ${name} is not a choice`);
    const value = this.#given[name] ?? setting.default;
    if (value === undefined) throw this.#missing(name);
    return checkChoice(this.field(name), value as string, choicesOf(setting)) as ValueOf<T[N]>;
  }

  /** Refuses settings that have no effect with the current choices, so that no setting is ignored without a message. */
  refuseUnused(): void {
    for (const [name, { of = {} }] of Object.entries(this.#table)) {
      if (this.#given[name] === undefined) continue;
      for (const [chooser, applicableChoices] of Object.entries(of)) {
        const chosen = this.#chosen(chooser);
        if (chosen === undefined || applicableChoices.includes(chosen)) continue;
        const alternatives = applicableChoices.join(", ").replace(/, ([^,]*)$/, " or $1"); // "a, b or c"
        throw new InputError(
          `${this.field(name)} has no effect with ${chooser} ${chosen}: leave it out, or set ` +
            `${this.field(chooser, "later")} to ${alternatives}`,
        );
      }
    }
  }

  /** The current value of a chooser: the given one, or else its default. */
  #chosen(chooser: string): string | undefined {
    const setting = this.#table[chooser];
    const fallback = setting?.kind === "choice" ? setting.default : undefined;
    const value = this.#given[chooser] ?? fallback;
    return typeof value === "string" ? value : undefined;
  }

  /** The default of a numeric setting, if it has one. */
  #defaultOf(name: string): number | undefined {
    const setting = this.#table[name];
    if (setting?.kind !== "number") return undefined;
    if (typeof setting.default !== "object") return setting.default;
    // The default depends on a chooser. For example, `degree` has { "k-out": 8, ring: 1 }, keyed by the topology.
    const currentChoices = Object.keys(setting.of ?? {}).map((chooser) => this.#chosen(chooser));
    for (const [choice, value] of Object.entries(setting.default)) {
      if (currentChoices.includes(choice)) return value;
    }
    return undefined;
  }

  /** The error for a required setting without a value. It also names the choice that requires the setting, if any. */
  #missing(name: string): InputError {
    const [chooser] = Object.keys(this.#table[name]?.of ?? {});
    const reason =
      chooser === undefined ? "" : ` for ${this.field(chooser, "later")} ${this.#chosen(chooser)}`;
    return new InputError(`${this.field(name)} must be set${reason}`);
  }
}
