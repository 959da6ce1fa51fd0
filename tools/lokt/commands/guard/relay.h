/* Finds out which processes of the job already got a signal that guard or the warden received. The warden forwards
 * the signal only to the others, so that the command gets each signal once.
 *
 * Guard is the lokt guard process. The warden is guard's child and the command's parent. The job is the command and its
 * descendants. The witness is a dummy process that gets the same signals as the command, see witness.h.
 *
 * The table shows which of guard, the warden and the witness receive a signal, depending on where it was sent. The last
 * column is the relay's conclusion about which processes of the job got the signal. REACH_NONE means none of them,
 * REACH_GROUP means those in guard's process group, and REACH_ALL means all of them.
 *
 *	sent to                                    guard  warden  witness  reach
 *	guard, or all processes named lokt         yes    maybe   no       REACH_NONE
 *	guard's process group, or by the terminal  yes    no      yes      REACH_GROUP
 *	each process of the tree or the cgroup     yes    yes     yes      REACH_ALL
 *
 * The relay runs in the warden, and never blocks. */
#ifndef TOOLS_RELAY_H
#define TOOLS_RELAY_H

#include <signal.h>
#include <stdbool.h>
#include <stddef.h>

#include "witness.h"

#define RELAY_QUEUE 256

/* Which processes of the job got a signal directly from its sender: none, guard's process group, or all. */
enum reach { REACH_NONE, REACH_GROUP, REACH_ALL };

/* A process that received a signal. These values are the bits of delivery::recipients. */
enum recipient {
	RECIPIENT_GUARD = 1,
	RECIPIENT_WARDEN = 2,
	RECIPIENT_COMMAND = 4, /* the command was killed by this signal */
};

struct delivery {
	struct signal_receipt receipt;
	unsigned recipients;
	bool late;       /* the signal arrived after the command had ended */
	bool terminates; /* as order::terminates */
	enum reach reach;
};

struct relay {
	/* Pid of the witness; 0 if there is none, and then every signal has REACH_NONE. */
	pid_t witness;
	/* Socket to the witness, or -1; call relay_next() when the socket is readable. */
	int channel;

	/* Only relay.c uses the remaining members. */
	/* Signals that await the witness's answer, the oldest first. */
	struct delivery queue[RELAY_QUEUE];
	size_t count;
	/* The last delivery of each signal number, to recognize duplicates. */
	struct delivery last[NSIG];
};

/* Starts the witness process for the command `argv`, which runs under the locks `names`. */
void relay_start(struct relay *relay, const char *names, char *const *argv);

/* Queues a signal that one process received, and asks the witness whether it got the signal too. If guard and the
 * warden both report the same signal, the two reports merge into one delivery. */
void relay_hear(struct relay *relay, const struct delivery *signal);

/* Removes the oldest queued signal and stores it, with its reach, in `signal`. Returns false if the witness has not
 * answered yet or the queue is empty. The caller must first pass the warden's pending signals to relay_hear(). */
bool relay_next(struct relay *relay, struct delivery *signal);

/* Handles a waitpid(2) status of the witness: continues a stopped witness, and forgets one that has exited. */
void relay_reaped(struct relay *relay, int status);

/* Kills and reaps the witness, and closes the socket. */
void relay_stop(struct relay *relay);

#endif
