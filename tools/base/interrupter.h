/* A timer that interrupts the caller's system calls, so that a wait in the kernel ends with EINTR. */
#ifndef TOOLS_INTERRUPTER_H
#define TOOLS_INTERRUPTER_H

#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <time.h>

/* A timer that makes blocking system calls fail with EINTR. All members are private. A zeroed struct is a stopped timer. */
struct interrupter {
	bool runs;
	timer_t timer;
	struct sigaction action; /* SIGURG's previous action, which interrupter_stop() restores */
	sigset_t mask;           /* the previous signal mask, which interrupter_stop() restores */
};

/* Sends the first interruption after `ms`, which is positive. They then repeat, since one may come just before the call that it
 * is meant for. Does nothing if the kernel refuses a timer. */
void interrupter_start(struct interrupter *interrupter, int64_t ms);

/* Stops the timer if it runs, and restores the signal's action and the mask, which a command may inherit. */
void interrupter_stop(struct interrupter *interrupter);

#endif
