// The rule of replica-sync.c, as fast as we can write it for one thread with AVX2. It sends no messages, keeps no statistics, and knows
// its settings when it is compiled. It does the model's hashing, and no node reuses another's hash: one for each push that arrives,
// and two for each write. Trees are summed, and a leaf is its key's version. At the end it checks every root.
// gcc -O3 -march=native -o tuned replica-sync-tuned.c && ./tuned [NODES [SEED]]
#if !defined(__AVX2__) || !defined(__BMI__)
#error "this loop needs AVX2"
#endif

// What makes it fast, and the flag that takes it away:
//   prefetching, so that waiting and hashing overlap    -DNO_PREFETCH  loads instead, as in WebAssembly
//   huge pages                                          -DSMALL_PAGES
//   buckets of receivers, each of which is filtered, written and pushed on while it is in the cache
// -DROOFLINE also counts the cache lines of the trial, and measures what lines and hashes cost on their own.
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <time.h>
#include <x86intrin.h>
typedef uint64_t u64; typedef uint32_t u32; typedef uint16_t u16; typedef uint8_t u8;
typedef u64 Longs __attribute__((vector_size(32)));
typedef u32 Words __attribute__((vector_size(32), aligned(4)));
#define INLINE static inline __attribute__((always_inline))
// A bucket has 2^SHIFT nodes. Loops prefetch for the entry that is AHEAD places on, and PAD lets them read past the end of a list.
enum { SHIFT = 11, AHEAD = 64 };
enum { KEYS = 64, UPDATES = 8, FANOUT = 3, EVERY = 4, BUCKET = 1 << SHIFT, SLOTS = 6 * BUCKET + 32, PAIRS = 4096, PAD = 4 * AHEAD + 64 };
static const u32 LOSS_BELOW = 429496730; // 10 % of 2^32.

// --- State
static u32 n, padded, seed;
static char *replicas;
static u32 *roots;
static Words *filters;                // Two blocks per node.
static u8 *known, *hot, *pulled;      // A bit per update.
static u16 *entries[2], **ends[2];    // Buckets of pushes for even and odd rounds. An entry is (node in the bucket) * 8 + update.
static struct { u64 pushes, writes, pairs, differing, groups, versions, repaired; } total;
INLINE u32 *innerOf(u32 node) { return (u32 *)replicas + 4ul * node; }
INLINE u16 *leavesOf(u32 node, u32 group) { return (u16 *)(replicas + 16ul * padded) + 16ul * (group * padded + node); }
INLINE u16 *versionOf(u32 node, u32 key) { return leavesOf(node, key >> 4) + (key & 15); }
INLINE u32 keyOf(u32 update) { return update * 4133 % KEYS; }
#ifdef NO_PREFETCH
#define FETCH(at) (void)*(volatile char *)(at)
#else
#define FETCH(at) __builtin_prefetch(at)
#endif
#ifdef ROOFLINE
static void touch(int phase, const void *at), endRound(void), roofline(void);
#else
#define touch(phase, at) (void)0
#define endRound() (void)0
#define roofline() (void)0
#endif

