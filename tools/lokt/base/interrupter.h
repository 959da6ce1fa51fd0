/* Provides a timer that interrupts the caller's blocking system calls, so that they fail with EINTR. */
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

/* Starts the timer. It interrupts the caller's system calls after `ms`, which must be positive, and then every 100 ms. It
 * repeats because a signal may arrive just before the call blocks. Does nothing if the kernel cannot create a timer. */
void interrupter_start(struct interrupter *interrupter, int64_t ms);

/* Stops the timer if it runs. Also restores the signal mask and the action of SIGURG, since child processes would inherit
 * them. */
void interrupter_stop(struct interrupter *interrupter);

#endif
