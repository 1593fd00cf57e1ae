/** Reads the values of a group of settings: adds defaults, checks ranges, and refuses settings without effect. */
import { checkChoice, checkNumber, type NumberRange } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { choicesOf, type Settings, type ValueOf } from "./setting.js";

type Name<T> = keyof T & string;
type NamesOfKind<T, K> = {
  [N in Name<T>]: T[N] extends { readonly kind: K } ? N : never;
}[Name<T>];

/** Not checked yet: a program may pass any value. */
type Given<T> = { readonly [N in keyof T]?: unknown };

/** How messages name fields such as "network.degree". By default they have that path. */
export interface FieldNames {
  /** Names the field at the start of a message, by the flag or the file line that set it. */
  readonly label?: ((path: string) => string) | undefined;
  /** Names a field in the middle of a message, such as B in "A has no effect: leave it out, or set B to …". */
  readonly later?: FieldNames["label"];
  /** The flag and text behind a whole group such as "environment.outages[2]". */
  readonly sources?: ReadonlyMap<string, string>;
}

/**
 * Returns the name of a field for a message, or the name of its group if `name` is omitted. `place` is where the name
 * stands in the message: at its start by default, or "later".
 */
export type Field = (name?: string, place?: "later") => string;

/** @param group "network", "environment.churn" */
export function fieldIn(group: string, { label, later, sources }: FieldNames = {}): Field {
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
  readonly field: Field;

  constructor(table: T, given: Given<T>, field: Field) {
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
        throw new InputError(
          `${this.field(name)} has no effect with ${chooser} ${chosen}: leave it out, or set ` +
            `${this.field(chooser, "later")} to ${applicableChoices.join(", ").replace(/, ([^,]*)$/, " or $1")}`,
        );
      }
    }
  }

  /** The current value of a "chooser": a choice setting, such as `topology`, on which other settings depend. */
  #chosen(chooser: string): string | undefined {
    const setting = this.#table[chooser];
    const fallback = setting?.kind === "choice" ? setting.default : undefined;
    const value = this.#given[chooser] ?? fallback;
    return typeof value === "string" ? value : undefined;
  }

  /** A numeric setting's default, which may depend on a choice, as that of `degree` depends on `topology`. */
  #defaultOf(name: string): number | undefined {
    const setting = this.#table[name];
    if (setting?.kind !== "number") return undefined;
    if (typeof setting.default !== "object") return setting.default;
    const chosen = Object.keys(setting.of ?? {}).map((chooser) => this.#chosen(chooser));
    return Object.entries(setting.default).find(([choice]) => chosen.includes(choice))?.[1];
  }

  #missing(name: string): InputError {
    const [chooser] = Object.keys(this.#table[name]?.of ?? {});
    const reason =
      chooser === undefined ? "" : ` for ${this.field(chooser, "later")} ${this.#chosen(chooser)}`;
    return new InputError(`${this.field(name)} must be set${reason}`);
  }
}
