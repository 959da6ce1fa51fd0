/* Reads clues about a lock file's holder from the file itself, such as a pid in its contents. */
#ifndef TOOLS_CLUES_H
#define TOOLS_CLUES_H

#include <limits.h>
#include <stdbool.h>
#include <stdint.h>

#include <cjson/cJSON.h>

struct target;

enum life {
	LIFE_UNKNOWN, /* the pid may be of another pid namespace or host */
	LIFE_ALIVE,
	LIFE_REUSED, /* the process with that pid is younger than the file */
	LIFE_DEAD,
};

struct clues {
	int error;                /* the errno if it cannot be read */
	int64_t touched_ms;       /* its mtime, since 1970 */
	bool empty;               /* it has no contents or entries */
	bool crowded;             /* a folder with more in it than a PID file that is not in use */
	char inner[NAME_MAX + 1]; /* the PID file in a folder; "": none */
	int64_t pid;              /* in its contents, its target or its PID file; 0: none */
	int64_t outer;  /* the number of `pid` here, which differs if a container wrote it */
	bool guessed;   /* `pid` is only a number in other text */
	enum life life; /* of `pid` */
};

/* Reads the file, folder or symbolic link. `status` is from target_status(). */
void clues_find(struct clues *clues, const struct target *target, const cJSON *status);

#endif
