/**
 * A stub of a canvas context. It records each call and each setting, and its texts have fixed
 * widths.
 */

export interface RecordingPen {
  readonly pen: CanvasRenderingContext2D;
  readonly calls: unknown[][];
}

/**
 * A character is half as wide as the font is high. The function uses no other code, so a browser can run its text.
 * @param answers results of methods, by name
 */
export function recordingPen(answers: Readonly<Record<string, unknown>> = {}): RecordingPen {
  const calls: unknown[][] = [];
  const state: Record<string, unknown> = { font: "10px sans-serif" };
  state["measureText"] = (text: unknown) => {
    const size = Number(/([\d.]+)px/.exec(state["font"] as string)![1]);
    const width = ([...String(text)].length * size) / 2;
    return { width, fontBoundingBoxAscent: size - 2, fontBoundingBoxDescent: 3 };
  };
  const pen = new Proxy(state, {
    get: (_, name: string) =>
      state[name] ??
      ((...given: unknown[]) => {
        calls.push([name, ...given]);
        return answers[name];
      }),
    set(_, name: string, value) {
      calls.push([name, value]);
      state[name] = value;
      return true;
    },
  });
  return { pen: pen as unknown as CanvasRenderingContext2D, calls };
}
