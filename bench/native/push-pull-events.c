/*
 * Push-pull on an event clock in plain C, for the yardstick "how far is the event clock from one loop over arrays". Every
 * node calls a random peer each 200 ms, messages take 10 to 100 ms, ticks are 1 ms; who knows the rumor answers every
 * call. One thread, a list of messages for each tick to come, one byte a node.
 * Prints one line per trial: ticks, ms of processor time, phases and clearing included.
 */
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

typedef uint32_t u32;
enum { PERIOD = 200, WHEEL = 128, DELAY_MIN = 10, DELAYS = 91, AHEAD = 16 };
/* The top bit of `to` marks an answer, that of `from` a sender who knows the rumor. */
#define MARK 0x80000000u

typedef struct { u32 to, from; } message;
typedef struct { message *at; u32 used, room; } list;
static list wheel[WHEEL];
static uint64_t state;

static inline u32 below(u32 bound) {
  state ^= state << 13;
  state ^= state >> 7;
  state ^= state << 17;
  return (u32)(((state >> 32) * bound) >> 32);
}

static inline void post(u32 tick, u32 to, u32 from) {
  list *due = &wheel[(tick + DELAY_MIN + below(DELAYS)) % WHEEL];
  if (due->used == due->room) {
    due->room = due->room ? due->room * 2 : 1024;
    due->at = realloc(due->at, due->room * sizeof(message));
  }
  due->at[due->used++] = (message){ to, from };
}

/* Nodes by phase: order[start[p]] .. order[start[p + 1]] act at tick p of each period. */
static void random_phases(u32 nodes, u32 *order, u32 *start, uint8_t *phase) {
  u32 next[PERIOD];
  memset(start, 0, (PERIOD + 1) * sizeof *start);
  for (u32 i = 0; i < nodes; i++) start[(phase[i] = below(PERIOD)) + 1]++;
  for (u32 p = 0; p < PERIOD; p++) start[p + 1] += start[p];
  memcpy(next, start, sizeof next);
  for (u32 i = 0; i < nodes; i++) order[next[phase[i]]++] = i;
}

static u32 receive(u32 tick, uint8_t *knows) {
  list *due = &wheel[tick % WHEEL];
  u32 count = due->used, informed = 0;
  due->used = 0;
  for (u32 i = 0; i < count; i++) {
    if (i + AHEAD < count) __builtin_prefetch(&knows[due->at[i + AHEAD].to & ~MARK], 1);
    message m = due->at[i];
    u32 to = m.to & ~MARK;
    if (knows[to] && !(m.to & MARK)) post(tick, (m.from & ~MARK) | MARK, to | MARK);
    if (!(m.from & MARK) || knows[to]) continue;
    knows[to] = 1;
    informed++;
  }
  return informed;
}

int main(int argc, char **argv) {
  u32 nodes = argc > 1 ? (u32)strtod(argv[1], 0) : 1000000, start[PERIOD + 1];
  int trials = argc > 2 ? atoi(argv[2]) : 3;
  uint8_t *knows = malloc(nodes), *phase = malloc(nodes);
  u32 *order = malloc(nodes * sizeof *order);
  for (int trial = 1; trial <= trials; trial++) {
    struct timespec from, to;
    clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &from);
    state = 88172645463325252ull * trial;
    memset(knows, 0, nodes);
    for (u32 i = 0; i < WHEEL; i++) wheel[i].used = 0;
    random_phases(nodes, order, start, phase);
    knows[0] = 1;
    u32 informed = 1, tick = 0;
    for (; informed < nodes; tick++) {
      informed += receive(tick, knows);
      for (u32 i = start[tick % PERIOD]; i < start[tick % PERIOD + 1]; i++) {
        u32 node = order[i], peer = below(nodes - 1);
        post(tick, peer + (peer >= node), node | (knows[node] ? MARK : 0));
      }
    }
    clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &to);
    printf("%u %.1f\n", tick, (to.tv_sec - from.tv_sec) * 1e3 + (to.tv_nsec - from.tv_nsec) / 1e6);
  }
  return 0;
}
