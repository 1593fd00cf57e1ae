/**
 * A drawing context that writes SVG. It implements the part of CanvasRenderingContext2D that Chart.js and hearsay's
 * chart plugins use. Text is written as text elements. Transformations may translate and rotate, but not scale.
 * It writes no style attributes, because the page's Content Security Policy forbids them.
 */
import { escape } from "./escape.js";

/** A canvas transform [a, b, c, d, e, f], which maps (x, y) to (ax + cy + e, bx + dy + f). */
type Matrix = readonly [number, number, number, number, number, number];

const IDENTITY: Matrix = [1, 0, 0, 1, 0, 0];

/** Clip path ids start at 1. */
const NO_CLIP = 0;

/** What save() remembers. */
interface SavedState {
  readonly publicProperties: object;
  readonly matrix: Matrix;
  readonly dash: readonly number[];
  readonly clipId: number;
}

export class SvgContext {
  /** A colour, or a canvas pattern. Every pattern is drawn as diagonal hatching. */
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
  /** The clip paths and the hatching pattern, to which elements refer by id. */
  readonly #definitions: string[] = [];
  readonly #prefix: string;
  readonly #stack: SavedState[] = [];
  #matrix: Matrix = IDENTITY;
  #dash: readonly number[] = [];
  #clipId = NO_CLIP;
  /** The current path, as the `d` attribute of an SVG path. */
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
    // Object.assign does not copy #private fields.
    const publicProperties = Object.assign({}, this);
    this.#stack.push({
      publicProperties,
      matrix: this.#matrix,
      dash: this.#dash,
      clipId: this.#clipId,
    });
  }

  restore(): void {
    const state = this.#stack.pop();
    if (state === undefined) return;
    Object.assign(this, state.publicProperties);
    this.#matrix = state.matrix;
    this.#dash = state.dash;
    this.#clipId = state.clipId;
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

  arc(
    x: number,
    y: number,
    radius: number,
    from: number,
    to: number,
    isAnticlockwise = false,
  ): void {
    const sign = isAnticlockwise ? -1 : 1;
    const sweptAngle = Math.min(2 * Math.PI, Math.max(0, (to - from) * sign));
    const at = (angle: number): [number, number] => [
      x + radius * Math.cos(angle),
      y + radius * Math.sin(angle),
    ];
    this.lineTo(...at(from));
    // Draw two halves, because an SVG arc that ends where it begins is empty.
    for (const share of [0.5, 1]) {
      const end = this.#transformedPoint(...at(from + sign * sweptAngle * share));
      // The arguments of "A" are the two radii, the rotation, the large-arc flag, the clockwise flag and the end point.
      this.#path += `A${twoDecimals(radius)} ${twoDecimals(radius)} 0 0 ${isAnticlockwise ? 0 : 1} ${end}`;
    }
  }

  /** Chart.js draws a bar's border as the area between two rectangles, with the rule "evenodd". */
  fill(rule?: unknown): void {
    if (this.#path === "") return;
    const paint = this.#paintAttributes("fill", this.fillStyle);
    const ruled = rule === "evenodd" ? ' fill-rule="evenodd"' : "";
    this.#add(`<path d="${this.#path}" ${paint}${ruled}${this.#clipAttribute()}/>`);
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
    this.#clipId = id;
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
    const position = this.#textPosition(x, y + this.#baselineShift(text));
    const anchor = { center: "middle", right: "end", end: "end" }[this.textAlign] ?? "start";
    const element = `<text ${position} text-anchor="${anchor}" ${fontOf(this.font)} ${paint}>${escape(text)}</text>`;
    this.#add(this.#clipId === NO_CLIP ? element : `<g${this.#clipAttribute()}>${element}</g>`);
  }

  /** SVG places text by its alphabetic baseline. This is how far that lies below the canvas's `textBaseline`. */
  #baselineShift(text: string): number {
    const { fontBoundingBoxAscent: ascent, fontBoundingBoxDescent: descent } =
      this.measureText(text);
    const shifts = {
      top: ascent,
      hanging: ascent,
      middle: (ascent - descent) / 2,
      bottom: -descent,
    };
    return shifts[this.textBaseline as keyof typeof shifts] ?? 0;
  }

  /** The attributes that place a text. Only rotated text needs a transform; a translation is added to x and y. */
  #textPosition(x: number, y: number): string {
    const [, sineOfRotation, , , offsetX, offsetY] = this.#matrix;
    if (sineOfRotation === 0)
      return `x="${twoDecimals(x + offsetX)}" y="${twoDecimals(y + offsetY)}"`;
    return `x="${twoDecimals(x)}" y="${twoDecimals(y)}" transform="matrix(${this.#matrix.map(twoDecimals).join(" ")})"`;
  }

  #strokeAttributes(): string {
    const dash = this.#dash.length === 0 ? "" : ` stroke-dasharray="${this.#dash.join(" ")}"`;
    const ends = `stroke-linecap="${this.lineCap}" stroke-linejoin="${this.lineJoin}"`;
    const paint = this.#paintAttributes("stroke", this.strokeStyle);
    return `${paint} stroke-width="${twoDecimals(this.lineWidth)}" ${ends}${dash}`;
  }

  /** The colour and opacity of a fill or stroke. The first use of a pattern adds the hatching to `#definitions`. */
  #paintAttributes(what: "fill" | "stroke", style: unknown): string {
    const opacity =
      this.globalAlpha === 1 ? "" : ` ${what}-opacity="${twoDecimals(this.globalAlpha)}"`;
    if (typeof style === "string") return `${what}="${escape(style)}"${opacity}`;
    const pattern = `<pattern id="hatching" width="6" height="6" patternUnits="userSpaceOnUse"><path d="M-3 3L3 -3M0 6L6 0M3 9L9 3" stroke="${escape(this.#hatching)}"/></pattern>`;
    if (!this.#definitions.includes(pattern)) this.#definitions.push(pattern);
    return `${what}="url(#hatching)"${opacity}`;
  }

  #clipAttribute(): string {
    return this.#clipId === NO_CLIP ? "" : ` clip-path="url(#clip${this.#prefix}${this.#clipId})"`;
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

/** The SVG attributes for a CSS font such as "600 12px system-ui". */
function fontOf(font: string): string {
  const found = /^(.*?)\s*([\d.]+)px(?:\/\S+)?\s+(.+)$/.exec(font);
  const [, style = "", size = "10", family = "sans-serif"] = found ?? [];
  const weight = /\b(?:[1-9]00|bold)\b/.exec(style)?.[0];
  const weighted = weight === undefined ? "" : ` font-weight="${weight}"`;
  return `font-family="${escape(family)}" font-size="${size}"${weighted}`;
}
