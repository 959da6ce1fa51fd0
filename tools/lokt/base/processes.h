/* Walks over the processes that /proc shows. */
#ifndef TOOLS_PROCESSES_H
#define TOOLS_PROCESSES_H

#include <dirent.h>
#include <stdbool.h>
#include <sys/types.h>

struct process_walk {
	DIR *folder; /* NULL if /proc cannot be opened */
	pid_t pid;
};

/* Runs its body with `walk.pid` set to each process, which may have ended by then. The body may break or return. */
#define processes_each(walk)                                                                       \
	for (struct process_walk walk                                                              \
		__attribute__((cleanup(process_walk_end))) = process_walk_begin();                 \
		process_walk_next(&walk);)

/* The three parts of that loop. process_walk_next() returns false after the last process. */
struct process_walk process_walk_begin(void);
bool process_walk_next(struct process_walk *walk);
void process_walk_end(struct process_walk *walk);

#endif
