/* Tells a signal to guard's process group from one to guard alone. The command is in that group, so it has had the first
 * kind already, and needs the second passed on. siginfo_t does not say which it is. So another process of the group keeps
 * all signals blocked, and reports whether it got the signal too. */
#ifndef TOOLS_WITNESS_H
#define TOOLS_WITNESS_H

#include <stdbool.h>
#include <sys/types.h>

struct witness {
	pid_t pid; /* -1: it did not start, and sees nothing */
	int socket;
};

/* Starts it. The caller must block the signals first. The witness keeps none of the caller's descriptors. */
void witness_start(struct witness *witness);

/* Returns true if it has got `sig` from `sender` since the last call for that signal. Waits 20 ms for it, since a service manager signals
 * one process after the other. */
bool witness_saw(const struct witness *witness, int sig, pid_t sender);

/* Kills it. witness_wait() then waits for its end. */
void witness_stop(const struct witness *witness);
void witness_wait(const struct witness *witness);

#endif
