/*
 * C versions of the benches of bench/kernels/round-kernels.ts, with the same layout, inputs and results:
 * round-kernels ID NODES.
 */
#include "bench.h"
#ifdef __AVX2__
#include <immintrin.h>
#endif

typedef uint32_t u32;
typedef uint16_t u16;
enum { BATCH = 512, FANOUT = 3, OTHERS = (1 << 20) - 1, SEED = 1, LEAVES = 64, AHEAD = 16 };

static u32 nodes, *senders, *peers, *roots, *inner, *written, *versions, *zeros, *first, *second, *found, found_count;
static u16 *leaves;

/* mixed of assembly/runtime/numbers/short-random.ts. */
static inline u32 mixed(u32 first_key, u32 second_key, u32 a, u32 b) {
  u32 h = a ^ first_key;
  h = (h ^ h >> 16) * 0x7feb352d;
  h = (h ^ h >> 15 ^ b * 0x9e3779b1 ^ second_key) * 0x846ca68b;
  h = (h ^ h >> 16) * 0x7feb352d;
  return h ^ h >> 16;
}

/* A node with a word that may be biased, or with a peer twice, gets all bits set. No branch keeps gcc from vectorising. */
static void sample(void) {
  const u32 *restrict from = senders;
  u32 *restrict out = peers;
  for (size_t i = 0, count = nodes; i < count; i++) {
    u32 peer[FANOUT], unsure = 0;
    for (u32 slot = 0; slot < FANOUT; slot++) {
      u32 word = mixed(0x9e3779b9, 0x7f4a7c15, from[i], slot), rank = (uint64_t)word * OTHERS >> 32;
      peer[slot] = rank + (rank >= from[i]);
      unsure |= word * OTHERS < OTHERS;
    }
    unsure |= (peer[0] == peer[1]) | (peer[0] == peer[2]) | (peer[1] == peer[2]);
    for (u32 slot = 0; slot < FANOUT; slot++) out[FANOUT * i + slot] = peer[slot] | -unsure;
  }
}

static void write_versions(const u32 *next) {
  u32 change[BATCH];
  for (u32 done = 0; done < nodes; done += BATCH) {
    const u32 *leaf = written + done, *version = next + done, count = nodes - done < BATCH ? nodes - done : BATCH;
    for (u32 i = 0; i < count; i++) {
      change[i] = leaves[leaf[i]];
      leaves[leaf[i]] = version[i];
    }
    for (u32 i = 0; i < count; i++)
      change[i] = mixed(SEED, 0x27d4eb2f, leaf[i] % LEAVES, version[i]) - mixed(SEED, 0x27d4eb2f, leaf[i] % LEAVES, change[i]);
    for (u32 i = 0; i < count; i++) {
      roots[leaf[i] / LEAVES] += change[i];
      inner[leaf[i] / 16] += change[i];
    }
  }
}
static void update(void) {
  write_versions(zeros);
  write_versions(versions);
}

/* A bit for each of 16 leaves that differs. */
static inline u32 differing_leaves(const u16 *a, const u16 *b) {
#ifdef __AVX2__
  __m256i equal = _mm256_cmpeq_epi16(_mm256_loadu_si256((const __m256i *)a), _mm256_loadu_si256((const __m256i *)b));
  return 0xffff ^ _mm_movemask_epi8(_mm_packs_epi16(_mm256_castsi256_si128(equal), _mm256_extracti128_si256(equal, 1)));
#else
  u32 mask = 0;
  for (u32 i = 0; i < 16; i++) mask |= (u32)(a[i] != b[i]) << i;
  return mask;
#endif
}

/* Level by level, as the kernel does, so that few branches depend on the trees. */
static void diff(void) {
  static u32 pairs[BATCH + 1], groups[4 * BATCH + AHEAD];
  u32 *next = found;
  for (u32 done = 0; done < nodes; done += BATCH) {
    const u32 *a = first + done, *b = second + done, count = nodes - done < BATCH ? nodes - done : BATCH;
    u32 pair_count = 0, group_count = 0;
    for (u32 i = 0; i < count; i++) {
      pairs[pair_count] = i;
      pair_count += roots[a[i]] != roots[b[i]];
    }
    for (u32 i = 0; i < pair_count; i++)
      for (u32 pair = pairs[i], group = 0; group < 4; group++) {
        groups[group_count] = 4 * pair + group;
        group_count += inner[4 * a[pair] + group] != inner[4 * b[pair] + group];
      }
#define LEAVES_OF(side, entry) (leaves + LEAVES * (size_t)side[(entry) / 4] + 16 * ((entry) % 4))
    for (u32 i = 0; i < group_count; i++) {
      __builtin_prefetch(LEAVES_OF(a, groups[i + AHEAD]));
      __builtin_prefetch(LEAVES_OF(b, groups[i + AHEAD]));
      for (u32 mask = differing_leaves(LEAVES_OF(a, groups[i]), LEAVES_OF(b, groups[i])); mask; mask &= mask - 1)
        *next++ = 16 * groups[i] + __builtin_ctz(mask);
    }
  }
  found_count = next - found;
}

static u32 *list(size_t words) {
  size_t bytes = (4 * words + 127) / 64 * 64;
  return memset(aligned_alloc(64, bytes), 0, bytes);
}

int main(int argc, char **argv) {
  if (argc != 3) return 2;
  nodes = strtoul(argv[2], 0, 10);
  size_t tree_words = 1 + 4 + LEAVES / 2;
  roots = list(tree_words * nodes), inner = roots + nodes, leaves = (u16 *)(inner + 4 * nodes);
  senders = list(nodes), peers = list(FANOUT * nodes), written = list(nodes), versions = list(nodes), zeros = list(nodes);
  first = list(nodes), second = list(nodes), found = list(4 * nodes);
  for (u32 i = 0; i < nodes; i++) {
    senders[i] = i;
    written[i] = input_word(i, 1) % (nodes * LEAVES);
    versions[i] = 1 + i % 4096;
    first[i] = input_word(i, 2) % nodes;
    second[i] = input_word(i, 3) % nodes;
  }
  update();
  diff();
  if (strcmp(argv[1], "peers/hashed") == 0) measure(sample, FANOUT * nodes, peers, 4ul * FANOUT * nodes);
  else if (strcmp(argv[1], "merkle/summed-update") == 0) measure(update, 2.0 * nodes, roots, 4 * tree_words * nodes);
  else if (strcmp(argv[1], "merkle/summed-diff") == 0) measure(diff, nodes, found, 4ul * found_count);
  else return 2;
  return 0;
}
