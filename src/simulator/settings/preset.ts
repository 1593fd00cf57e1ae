/** A preset is a named set of default settings, which a scenario can override. */
import type { CHURN, ENVIRONMENT } from "./environment.js";
import type { ValuesOf } from "./setting.js";
import type { CLOCK, NETWORK } from "./table.js";

export interface Preset {
  /** One sentence. */
  readonly summary: string;
  /** Parameter values for the model that the preset belongs to. */
  readonly parameters?: Readonly<Record<string, number | string>>;
  readonly network?: ValuesOf<typeof NETWORK>;
  readonly environment?: ValuesOf<typeof ENVIRONMENT> & { readonly churn?: ValuesOf<typeof CHURN> };
  readonly clock?: ValuesOf<typeof CLOCK>;
  /** The default cluster size of `hearsay run NAME`, for a system whose clusters are small. */
  readonly usualNodes?: number;
}

/** Presets by their names. */
export type Presets = Readonly<Record<string, Preset>>;
