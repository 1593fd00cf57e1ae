/**
 * A drawing context that writes SVG. It implements the part of CanvasRenderingContext2D that Chart.js and hearsay's
 * chart plugins use. Text is written as text elements. Transformations may translate and rotate, but not scale.
 * It writes no style attributes, because the page's Content Security Policy forbids them.
 */
import { escape } from "./escape.js";

/** A canvas transform [a, b, c, d, e, f], which maps (x, y) to (ax + cy + e, bx + dy + f). */
type Matrix = readonly [number, number, number, number, number, number];

const IDENTITY: Matrix = [1, 0, 0, 1, 0, 0];

export class SvgContext {
  /** A fill style that is not a string is a pattern: hatching. */
  fillStyle: unknown = "#000";
  strokeStyle: unknown = "#000";
  lineWidth = 1;
  lineCap = "butt";
  lineJoin = "miter";
  font = "10px sans-serif";
  textAlign = "start";
  textBaseline = "alphabetic";
  globalAlpha = 1;
  readonly canvas: object;
  readonly #measure: CanvasRenderingContext2D;
  readonly #hatching: string;
  readonly #elements: string[] = [];
  readonly #definitions: string[] = [];
  readonly #prefix: string;
  /** The states pushed by save(). `kept` holds the public properties. */
  readonly #stack: { kept: object; matrix: Matrix; dash: readonly number[]; clip: number }[] = [];
  #matrix: Matrix = IDENTITY;
  #dash: readonly number[] = [];
  /** The id of the current clipping path; 0 = none. */
  #clip = 0;
  #path = "";

  /**
   * @param measure a real canvas context, used only to measure text
   * @param hatching the colour of the hatch lines that replace pattern fills
   * @param prefix keeps clip path IDs unique when a file contains several drawings
   */
  constructor(canvas: object, measure: CanvasRenderingContext2D, hatching: string, prefix = "") {
    this.#prefix = prefix;
    this.canvas = canvas;
    this.#measure = measure;
    this.#hatching = hatching;
  }

  /** The rendered markup, without an enclosing svg element. */
  markup(): string {
    const definitions = this.#definitions.join("");
    return `${definitions === "" ? "" : `<defs>${definitions}</defs>`}${this.#elements.join("\n")}`;
  }

  save(): void {
    // The copy has the public properties, and none of the inner state.
    const kept = Object.assign({}, this);
    this.#stack.push({ kept, matrix: this.#matrix, dash: this.#dash, clip: this.#clip });
  }

  restore(): void {
    const state = this.#stack.pop();
    if (state === undefined) return;
    Object.assign(this, state.kept);
    this.#matrix = state.matrix;
    this.#dash = state.dash;
    this.#clip = state.clip;
  }

  setTransform(a: number, b: number, c: number, d: number, e: number, f: number): void {
    this.#matrix = [a, b, c, d, e, f];
  }

  resetTransform(): void {
    this.#matrix = IDENTITY;
  }

  translate(x: number, y: number): void {
    const [a, b, c, d, e, f] = this.#matrix;
    this.#matrix = [a, b, c, d, a * x + c * y + e, b * x + d * y + f];
  }

