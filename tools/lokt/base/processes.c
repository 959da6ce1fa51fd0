/* See processes.h. */
#include "processes.h"

#include <stdlib.h>

struct process_walk process_walk_begin(void)
{
	return (struct process_walk){.folder = opendir("/proc")};
}

bool process_walk_next(struct process_walk *walk)
{
	const struct dirent *entry;

	while (walk->folder && (entry = readdir(walk->folder)))
		if ((walk->pid = (pid_t)strtol(entry->d_name, NULL, 10)) > 0)
			return true;
	return false;
}

void process_walk_end(struct process_walk *walk)
{
	if (walk->folder)
		closedir(walk->folder);
}
