/*
 * A node of hearsay in C: include this file once, write start, message and timer, and build with
 *   clang --target=wasm32 -mbulk-memory -O2 -nostdlib -Wl,--no-entry,--export=__global_base,--export=__data_end \
 *     -o node.wasm node.c
 * The two exports declare where all variables lie, so that a million nodes fit; a program with a heap leaves them out.
 * Times are microseconds of simulated time. Version 1 of the interface.
 */
#ifndef HEARSAY_H
#define HEARSAY_H
typedef unsigned char uint8_t;
typedef unsigned short uint16_t;
typedef unsigned int uint32_t;

#define HEARSAY_IMPORT(name) __attribute__((import_module("hearsay_1"), import_name(name)))
#define HEARSAY_EXPORT(name) __attribute__((export_name(name)))

/* How a message travels: alone, and perhaps lost; or in order after those before it, and never lost on the way. */
enum { DATAGRAM = 0, STREAM = 1 };
/* What a node reports: that it has the rumor, or which other node it believes up or down; a violated invariant. */
enum { INFORMED = 1, UP = 2, DOWN = 3, BROKEN = 4 };
/* For a hunt, with a number of your own: a liveness property; something that must happen in some case. */
enum { LAW_PENDING = 5, LAW_HOLDS = 6, LAW_EXPECTED = 7, LAW_REACHED = 8 };

HEARSAY_IMPORT("send") void hearsay_send(uint32_t to, const void *bytes, uint32_t length, uint32_t how);
HEARSAY_IMPORT("set_timer") void set_timer(uint32_t id, double after);
HEARSAY_IMPORT("now") double now(void);
HEARSAY_IMPORT("random") uint32_t random_word(void);
HEARSAY_IMPORT("setting") double hearsay_setting(const char *name, uint32_t length, double otherwise);
HEARSAY_IMPORT("report") void report(uint32_t event, uint32_t subject);
HEARSAY_IMPORT("log") void hearsay_log(const char *text, uint32_t length);

/* Sockets have a call of this name: include their header before this one. */
#define send hearsay_send
/* The value of --set name=value, or `otherwise`; the name in quotes. Ask for all settings in start. */
#define setting(name, otherwise) hearsay_setting(name, sizeof(name) - 1, otherwise)
/* Text in quotes. */
#define log_text(text) hearsay_log(text, sizeof(text) - 1)

/*
 * Where a message is written before `message` is called: behind all that the program has. One with a heap defines
 * HEARSAY_OWN_BUFFER, and a `buffer` that returns the address of so many bytes; 0 is a fault of the node.
 */
#ifndef HEARSAY_OWN_BUFFER
extern uint8_t __heap_base;
HEARSAY_EXPORT("buffer") void *hearsay_buffer(uint32_t length) {
  uint32_t space = __builtin_wasm_memory_size(0) * 65536 - (uint32_t)&__heap_base;
  return length <= space ? &__heap_base : 0;
}
#endif

/* Yours to write. `at` is valid until the function returns. */
HEARSAY_EXPORT("start") void start(uint32_t self, uint32_t nodes);
HEARSAY_EXPORT("message") void message(uint32_t from, const uint8_t *at, uint32_t length, uint32_t how);
HEARSAY_EXPORT("timer") void timer(uint32_t id);
/* Only in a program that spreads a rumor: it begins at this node. */
HEARSAY_EXPORT("inform") void inform(void);
#endif
