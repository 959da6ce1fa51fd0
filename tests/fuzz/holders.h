/* Lets a fuzzer check in the engine's state that no two holds on a file conflict. */
#ifndef FUZZ_HOLDERS_H
#define FUZZ_HOLDERS_H

#include <stdint.h>

struct engine;

/* Fails the fuzzer's run if two holds on `file` conflict. `file` is the number that locker::file has for it. */
void holders_check(const struct engine *engine, uint64_t file);

#endif
