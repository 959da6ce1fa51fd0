/* See probe.h. */
#include "probe.h"

#include <sys/prctl.h>

#include "client/mount/timed_call.h"

struct probe {
	char *(*act)(const void *data);
	const void *data;
};

static char *probe_act(const void *context)
{
	const struct probe *probe = context;

	prctl(PR_SET_DUMPABLE, 0);
	return probe->act(probe->data);
}

char *probe_run(char *(*act)(const void *data), const void *data)
{
	return timed_call(probe_act, &(struct probe){act, data});
}