static double ms(void) { struct timespec t; clock_gettime(CLOCK_THREAD_CPUTIME_ID, &t); return t.tv_sec * 1e3 + t.tv_nsec / 1e6; }
static void *allocate(size_t bytes) {
  char *at = mmap(0, bytes + (4 << 20), PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (at == MAP_FAILED) { perror("mmap"); exit(1); }
  at += -(uintptr_t)at & ((2 << 20) - 1);
#if defined(MADV_HUGEPAGE) && !defined(SMALL_PAGES)
  madvise(at, (bytes | ((2 << 20) - 1)) + 1, MADV_HUGEPAGE);
#endif
  return memset(at, 0, bytes);
}

// --- Random words and lists
INLINE Words mixed(Words h) { h = (h ^ h >> 16) * 0x85ebca6b; h = (h ^ h >> 13) * 0xc2b2ae35; return h ^ h >> 16; }
INLINE Words drawn(Words counter, u32 round, u32 use) { return mixed(counter * 0x9e3779b1 ^ mixed((Words){0} + (seed * 0x632be5ab + round * 16 + use))); }
INLINE Words below(Words word, u32 bound) {
  __m256i b = _mm256_set1_epi32(bound), even = _mm256_mul_epu32((__m256i)word, b), odd = _mm256_mul_epu32((__m256i)((Longs)word >> 32), b);
  return (Words)_mm256_blend_epi32(_mm256_srli_epi64(even, 32), odd, 0xaa);
}
static Words bitsOf[256];
// Lists node * 8 + update for each bit of a bucket's sets.
INLINE u32 listBits(const u8 *sets, u32 first, u32 *list) {
  u32 count = 0;
  for (u32 i = 0; i < BUCKET; i += 64) {
    const __m256i *at = (const __m256i *)(sets + i), zero = _mm256_setzero_si256();
    u64 any = ~((u32)_mm256_movemask_epi8(_mm256_cmpeq_epi8(at[0], zero)) | (u64)_mm256_movemask_epi8(_mm256_cmpeq_epi8(at[1], zero)) << 32);
    for (; any; any &= any - 1) {
      u32 j = i + __builtin_ctzll(any), set = sets[j];
      *(Words *)(list + count) = bitsOf[set] + (first + j) * 8; count += __builtin_popcount(set);
    }
  }
  return count;
}
static u32 list[BUCKET * UPDATES + PAD], listed[BUCKET * UPDATES + PAD];

// --- The rule
static u32 hashes[SLOTS + 8];
INLINE void hashPushes(u32 first, const u16 *pushes, u32 count) {
  for (u32 i = 0; i < count; i += 8) {
    *(Words *)(hashes + i) = mixed(((Words)_mm256_cvtepu16_epi32(_mm_loadu_si128((__m128i *)(pushes + i))) + first * 8) ^ seed * 0x9e3779b1);
  }
}
// Adds the pushes of a bucket to split-block filters, and marks the unseen updates as hot. The salts are those of the Parquet format.
static void dedup(u32 first, const u16 *pushes, u32 count) {
  static const Words SALTS = {0x47b6137b, 0x44974d91, 0x8824ad5b, 0xa2b7289d, 0x705495c7, 0x2df1424b, 0x9efc4947, 0x5c6bfb31};
  hashPushes(first, pushes, count);
  Words *own = filters + 2ul * first; u8 *ownHot = hot + first; u32 pace = (BUCKET << 16) / (count + 1);
  for (u32 i = 0; i < count; i++) {
    u32 node = pushes[i] >> 3;
    FETCH(count > BUCKET ? own + 2 * (BUCKET + (i * pace >> 16)) : own + 2 * (pushes[i + 32] >> 3));
    Words *block = own + 2 * node + (hashes[i] * 0x9e3779b1 >> 31), mask = 1 << (SALTS * hashes[i] >> 27), before = *block;
    *block = before | mask; touch(0, block);
    ownHot[node] |= !_mm256_testc_si256((__m256i)before, (__m256i)mask) << (pushes[i] & 7);
  }
  total.pushes += count;
}

INLINE void fetchWrite(u32 write) { FETCH(versionOf(write >> 3, keyOf(write & 7))); FETCH(innerOf(write >> 3)); }
INLINE Words itemHash(Words key, Words version) { return mixed(mixed(key ^ seed) ^ version * 0x9e3779b1); }
// Applies the `count` writes of `list`. Each key is written once, so its old version is 0.
static void applyWrites(u32 count) {
  for (u32 i = 0; i < AHEAD + 8; i++) list[count + i] = list[count - 1];
  for (u32 i = 0; i < AHEAD; i++) fetchWrite(list[i]);
  for (u32 i = 0; i < count; i += 8) {
    Words update = *(Words *)(list + i) & 7, key = update * 4133 % KEYS;
    *(Words *)(listed + i) = itemHash(key, update + 1) - itemHash(key, (Words){0});
  }
  for (u32 i = 0; i < count; i++) {
    u32 node = list[i] >> 3, key = keyOf(list[i] & 7); fetchWrite(list[i + AHEAD]);
    *versionOf(node, key) = (list[i] & 7) + 1; innerOf(node)[key >> 4] += listed[i]; roots[node] += listed[i];
    touch(1, versionOf(node, key)); touch(1, innerOf(node)); touch(1, roots + node);
  }
  total.writes += count;
}
// Writes the updates that the nodes of a bucket have gained from pushes and repairs.
static void update(u32 first) {
  static u8 fresh[BUCKET] __attribute__((aligned(32)));
  for (u32 i = 0; i < BUCKET; i += 32) {
    Longs *has = (Longs *)(known + first + i), *repairs = (Longs *)(pulled + first + i), pushed = *(Longs *)(hot + first + i);
    Longs byTree = *repairs & ~pushed & ~*has;
    for (int j = 0; j < 4; j++) total.repaired += __builtin_popcountll(byTree[j]);
    *(Longs *)(fresh + i) = (pushed | byTree) & ~*has; *has |= pushed | byTree; *repairs = (Longs){0};
  }
  u32 count = listBits(fresh, first, list);
  if (count > 0) applyWrites(count);
}

// A node pushes all its hot updates to the same three distinct peers. Each message is lost on its own.
static void push(u32 first, u32 round) {
  u32 count = listBits(hot + first, first, list); u16 **end = ends[~round & 1];
  memset(hot + first, 0, BUCKET);
  static u32 sent[FANOUT][BUCKET * UPDATES + 8];
  for (u32 i = 0; i < count; i += 8) {
    Words copy = *(Words *)(list + i), node = copy >> 3;
    Words a = below(drawn(node, round, 0), n - 1), b = below(drawn(node, round, 1), n - 2), c = below(drawn(node, round, 2), n - 3);
    b -= (Words)(b >= a);
    Words less = (Words)_mm256_min_epu32((__m256i)a, (__m256i)b);
    c -= (Words)(c >= less); c -= (Words)(c >= (a ^ b ^ less));
    Words peers[FANOUT] = {a, b, c};
    for (u32 k = 0; k < FANOUT; k++) {
      Words peer = peers[k] - (Words)(peers[k] >= node), arrives = (Words)(drawn(copy, round, 3 + k) >= LOSS_BELOW);
      *(Words *)(sent[k] + i) = peer << 3 | (copy & 7) | arrives << 31;
    }
  }
  for (u32 k = 0; k < FANOUT; k++) for (u32 i = 0; i < count; i++) {
    u32 message = sent[k][i]; u16 **next = end + ((message & 0x7fffffff) >> (SHIFT + 3)), *slot = *next;
    *slot = message & (8 * BUCKET - 1); *next = slot + (message >> 31); FETCH(slot + 32);
  }
}

typedef struct { u32 asker, peer; } Pair; // From the second stage on, the top 6 bits of `peer` hold a group.
INLINE u32 differing(const u32 *a, const u32 *b) { return 15 ^ _mm_movemask_ps((__m128)_mm_cmpeq_epi32(*(__m128i *)a, *(__m128i *)b)); }
// Each asker compares its tree with a random peer's, in three stages: roots, groups of leaves, and leaves.
static void compare(u32 firstAsker, u32 count, u32 round) {
  static u32 peers[PAIRS + PAD]; static Pair one[PAIRS * UPDATES + PAD], two[4 * PAIRS + PAD];
  enum { NODE = (1 << 26) - 1 };
  for (u32 i = 0; i < count; i += 8) {
    Words node = firstAsker + EVERY * (i + (Words){0, 1, 2, 3, 4, 5, 6, 7}), peer = below(drawn(node, round, 6), n - 1);
    *(Words *)(peers + i) = peer - (Words)(peer >= node);
  }
  u32 pairs = 0, groups = 0, keys = 0;
  for (u32 i = 0; i < count; i++) {
    Pair p = {firstAsker + EVERY * i, peers[i]}; FETCH(roots + peers[i + 2 * AHEAD]);
    one[pairs] = p; pairs += roots[p.asker] != roots[p.peer]; touch(2, roots + p.asker); touch(2, roots + p.peer);
  }
  for (u32 i = 0; i < pairs; i++) {
    Pair p = one[i]; FETCH(innerOf(one[i + AHEAD].asker)); FETCH(innerOf(one[i + AHEAD].peer & NODE));
    u32 mask = differing(innerOf(p.asker), innerOf(p.peer)); touch(2, innerOf(p.asker)); touch(2, innerOf(p.peer));
    for (u32 g = 0; g < 4; g++) { two[groups] = (Pair){p.asker, p.peer | g << 26}; groups += mask >> g & 1; }
  }
  for (u32 i = 0; i < groups; i++) {
    Pair p = two[i], q = two[i + AHEAD / 2]; u32 g = p.peer >> 26, mask = 0;
    FETCH(leavesOf(q.asker, q.peer >> 26)); FETCH(leavesOf(q.peer & NODE, q.peer >> 26));
    const u16 *a = leavesOf(p.asker, g), *b = leavesOf(p.peer & NODE, g); touch(2, a); touch(2, b);
    mask = ~_mm256_movemask_epi8(_mm256_cmpeq_epi16(*(__m256i *)a, *(__m256i *)b)) & 0x55555555;
    // Two leaves without a branch, since more rarely differ.
    for (u32 j = 0; j < 2 || mask; j++, mask &= mask - 1) { pulled[p.asker] |= (u32)(mask != 0) << b[_tzcnt_u32(mask) >> 1 & 15] >> 1; keys += mask != 0; }
  }
  total.pairs += count; total.differing += pairs; total.groups += groups; total.versions += keys;
}

static void checkTrees(void) {
  u32 root = 0;
  for (u32 u = 0; u < UPDATES; u++) root += (itemHash((Words){keyOf(u)}, (Words){u + 1}) - itemHash((Words){keyOf(u)}, (Words){0}))[0];
  for (u32 node = 0; node < n; node++) if (roots[node] != root) { fprintf(stderr, "node %u has a wrong root\n", node); exit(1); }
  printf("root %08x; ", root);
}

int main(int argc, char **argv) {
  n = argc > 1 ? atof(argv[1]) : 1e6; seed = argc > 2 ? atoi(argv[2]) : 1;
  if (n < 4 || n > 6e7) return fprintf(stderr, "NODES must be from 4 to 6e7\n"), 1;
  u32 buckets = (n + BUCKET - 1) / BUCKET; padded = buckets * BUCKET + 96; // The 96 keep the columns in different cache sets.
  double start = ms();
  replicas = allocate(144ul * padded); roots = allocate(4ul * padded); filters = allocate(64ul * padded);
  known = allocate(3ul * padded); hot = known + padded; pulled = hot + padded;
  for (u32 side = 0; side < 2; side++) {
    entries[side] = allocate(2ul * SLOTS * (buckets + UPDATES)); ends[side] = malloc(buckets * sizeof(u16 *));
    for (u32 b = 0; b < buckets; b++) ends[side][b] = entries[side] + (size_t)SLOTS * b;
  }
  for (u32 set = 0; set < 256; set++) for (u32 u = 0, j = 0; u < 8; u++) if (set >> u & 1) bitsOf[set][j++] = u;
  double setUp = ms() - start; start = ms();
  u64 ticks[4] = {0}, mark = __rdtsc(), began = mark; u32 round = 0;
#define SPENT(part) ({ u64 now = __rdtsc(); ticks[part] += now - mark; mark = now; })
  for (; total.writes < (u64)n * UPDATES; round++) {
    u32 side = round & 1;
    if (round < UPDATES) { u32 node = below(drawn((Words){0}, round, 7), n)[0]; *ends[side][node >> SHIFT]++ = node % BUCKET * 8 + round; }
    for (u32 b = 0; b < buckets; b++) {
      u16 *pushes = entries[side] + (size_t)SLOTS * b; u32 count = ends[side][b] - pushes;
      if (count >= SLOTS) return fprintf(stderr, "a bucket is full\n"), 1;
      ends[side][b] = pushes;
      dedup(b * BUCKET, pushes, count); SPENT(1);
      update(b * BUCKET); SPENT(3);
      push(b * BUCKET, round); SPENT(0);
    }
    for (u32 node = round % EVERY; node < n; node += EVERY * PAIRS) {
      u32 left = (n - node + EVERY - 1) / EVERY;
      compare(node, left < PAIRS ? left : PAIRS, round);
    }
    SPENT(2); endRound();
  }
  double trial = ms() - start, scale = trial / (mark - began);
  checkTrees();
  printf("%u nodes, %u rounds, %.1f copies a node, %.1f %% repaired by trees; ms: set-up %.0f, sampling %.0f, dedup %.0f, diffing %.0f, updating %.0f; trial %.0f ms\n",
    n, round, (double)total.pushes / n, 100.0 * total.repaired / total.writes, setUp, ticks[0] * scale, ticks[1] * scale, ticks[2] * scale, ticks[3] * scale, trial);
  roofline();
}

#ifdef ROOFLINE
// Lines of filters and trees. Filters and writes are visited in the order of the nodes, so a line counts once per round.
// Comparisons go to random peers. Their lines are counted in the same way, which is generous: it assumes a cache that holds a round.
static u8 *marks[3]; static u64 lines[3];
static size_t lineOf(const char *at) {
  if (at >= replicas && at < replicas + 144ul * padded) return (at - replicas) / 64;
  if (at >= (char *)filters && at < (char *)(filters + 2ul * padded)) return 3ul * padded + (at - (char *)filters) / 64;
  return 4ul * padded + (at - (char *)roots) / 64;
}
static void touch(int phase, const void *at) {
  if (!marks[phase]) marks[phase] = calloc(5, padded);
  u8 *mark = marks[phase] + lineOf(at); lines[phase] += !*mark; *mark = 1;
}
static void endRound(void) { for (int phase = 0; phase < 3; phase++) if (marks[phase]) memset(marks[phase], 0, 5ul * padded); }
// The least time in ns of one pass through a loop, over five runs.
#define COST(count, ...) ({ double best = 1e9; for (int run = 0; run < 5; run++) { double t = ms(); \
  for (u64 i = 0; i < (count); i++) { __VA_ARGS__; } t = (ms() - t) * 1e6 / (count); if (t < best) best = t; } best; })
