/** Chooses which settings get a slider, and the values that each slider offers. */
import { formatBytes, formatCount, formatDuration, formatShare } from "../../../shared/units.js";
import type { Description, Parameter } from "./jobs.js";

export interface Slider {
  /** The setting's name in the page's URL: "nodes" for --nodes, "set=fanout" for --set fanout. */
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

/** Sliders for the node count, the loss and the most important parameters. */
export function slidersOf({ nodes, loss, parameters }: Description): Slider[] {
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
    ...Array.from(rankedParameters(parameters), parameterSlider),
  ];
  return all.slice(0, SLIDERS_MAX).map((slider) => ({
    ...slider,
    values: [...new Set([...slider.values, slider.value])].sort((a, b) => a - b),
  }));
}

/**
 * The parameters that deserve a slider, most important first. Those that the run's preset (a real system's settings)
 * sets come first. After that, `tunable` ones are preferred: their protocol lists values that are worth trying.
 */
function rankedParameters(parameters: readonly Parameter[]): Set<Parameter> {
  const numeric = parameters.filter(({ choices, min, max }) => choices === undefined && min < max);
  const tunable = numeric.filter((each) => each.tunable !== undefined);
  // The main parameters configure the protocol, not the workload, and refine no other parameter.
  const main = numeric.filter(
    (each) => !each.isWorkload && !numeric.some((other) => refines(each, other)),
  );
  const isPositiveInPreset = ({ ofPreset: presetValue = 0 }: Parameter): boolean => presetValue > 0;
  // The set keeps the first occurrence of each parameter.
  return new Set([
    ...tunable.filter(isPositiveInPreset),
    ...main.filter(isPositiveInPreset),
    ...tunable,
    ...main.filter((each) => each.default > 0),
  ]);
}

/** Whether a parameter's name is another's plus a capitalised word: dLow and dHigh refine d. */
function refines({ name }: Parameter, other: Parameter): boolean {
  return name.startsWith(other.name) && /^[A-Z]/.test(name.slice(other.name.length));
}

function parameterSlider(parameter: Parameter): Slider {
  const { name, description, value, tunable, min, max, integer, unit } = parameter;
  const usual = parameter.ofPreset ?? parameter.default;
  const multiples = FACTORS.map((factor) => {
    const scaled = factor === 1 ? usual : Number((usual * factor).toPrecision(2));
    return Math.min(max, Math.max(min, integer ? Math.round(scaled) : scaled));
  });
  const text = (each: number): string => {
    if (unit === "ms") return formatDuration(each);
    if (unit === "bytes") return formatBytes(each);
    const singularUnit = unit.replace(/s$/, "");
    return `${each} ${each === 1 ? singularUnit : unit}`;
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
