/** Replaces simulated IP addresses (see src/optional/own-code/nodes/addresses.ts) with node names in user-facing text. */

/** An address in 198.18.0.0/15, possibly IPv4-mapped. Nodes are numbered upwards from 198.18.0.1. */
const ADDRESS = /(?:::ffff:|(?<![\d.]))198\.(1[89])\.(\d{1,3})\.(\d{1,3})(?!\d|\.\d)/g;

/** "198.18.0.2:7000" -> "node-1:7000". Other addresses are left unchanged. */
export function withNodeNames(text: string, nodes: number): string {
  return text.replace(ADDRESS, (all, second: string, third: string, fourth: string) => {
    const node = (Number(second) - 18) * 2 ** 16 + Number(third) * 2 ** 8 + Number(fourth) - 1;
    return node >= 0 && node < nodes ? `node-${node}` : all;
  });
}
