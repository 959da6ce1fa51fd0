/* Marks a user's state directory with the machine that it belongs to, since several machines may share a home.
 *
 * The file "machine" has one line: "1 KEY BOOT local|shared HOST". KEY is a hash of /etc/machine-id, or else of the host name.
 * BOOT is the kernel's boot id. Root's directories have no mark. */
#ifndef FS_MACHINE_MARK_H
#define FS_MACHINE_MARK_H

#include <stdbool.h>

#define MARK_WORD 72 /* the size of one field of the file "machine" */
/* The start of a state directory's name, if another machine has already served the same mount point from this home. */
#define MARK_SECOND "machine."

/* How a state directory relates to this machine. */
enum mark_match {
	MARK_OTHER,     /* the directory belongs to another machine */
	MARK_UNCERTAIN, /* the directory is shared, and only the user can tell whose it is */
	/* The directory is this machine's under an earlier name or id, unless another directory is MARK_OURS. */
	MARK_CHANGED,
	MARK_OURS,
	MARK_NONE, /* the directory has no mark, and nothing suggests another machine */
	MARK_MATCHES,
};

/* The contents of a state directory's file "machine", which says which machine uses the directory. */
struct machine_mark {
	char key[MARK_WORD], boot[MARK_WORD], host[MARK_WORD];
	bool shared; /* other machines are known to reach the directory */
};

/* Returns the mark that this machine would give the state directory `path`. */
struct machine_mark mark_own(const char *path);

/* Decides whether the state directory `path` belongs to this machine, and stores its mark in `found`. Without a mark,
 * found->host is "an unknown machine". This may take a second if a daemon uses the directory. */
enum mark_match mark_judge(const char *path, struct machine_mark *found);

/* Marks the state directory `path` as this machine's, and warns if that fails. The caller has the directory's lock. */
void mark_write(const char *path);

#endif
