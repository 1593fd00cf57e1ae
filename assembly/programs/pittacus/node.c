/* Pittacus, a gossip library in C, as a node of hearsay: its sockets, clock and random numbers are those of the simulation. */
#include <stdlib.h>
#include <string.h>
#include <sys/time.h>

#include "gossip.h"
#define HEARSAY_OWN_BUFFER
#include "hearsay.h"

static pittacus_gossip_t *gossip;
static uint32_t self, news;
static struct { uint32_t from, length; const uint8_t *at; } inbox;
static uint8_t inbox[65536];

HEARSAY_EXPORT("buffer") void *hearsay_buffer(uint32_t length) { return length <= sizeof inbox ? inbox : 0; }

static struct sockaddr_in address(uint32_t node) {
  struct sockaddr_in addr = {.sin_family = AF_INET, .sin_port = htons(7000), .sin_addr.s_addr = htonl(node + 1)};
  return addr;
}

/* What the library's network.c and the C library have where there is a system. */
pt_socket_fd pt_socket_datagram(const pt_sockaddr_storage *addr, socklen_t length) { return 3; }
void pt_close(pt_socket_fd fd) {}
int pt_get_sock_name(pt_socket_fd fd, pt_sockaddr_storage *addr, pt_socklen_t *length) {
  struct sockaddr_in own = address(self);
  memcpy(addr, &own, *length = sizeof own);
  return 0;
}
ssize_t pt_recv_from(pt_socket_fd fd, uint8_t *to, size_t size, pt_sockaddr_storage *addr, pt_socklen_t *length) {
  struct sockaddr_in from = address(inbox.from);
  memcpy(addr, &from, *length = sizeof from);
  if (inbox.length < size) size = inbox.length;
  memcpy(to, inbox.at, size);
  return size;
}
ssize_t pt_send_to(pt_socket_fd fd, const uint8_t *at, size_t size, const pt_sockaddr_storage *addr, pt_socklen_t length) {
  send(ntohl(((const struct sockaddr_in *)addr)->sin_addr.s_addr) - 1, at, size, DATAGRAM);
  return size;
}
int gettimeofday(struct timeval *to, void *zone) {
  to->tv_sec = 1 + now() / 1e6;
  to->tv_usec = (long long)now() % 1000000;
  return 0;
}
long random(void) { return random_word() >> 1; }

static void receive(void *context, pittacus_gossip_t *of, const uint8_t *at, size_t length) { report(INFORMED, 0); }

/* The library's own loop: a tick, then what there is to send. */
static void run(void) {
  int wait = pittacus_gossip_tick(gossip);
  /* A node that has not joined yet may not send. */
  if (news && pittacus_gossip_send_data(gossip, (const uint8_t *)"news", 4) >= 0) news = 0;
  pittacus_gossip_process_send(gossip);
  static double due;
  if (now() < due) return;
  due = now() + wait * 1000.0;
  set_timer(0, wait * 1000.0);
}

void start(uint32_t id, uint32_t nodes) {
  self = id;
  struct sockaddr_in own = address(id), first = address(0);
  pittacus_addr_t mine = {(const pt_sockaddr *)&own, sizeof own}, seed = {(const pt_sockaddr *)&first, sizeof first};
  gossip = pittacus_gossip_create(&mine, receive, 0);
  pittacus_gossip_join(gossip, id == 0 ? 0 : &seed, id != 0);
  run();
}

void message(uint32_t from, const uint8_t *at, uint32_t length, uint32_t how) {
  inbox.from = from;
  inbox.at = at;
  inbox.length = length;
  pittacus_gossip_process_receive(gossip);
  run();
}

void timer(uint32_t id) { run(); }

void inform(void) {
  report(INFORMED, 0);
  news = 1;
  run();
}
