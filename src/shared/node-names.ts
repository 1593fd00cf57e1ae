/** Writes `node-1` for the address of a TypeScript node, in text that people read. src/simulator/nodes/addresses.ts gives the addresses. */

const ADDRESS = /(?:::ffff:|(?<![\d.]))198\.(1[89])\.(\d{1,3})\.(\d{1,3})(?!\d|\.\d)/g;

/** "198.18.0.2:7000" -> "node-1:7000". An address that no node has stays. */
export function withNodeNames(text: string, nodes: number): string {
  return text.replace(ADDRESS, (all, second: string, third: string, fourth: string) => {
    const node = (Number(second) - 18) * 2 ** 16 + Number(third) * 2 ** 8 + Number(fourth) - 1;
    return node >= 0 && node < nodes ? `node-${node}` : all;
  });
}
