/* Runs the witness, a helper process that shows whether a signal to guard or the warden also reached the command. The
 * kernel does not say who else got a signal. So the witness imitates the command, and reports the signals that it gets.
 *
 * A sender may select processes by process group, parent, tree, cgroup, name, command line or program. So the witness has
 * the same process group and parent (the warden) as the command, and "lokt" is not in its name, command line or program.
 *
 * Neither guard nor the witness shows the command's arguments, so `pkill -f` usually finds the command alone. But a lock is
 * often named after its program, and then one pattern finds guard too. So the witness shows what those two names share. */
#ifndef TOOLS_WITNESS_H
#define TOOLS_WITNESS_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#define WITNESS_FLAG "--witness" /* the first argument that makes lokt run as the witness */
#define SENDER_ANY (-1)

/* One signal, as one process received it. */
struct signal_receipt {
	int sig; /* the signal's number, or 0 for no signal */
	pid_t sender;
	int64_t ms;   /* when the signal arrived, on CLOCK_BOOTTIME */
	bool delayed; /* the recipient was stopped, so the signal may be much older */
};

/* Returns true if two receipts count as the same signal: the numbers are equal, and the times are nearly the same.
 * Receipts from one sender may be further apart, and any time apart if `other` is delayed. */
bool signal_receipt_matches(const struct signal_receipt *one, const struct signal_receipt *other);

/* Starts the witness for the command `argv`, which runs under the locks `names`. Returns the witness's pid, or -1. The
 * caller must have blocked all signals.
 *
 * `*channel` becomes a socket. For each struct signal_receipt sent there, the witness replies with a bool: true if the
 * witness got that signal too. The witness waits up to 100 ms for the signal, since a sender may signal processes one
 * by one. The witness exits when the socket closes.
 *
 * At startup the witness first sets its process name to PROCESS_WITNESS, and then closes its inherited descriptors. */
pid_t witness_start(const char *names, char *const *argv, int *channel);

/* The main function of the witness process. Standard input is the socket to the warden. */
int witness_main(void);

#endif
