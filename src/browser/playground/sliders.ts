/** Chooses which settings get a slider, and the values that each slider offers. */
import { formatBytes, formatCount, formatDuration, formatShare } from "../../shared/units.js";
import type { Description, Parameter } from "./jobs.js";

export interface Slider {
  /** The name that address.ts uses: "nodes", "set=fanout". */
  readonly key: string;
  readonly label: string;
  readonly help: string;
  readonly value: number;
  /** Ascending; `value` is among them. */
  readonly values: readonly number[];
  readonly text: (value: number) => string;
}

const SLIDERS_MAX = 5;
const NODES = [
  3, 5, 7, 10, 15, 20, 30, 50, 100, 200, 500, 1e3, 2e3, 5e3, 1e4, 2e4, 5e4, 1e5, 2e5, 5e5, 1e6,
];
const LOSSES = [0, 0.001, 0.01, 0.02, 0.05, 0.1, 0.2, 0.3, 0.4, 0.5];
/** A slider offers its parameter's `tunable` list of values, or else these multiples of the preset or default value. */
const FACTORS = [0.1, 0.25, 0.5, 0.75, 1, 1.5, 2, 4, 10];

/** Sliders for node count, loss and parameters. Parameters set by the preset take priority, then tunable ones. */
export function slidersOf({ nodes, loss, parameters }: Description): Slider[] {
  const numeric = parameters.filter(({ choices, min, max }) => choices === undefined && min < max);
  // Skip parameters that refine another one, such as dLow and dHigh for d.
  const isDetail = ({ name }: Parameter): boolean =>
    numeric.some(
      (other) => name.startsWith(other.name) && /^[A-Z]/.test(name.slice(other.name.length)),
    );
  const mainParameters = numeric.filter((each) => !each.isWorkload && !isDetail(each));
  const tunable = numeric.filter((each) => each.tunable !== undefined);
  const isPositiveInPreset = ({ ofPreset = 0 }: Parameter): boolean => ofPreset > 0;
  // In order of priority. The set keeps the first occurrence of each parameter.
  const candidates = new Set([
    ...tunable.filter(isPositiveInPreset),
    ...mainParameters.filter(isPositiveInPreset),
    ...tunable,
    ...mainParameters.filter((each) => each.default > 0),
  ]);
  const all: Slider[] = [
    { key: "nodes", label: "Nodes", help: "", value: nodes, values: NODES, text: formatCount },
    {
      key: "loss",
      label: "Messages lost",
      help: "",
      value: loss,
      values: LOSSES,
      text: formatShare,
    },
    ...Array.from(candidates, parameterSlider),
  ];
  return all.slice(0, SLIDERS_MAX).map((slider) => ({
    ...slider,
    values: [...new Set([...slider.values, slider.value])].sort((a, b) => a - b),
  }));
}

function parameterSlider(parameter: Parameter): Slider {
  const { name, description, value, tunable, min, max, integer, unit } = parameter;
  const usual = parameter.ofPreset ?? parameter.default;
  const multiples = FACTORS.map((factor) => {
    const near = factor === 1 ? usual : Number((usual * factor).toPrecision(2));
    return Math.min(max, Math.max(min, integer ? Math.round(near) : near));
  });
  const text = (each: number): string => {
    if (unit === "ms") return formatDuration(each);
    return unit === "bytes"
      ? formatBytes(each)
      : `${each} ${each === 1 ? unit.replace(/s$/, "") : unit}`;
  };
  return {
    key: `set=${name}`,
    label: name,
    help: description,
    value,
    values: tunable ?? multiples,
    text,
  };
}
