/* Lets a fuzzer check in the engine's state that no two holds on a file conflict. */
#ifndef FUZZ_HOLDERS_H
#define FUZZ_HOLDERS_H

#include <stdint.h>

struct engine;

/* Fails the run if two holds on this file (as locker::file) conflict. */
void holders_check(const struct engine *engine, uint64_t file);

#endif