static void roofline(void) {
  u64 all = 144ul * padded / 64, sum = 0, *words = (u64 *)replicas;
#define LINE_AT(i) (words + 8 * ((u64)(u32)((i) * 0x9e3779b1) * all >> 32))
  double changed = COST(all, __builtin_prefetch(words + 8 * i + 512); words[8 * i]++);
  double fetched = COST(all, __builtin_prefetch(LINE_AT(i + AHEAD)); sum += *LINE_AT(i));
  static u16 pushes[BUCKET];
  double key = COST(200, hashPushes(i & 1, pushes, BUCKET); asm volatile("" ::: "memory")) / BUCKET;
  double write = COST(250000, Words keys = *(Words *)(list + i % 256 * 8);
    *(Words *)(listed + i % 256 * 8) = itemHash(keys, keys + 1) - itemHash(keys, (Words){0}); asm volatile("" ::: "memory")) / 8;
  double memory = ((lines[0] + lines[1]) * changed + lines[2] * fetched) / 1e6;
  double hashing = (total.pushes * key + total.writes * write) / 1e6;
  printf("millions: %.1f pushes, %.1f writes, %.1f comparisons, of which %.1f differ, in %.1f groups and %.1f leaves\n", total.pushes / 1e6,
    total.writes / 1e6, total.pairs / 1e6, total.differing / 1e6, total.groups / 1e6, total.versions / 1e6);
  printf("millions of lines: %.1f filters and %.1f writes at %.2f ns (changed in order), %.1f comparisons at %.2f ns (read at random): memory %.0f ms\n",
    lines[0] / 1e6, lines[1] / 1e6, changed, lines[2] / 1e6, fetched, memory);
  printf("hashes: %.2f ns a push, %.2f a write: hashing %.0f ms%s\n", key, write, hashing, sum == 1 ? " " : "");
}
#endif
