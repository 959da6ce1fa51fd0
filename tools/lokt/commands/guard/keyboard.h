/* Tells Ctrl-C and a hangup of guard's terminal from a SIGINT or SIGHUP that somebody has sent with kill(1). */
#ifndef TOOLS_KEYBOARD_H
#define TOOLS_KEYBOARD_H

#include <sys/signalfd.h>
#include <sys/types.h>

#define KEYBOARD_SHELLS 16

/* The leader of guard's session and guard's ancestors in it, any of which may pass a hangup on. There are none if guard has no
 * controlling terminal. */
struct keyboard {
	pid_t shells[KEYBOARD_SHELLS];
	int count;
};

/* Finds the shells that may pass a hangup on. Call it before the job starts, because they may be gone after a hangup. */
struct keyboard keyboard_find(void);

/* Returns true if the signal in `info` comes from Ctrl-C, or from the closing of the terminal. */
bool keyboard_has_sent(const struct keyboard *keyboard, const struct signalfd_siginfo *info);

#endif
