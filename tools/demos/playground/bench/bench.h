/* Declares the benchmark's entry points: its HTTP routes and its command. */
#ifndef PLAYGROUND_BENCH_BENCH_H
#define PLAYGROUND_BENCH_BENCH_H

#include "playground/web/http.h"

/* The HTTP routes below /_playground/benchmark/. The module also publishes the benchmark's status as Server-Sent
 * Events. */
extern const struct http_module bench_module;

/* Runs `lokt demo playground bench` with the arguments after `bench`. Returns the exit code. */
int bench_main(int argc, char **argv);

#endif
