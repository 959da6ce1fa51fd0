/* Decides which state directory served a mount point last, which one serves it next, and whether the user must be told of a
 * difference. It does no I/O, and never refuses a mount. comeback_facts.h collects its input. */
#ifndef FS_COMEBACK_H
#define FS_COMEBACK_H

#include <stdbool.h>
#include <stdint.h>

/* How the state directory of the new mount is chosen. */
enum state_choice {
	STATE_BY_USER,   /* state= on a command line or in /etc/fstab */
	STATE_BY_UNIT,   /* the options of the systemd unit, which may have changed unnoticed */
	STATE_BY_SEARCH, /* lokt mount without state=, which wants the last one */
};

/* A state directory that has served the mount point, or seems to. */
struct former_state {
	const char *path;    /* NULL if there is none; equal paths mean the same directory */
	const char *cluster; /* the cluster's name, or NULL for a single host */
	uint64_t host;       /* the host's id in that cluster */
	uint64_t joined; /* the number of the cluster's batches before this directory's last join */
	bool empty;      /* it is missing, or has no log */
	bool foreign;    /* it is another user's, or has served another mount point since */
};

struct comeback {
	enum state_choice choice;
	const char *state;   /* the value of state=; for a search, the default directory */
	const char *cluster; /* the value of cluster=, or NULL */
	/* The directory that the mount point's notes name. An earlier release may have left them outdated. */
	struct former_state noted;
	/* The directory with the newest lock file for this mount point, which may be a mere copy. If a search finds none, this
	 * is the new directory that it would make. */
	struct former_state latest;
};

struct comeback_verdict {
	const char *state; /* the directory to serve */
	/* The service that the mount leaves without having been asked to, or NULL. It points into the input. */
	const struct former_state *left;
};

/* Returns the verdict for a mount that is about to start. */
struct comeback_verdict comeback_judge(const struct comeback *facts);

#endif
