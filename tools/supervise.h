/* A command that runs under a lock: started with it, stopped with it, ended with it. */
#ifndef TOOLS_SUPERVISE_H
#define TOOLS_SUPERVISE_H

#include <stdbool.h>

#include "child.h"
#include "hold.h"
#include "watchdog.h"

struct mount;

enum on_lost { LOST_KILL, LOST_TERM, LOST_WARN };

struct job {
	const struct mount *mount;
	const char *names; /* what is held, for messages */
	struct hold hold;  /* the caller takes and drops it */
	enum on_lost on_lost;
	/* The members from here on are set by supervise_run(). */
	struct child child;
	int signals, timer;
	bool cluster; /* then the watchdog makes all calls to the mount while the command runs */
	struct watchdog watchdog;
	bool warned, lost; /* said that the mount fails us; the hold is gone */
};

/* Runs argv[0] under the hold until it ends, renewing that, forwarding signals, and ending the
 * command when the hold is lost. Returns the exit code. */
int supervise_run(struct job *job, char **argv);

#endif
