/* See caller.h. */
#include "caller.h"

#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "proc.h"

#define TRIES 500
#define PAUSE_US 100

/* Returns the number of the thread's system call, or -1. The file says "running" until the thread has gone to sleep. */
static long call_read(int32_t tid)
{
	for (int i = 0; i < TRIES; i++) {
		char text[16];

		if (!proc_read(tid, "syscall", text, sizeof(text)))
			return -1;
		if (text[0] != 'r')
			return strtol(text, NULL, 10);
		usleep(PAUSE_US);
	}
	return -1;
}

bool caller_reads_link(int32_t tid)
{
	const long call = call_read(tid);

#ifdef SYS_readlink
	if (call == SYS_readlink)
		return true;
#endif
	return call == SYS_readlinkat;
}
