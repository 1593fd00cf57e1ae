// The rule of src/protocols/replica-sync as one plain loop on one thread. replica-sync-tuned.c shows what the hardware allows.
// Every node stores 64 keys, a summed Merkle tree over them (64 leaves, fanout 16; a leaf is its key's version) and
// a Bloom filter of 64 bytes.
// 8 updates are born in the first 8 rounds. A node pushes a new update once, to 3 peers; 10 % of the messages are lost.
// The filter decides whether an update is new. Each round a quarter of the nodes compares its tree with a peer's and pulls what differs.
// gcc -O3 -march=native -o replica-sync replica-sync.c && ./replica-sync 1e6
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
typedef uint64_t u64; typedef uint32_t u32; typedef uint16_t u16;
enum { KEYS = 64, UPDATES = 8, FANOUT = 3, EVERY = 4, AHEAD = 12 };
typedef struct { u32 root, inner[4]; u16 leaf[KEYS]; } Tree;
typedef struct { u32 node, update; } Copy;
static Tree *trees; static u32 *filters;
static u64 state = 0x853c49e6748fea9bULL;
static inline u64 mix(u64 x) { x ^= x >> 33; x *= 0xc2b2ae3d27d4eb4fULL; x ^= x >> 29; x *= 0x165667b19e3779f9ULL; return x ^ x >> 32; }
static inline u32 below(u32 n) { state += 0x9e3779b97f4a7c15ULL; return (u32)((mix(state) >> 32) * n >> 32); }
static inline u32 keyOf(u32 update) { return update * 37 % KEYS; }
static inline void store(u32 node, u32 key, u16 version) {
  Tree *t = trees + node; u32 change = mix(key << 16 | version) - mix(key << 16 | t->leaf[key]);
  t->leaf[key] = version; t->inner[key >> 4] += change; t->root += change;
}
static inline int unseen(u32 node, u32 update) {
  u64 h = mix((u64)node << 32 | update); u32 *block = filters + (size_t)node * 16 + (h >> 63) * 8, missing = 0;
  for (u32 i = 0; i < 8; i++) { u32 bit = 1u << ((u32)h * (0x9e3779b1u * (2 * i + 1)) >> 27); missing |= bit & ~block[i]; block[i] |= bit; }
  return missing != 0;
}
static double ms(void) { struct timespec t; clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &t); return t.tv_sec * 1e3 + t.tv_nsec / 1e6; }
int main(int argc, char **argv) {
  u32 n = argc > 1 ? atof(argv[1]) : 1e6; size_t room = (size_t)n * UPDATES;
  trees = calloc(n, sizeof *trees); filters = calloc((size_t)n * 16, 4);
  Copy *hot = malloc(room * sizeof *hot), *sent = malloc(room * FANOUT * sizeof *sent), *pulled = malloc(room * sizeof *pulled);
  u32 *peers = malloc(n * 4ull); double start = ms();
  // The first write to each page belongs to the set-up. The barrier keeps gcc from dropping it.
  asm volatile("" ::: "memory"); memset(trees, 0, n * sizeof *trees); memset(filters, 0, n * 64ull);
  double setUp = ms() - start, sampling = 0, dedup = 0, updating = 0, diffing = 0, t;
  u64 known = 0, copies = 0, repaired = 0; size_t hots = 0; u32 round = 0;
  for (; known < room; round++) {
    t = ms(); size_t count = 0;
    for (size_t i = 0; i < hots; i++) for (int k = 0; k < FANOUT; k++) { sent[count] = (Copy){below(n), hot[i].update}; count += below(10) != 0; }
    if (round < UPDATES) sent[count++] = (Copy){below(n), round};
    u32 pairs = 0; for (u32 node = round % EVERY; node < n; node += EVERY) peers[pairs++] = below(n);
    sampling += ms() - t; t = ms(); hots = 0; copies += count;
    for (size_t i = 0; i < count; i++) {
      if (i + AHEAD < count) __builtin_prefetch(filters + (size_t)sent[i + AHEAD].node * 16, 1);
      hot[hots] = sent[i]; hots += unseen(sent[i].node, sent[i].update);
    }
    dedup += ms() - t; t = ms(); size_t pulls = 0;
    for (u32 i = 0, node = round % EVERY; i < pairs; i++, node += EVERY) {
      if (i + AHEAD < pairs) { __builtin_prefetch(trees + peers[i + AHEAD]); __builtin_prefetch(trees + node + AHEAD * EVERY); }
      Tree *a = trees + node, *b = trees + peers[i];
      if (a->root != b->root) for (u32 g = 0; g < 4; g++) if (a->inner[g] != b->inner[g]) for (u32 key = g * 16; key < g * 16 + 16; key++)
        if (b->leaf[key] > a->leaf[key]) pulled[pulls++] = (Copy){node, key};
    }
    diffing += ms() - t; t = ms();
    for (int pass = 0; pass < 2; pass++) {
      Copy *list = pass ? pulled : hot; size_t length = pass ? pulls : hots;
      for (size_t i = 0; i < length; i++) {
        if (i + AHEAD < length) { Copy c = list[i + AHEAD]; u32 key = pass ? c.update : keyOf(c.update); Tree *p = trees + c.node;
          __builtin_prefetch(p, 1); __builtin_prefetch(p->leaf + key, 1); }
        u32 key = pass ? list[i].update : keyOf(list[i].update);
        if (trees[list[i].node].leaf[key] == 0) { store(list[i].node, key, 1); known++; repaired += pass; }
      }
    }
    updating += ms() - t;
  }
  printf("%u nodes, %u rounds, %.1f copies a node, %.1f %% repaired by trees; ms: set-up %.0f, sampling %.0f, dedup %.0f, diffing %.0f, updating %.0f; trial %.0f ms\n",
    n, round, (double)copies / n, 100.0 * repaired / room, setUp, sampling, dedup, diffing, updating, sampling + dedup + diffing + updating);
}
