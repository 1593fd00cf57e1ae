/**
 * The output of CONFIG GET and CLUSTER NODES.
 * @param shards the host of each node, the master first; negative for a failed one
 */
export function clusterNodes(shards: readonly (readonly number[])[]): string {
  const id = (shard: number, place: number): string => `${shard}${place}`.padStart(40, "a");
  const lines = shards.flatMap((hosts, shard) =>
    hosts.map((host, place) => {
      const address = `192.0.2.${Math.abs(host)}:70${shard}${place}@1,madeup`;
      const flags = `${place === 0 ? "master" : "slave"}${host < 0 ? ",fail" : ""}`;
      const [master, slots] =
        place === 0 ? ["-", ` ${shard || `0 ${shards.length}-16383`}`] : [id(shard, 0), ""];
      return `${id(shard, place)} ${address} ${flags} ${master} 0 0 1 connected${slots}\n`;
    }),
  );
  return `cluster-node-timeout\n3000\n${lines.join("")}`;
}

/** "11 23" is two shards: one on host 1, and one with its master on 2 and its replica on 3. */
export const shardsOf = (text: string): number[][] =>
  text.split(" ").map((shard) => shard.match(/-?\d/g)!.map(Number));
