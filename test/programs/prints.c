/* A node that uses the C library: it prints, reads the clock and the environment, and draws bytes. Node 2 exits. */
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>
#include "../../assembly/programs/c/hearsay.h"

static uint32_t self;

void start(uint32_t id, uint32_t count) {
  self = id;
  set_timer(0, 2e6);
}

void timer(uint32_t id) {
  if (self == 2) exit(3);
  if (self != 0) return;
  char name[16];
  snprintf(name, sizeof name, "Zürich-%u", self);
  printf("%s: one\ntwo, ", name);
  printf("at %d s, %s\n", (int)time(NULL), getenv("PATH") ? "a path" : "no path");
  uint32_t word;
  getentropy(&word, sizeof word);
  fputs("drew ", stderr);
  fprintf(stderr, "%08x", word);
}

void message(uint32_t from, const uint8_t *at, uint32_t length, uint32_t how) {}
