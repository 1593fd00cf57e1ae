/** Reads the built scripts of one side, and finds what their names refer to. A "unit" is a top-level statement. */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { parseModule, type SyntaxNode } from "../../sides/changes/tokens.js";
import { declaredBy, shapeOf, type Shape } from "./shape.js";

let unitCount = 0;

interface Source {
  /** Relative to the repository. Empty for the bundler's own code. */
  readonly path: string;
}

export class Unit {
  readonly id = unitCount++;
  readonly bundle: Bundle;
  readonly node: SyntaxNode;
  /** The same object for all units of one source file. */
  readonly source: Source;
  #shape: Shape | undefined;
  #meanings: readonly Meaning[] | undefined;

  constructor(bundle: Bundle, node: SyntaxNode, source: Source) {
    this.bundle = bundle;
    this.node = node;
    this.source = source;
  }

  get shape(): Shape {
    return (this.#shape ??= shapeOf(this.node));
  }

  /** What each of the shape's names refers to. */
  get meanings(): readonly Meaning[] {
    return (this.#meanings ??= this.shape.names.map((name) => this.bundle.resolve(name)));
  }
}

/** A variable of a unit, a bundle that is imported as a whole, or the name of a global or of a package's export. */
export type Meaning = { readonly unit: Unit; readonly place: number } | Bundle | string;

export class Bundle {
  readonly units: Unit[] = [];
  /** The specifiers of its static imports. */
  readonly imports: string[] = [];
  /** Whether its code is inside the function of `encloseBundle`, which makes it faster. */
  readonly isEnclosed: boolean;
  readonly #file: string;
  readonly #declared = new Map<string, Meaning>();
  readonly #imported = new Map<string, readonly [from: string, name: string]>();
  /** Exported name -> local name. */
  readonly #exported = new Map<string, string>();
  readonly #found = new Map<string, Bundle | null>();
  #exports: ReadonlyMap<string, Meaning> | undefined;

  static readonly #byFile = new Map<string, Bundle>();

  /** @throws Error for a form of `export` that esbuild does not write */
  static of(file: string): Bundle {
    return Bundle.#byFile.getOrInsertComputed(file, () => new Bundle(file));
  }

  private constructor(file: string) {
    this.#file = file;
    const text = readFileSync(file, "utf8");
    const { statements, commentStarts } = parseModule(text);
    this.isEnclosed = text.startsWith("const enclosed = (() => {");
    // esbuild writes the path of each source file above its code.
    const headings = commentStarts
      .filter((start) => /[\n{]/.test(text[start - 1] ?? ""))
      .map((start) => ({
        start,
        path: text.slice(start + "// ".length, text.indexOf("\n", start)),
      }));
    const none = { path: "" };
    for (const node of this.isEnclosed ? enclosedIn(statements) : statements)
      this.#add(node, headings.findLast(({ start }) => start < node.start) ?? none);
  }

  #add(node: SyntaxNode, source: Source): void {
    const nameOf = (identifier: SyntaxNode): string => (identifier as { name: string }).name;
    if (node.type === "ImportDeclaration") {
      const from = String(node.source.value);
      this.imports.push(from);
      for (const one of node.specifiers) {
        const whole = one.type === "ImportDefaultSpecifier" ? "default" : "*";
        const name = one.type === "ImportSpecifier" ? nameOf(one.imported) : whole;
        this.#imported.set(one.local.name, [from, name]);
      }
    } else if (node.type === "ExportNamedDeclaration" && !node.source) {
      for (const { exported, local } of node.specifiers)
        this.#exported.set(nameOf(exported), nameOf(local));
      for (const name of declaredBy(node.declaration)) this.#exported.set(name, name);
      if (node.declaration) this.#add(node.declaration, source);
    } else if (node.type === "ExportNamedDeclaration" || node.type === "ExportAllDeclaration") {
      throw new Error(`${this.#file} has "export … from"`);
    } else {
      const unit = new Unit(this, node, source);
      this.units.push(unit);
      const isDefault = node.type === "ExportDefaultDeclaration";
      const names = isDefault ? ["default", ...declaredBy(node.declaration)] : declaredBy(node);
      names.forEach((name, place) => this.#declared.set(name, { unit, place }));
      if (isDefault) this.#exported.set("default", "default");
    }
  }

  /** The units that contain these offsets of the text. */
  unitsAt(offsets: readonly number[]): Unit[] {
    return this.units.filter(({ node }) => offsets.some((at) => node.start <= at && at < node.end));
  }

  resolve(name: string): Meaning {
    const [from, imported] = this.#imported.get(name) ?? [];
    if (from === undefined || imported === undefined) return this.#declared.get(name) ?? name;
    const other = this.find(from);
    if (other === null) return `${from} ${imported}`;
    // `encloseBundle` may export all kernels as one object, which is then used like a namespace.
    const isWhole = imported === "*" || (other.isEnclosed && !other.#exported.has(imported));
    return isWhole ? other : other.resolve(other.#exported.get(imported)!);
  }

  exports(): ReadonlyMap<string, Meaning> {
    return (this.#exports ??= new Map(
      [...this.#exported].map(([name, local]) => [name, this.resolve(local)]),
    ));
  }

  /** The bundle that an import means. Null for a package, or a module of Node. */
  find(specifier: string): Bundle | null {
    return this.#found.getOrInsertComputed(specifier, () => {
      const file = /^[.#]/.test(specifier) ? createRequire(this.#file).resolve(specifier) : null;
      return file === null ? null : Bundle.of(file);
    });
  }
}

/** Undoes `encloseBundle`. The function's last statement returns the exports, which are then declared again. */
function enclosedIn([wrapper, _again, ...rest]: readonly SyntaxNode[]): SyntaxNode[] {
  type Returned = { argument: { properties: { key: SyntaxNode; value: SyntaxNode }[] } };
  type Wrapper = { declarations: [{ init: { callee: { body: { body: SyntaxNode[] } } } }] };
  const { body } = (wrapper as unknown as Wrapper).declarations[0].init.callee.body;
  const { properties } = (body.at(-1) as unknown as Returned).argument;
  const specifiers = properties.map(({ key, value }) => ({ exported: key, local: value }));
  const exports = { ...rest.at(-1)!, specifiers } as SyntaxNode;
  return [...body.slice(0, -1), ...rest.slice(0, -1), exports];
}
