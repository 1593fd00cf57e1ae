/*
 * A small failure detector: once in a period a node pings a random other one. Who does not answer in time is down, and an
 * answer from a node that was thought down is news, too. News has a version; each node passes a newer one on, once.
 */
#include "hearsay.h"

enum { PING = 0, ANSWER = 1, NEWS = 2 };
enum { NODES_MAX = 4096, NEXT = 0, TIMEOUT = 1 };
static uint32_t self, nodes, asked, answered, fanout;
static double period, patience;
/* Of the latest news of each node; odd where it is down. */
static uint16_t versions[NODES_MAX];

static uint32_t other(void) {
  uint32_t peer = random_word() % (nodes - 1);
  return peer + (peer >= self);
}

static void send_to(uint32_t peer, uint8_t kind, uint32_t subject, uint32_t version) {
  uint8_t bytes[5] = {kind, subject, subject >> 8, version, version >> 8};
  send(peer, bytes, sizeof bytes, DATAGRAM);
}

static void learn(uint32_t subject, uint32_t version) {
  if (subject == self || version <= versions[subject]) return;
  if ((version ^ versions[subject]) & 1) report(version & 1 ? DOWN : UP, subject);
  versions[subject] = version;
  for (uint32_t i = 0; i < fanout; i++) send_to(other(), NEWS, subject, version);
}

void start(uint32_t id, uint32_t count) {
  self = id;
  nodes = count;
  if (nodes > NODES_MAX) __builtin_trap();
  period = setting("periodMs", 1000) * 1000;
  patience = setting("timeoutMs", 500) * 1000;
  fanout = setting("fanout", 4);
  set_timer(NEXT, period);
}

void timer(uint32_t id) {
  if (id == TIMEOUT) {
    if (!answered) learn(asked, versions[asked] | 1);
    return;
  }
  asked = other();
  answered = 0;
  send_to(asked, PING, 0, 0);
  set_timer(TIMEOUT, patience);
  set_timer(NEXT, period);
}

void message(uint32_t from, const uint8_t *at, uint32_t length, uint32_t how) {
  if (at[0] == PING) send_to(from, ANSWER, 0, 0);
  if (at[0] == ANSWER && from == asked) answered = 1;
  if (at[0] == ANSWER && versions[from] & 1) learn(from, versions[from] + 1);
  if (at[0] == NEWS) learn(at[1] | at[2] << 8, at[3] | at[4] << 8);
}
