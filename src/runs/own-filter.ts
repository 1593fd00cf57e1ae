/** Loads the filter and sampler files that settings name, so that their scenarios can be resolved. */
import { findProtocol } from "../protocols/registry.js";
import { KERNELS, isFilterPath, type FilterFile } from "../shared/filter-file.js";
import type { SettingsLayer } from "../simulator/scenario/layer.js";

/**
 * @param top the layer that overrides the others, such as the flags
 * @returns `top` with the files of all layers
 */
export async function withFilterFiles(
  top: SettingsLayer,
  scenarios: readonly SettingsLayer[],
): Promise<SettingsLayer> {
  const filters = new Map<string, FilterFile>();
  for (const { settings } of scenarios) {
    const ids = [settings.protocol ?? []].flat();
    for (const kernel of KERNELS) {
      if (!ids.some((id) => findProtocol(id)?.parameters[kernel]?.takesFile)) continue;
      const values = [top.settings.parameters?.[kernel] ?? settings.parameters?.[kernel]].flat();
      for (const path of values.filter(isFilterPath)) {
        const { loadFilter } = await import("../optional/own-code/filters/load.js");
        const key = `${kernel}=${path}`;
        if (!filters.has(key)) filters.set(key, await loadFilter(path, kernel));
      }
    }
  }
  return { ...top, filters };
}