  rotate(angle: number): void {
    const [a, b, c, d, e, f] = this.#matrix;
    const cos = Math.cos(angle);
    const sin = Math.sin(angle);
    this.#matrix = [
      a * cos + c * sin,
      b * cos + d * sin,
      c * cos - a * sin,
      d * cos - b * sin,
      e,
      f,
    ];
  }

  setLineDash(dash: readonly number[]): void {
    this.#dash = [...dash];
  }

  getLineDash(): number[] {
    return [...this.#dash];
  }

  beginPath(): void {
    this.#path = "";
  }

  moveTo(x: number, y: number): void {
    this.#path += `M${this.#transformedPoint(x, y)}`;
  }

  lineTo(x: number, y: number): void {
    if (this.#path === "") return this.moveTo(x, y);
    this.#path += `L${this.#transformedPoint(x, y)}`;
  }

  bezierCurveTo(ax: number, ay: number, bx: number, by: number, x: number, y: number): void {
    this.#path += `C${this.#transformedPoint(ax, ay)} ${this.#transformedPoint(bx, by)} ${this.#transformedPoint(x, y)}`;
  }

  closePath(): void {
    if (this.#path !== "") this.#path += "Z";
  }

  rect(x: number, y: number, width: number, height: number): void {
    this.moveTo(x, y);
    this.lineTo(x + width, y);
    this.lineTo(x + width, y + height);
    this.lineTo(x, y + height);
    this.closePath();
  }

  arc(x: number, y: number, radius: number, from: number, to: number, isBack = false): void {
    const sign = isBack ? -1 : 1;
    const turn = Math.min(2 * Math.PI, Math.max(0, (to - from) * sign));
    const at = (angle: number): [number, number] => [
      x + radius * Math.cos(angle),
      y + radius * Math.sin(angle),
    ];
    this.lineTo(...at(from));
    // Draw two halves, because an SVG arc that ends where it begins is empty.
    for (const share of [0.5, 1]) {
      const end = this.#transformedPoint(...at(from + sign * turn * share));
      this.#path += `A${twoDecimals(radius)} ${twoDecimals(radius)} 0 0 ${isBack ? 0 : 1} ${end}`;
    }
  }

  fill(): void {
    if (this.#path === "") return;
    const paint = this.#paintAttributes("fill", this.fillStyle);
    this.#add(`<path d="${this.#path}" ${paint}${this.#clipAttribute()}/>`);
  }

  stroke(): void {
    if (this.#path === "" || this.lineWidth === 0) return;
    this.#add(
      `<path d="${this.#path}" fill="none" ${this.#strokeAttributes()}${this.#clipAttribute()}/>`,
    );
  }

  clip(): void {
    const id = this.#definitions.length + 1;
    const path = `<path d="${this.#path}"/>`;
    this.#definitions.push(
      `<clipPath id="clip${this.#prefix}${id}"${this.#clipAttribute()}>${path}</clipPath>`,
    );
    this.#clip = id;
  }

  fillRect(x: number, y: number, width: number, height: number): void {
    this.beginPath();
    this.rect(x, y, width, height);
    this.fill();
  }

  strokeRect(x: number, y: number, width: number, height: number): void {
    this.beginPath();
    this.rect(x, y, width, height);
    this.stroke();
  }

  /** Erases nothing: Chart.js calls it on a drawing that is still empty. */
  clearRect(): void {
    this.beginPath();
  }

  fillText(text: string, x: number, y: number): void {
    this.#addText(text, x, y, this.#paintAttributes("fill", this.fillStyle));
  }

  strokeText(text: string, x: number, y: number): void {
    this.#addText(text, x, y, `fill="none" ${this.#strokeAttributes()}`);
  }

  measureText(text: string): TextMetrics {
    this.#measure.font = this.font;
    return this.#measure.measureText(text);
  }

  #addText(text: string, x: number, y: number, paint: string): void {
    if (text === "") return;
    const { fontBoundingBoxAscent: up, fontBoundingBoxDescent: down } = this.measureText(text);
    const shift = { top: up, hanging: up, middle: (up - down) / 2, bottom: -down };
    const baseline = y + (shift[this.textBaseline as keyof typeof shift] ?? 0);
    const anchor = { center: "middle", right: "end", end: "end" }[this.textAlign] ?? "start";
    const isTurned = this.#matrix[1] !== 0;
    const place = isTurned
      ? `x="${twoDecimals(x)}" y="${twoDecimals(baseline)}" transform="matrix(${this.#matrix.map(twoDecimals).join(" ")})"`
      : `x="${twoDecimals(x + this.#matrix[4])}" y="${twoDecimals(baseline + this.#matrix[5])}"`;
    const element = `<text ${place} text-anchor="${anchor}" ${fontOf(this.font)} ${paint}>${escape(text)}</text>`;
    this.#add(this.#clip === 0 ? element : `<g${this.#clipAttribute()}>${element}</g>`);
  }

  #strokeAttributes(): string {
    const dash = this.#dash.length === 0 ? "" : ` stroke-dasharray="${this.#dash.join(" ")}"`;
    const ends = `stroke-linecap="${this.lineCap}" stroke-linejoin="${this.lineJoin}"`;
    const paint = this.#paintAttributes("stroke", this.strokeStyle);
    return `${paint} stroke-width="${twoDecimals(this.lineWidth)}" ${ends}${dash}`;
  }

  #paintAttributes(what: "fill" | "stroke", style: unknown): string {
    const opacity =
      this.globalAlpha === 1 ? "" : ` ${what}-opacity="${twoDecimals(this.globalAlpha)}"`;
    if (typeof style === "string") return `${what}="${escape(style)}"${opacity}`;
    const pattern = `<pattern id="hatching" width="6" height="6" patternUnits="userSpaceOnUse"><path d="M-3 3L3 -3M0 6L6 0M3 9L9 3" stroke="${escape(this.#hatching)}"/></pattern>`;
    if (!this.#definitions.includes(pattern)) this.#definitions.push(pattern);
    return `${what}="url(#hatching)"${opacity}`;
  }

  #clipAttribute(): string {
    return this.#clip === 0 ? "" : ` clip-path="url(#clip${this.#prefix}${this.#clip})"`;
  }

  #add(part: string): void {
    this.#elements.push(part);
  }

  #transformedPoint(x: number, y: number): string {
    const [a, b, c, d, e, f] = this.#matrix;
    return `${twoDecimals(a * x + c * y + e)} ${twoDecimals(b * x + d * y + f)}`;
  }
}

function twoDecimals(value: number): string {
  return String(Math.round(value * 100) / 100);
}

/** "600 12px system-ui" -> attributes. */
function fontOf(font: string): string {
  const found = /^(.*?)\s*([\d.]+)px(?:\/\S+)?\s+(.+)$/.exec(font);
  const [, style = "", size = "10", family = "sans-serif"] = found ?? [];
  const weight = /\b(?:[1-9]00|bold)\b/.exec(style)?.[0];
  const weighted = weight === undefined ? "" : ` font-weight="${weight}"`;
  return `font-family="${escape(family)}" font-size="${size}"${weighted}`;
}
