/* Marks a user's state directory with the machine that it belongs to, since several machines may share a home.
 *
 * The file "machine" has one line: "1 KEY BOOT local|shared HOST". KEY is a hash of /etc/machine-id, or else of the host name.
 * BOOT is the kernel's boot id. Root's directories have no mark. */
#ifndef FS_MACHINE_MARK_H
#define FS_MACHINE_MARK_H

#include <stdbool.h>

#define MARK_WORD 72           /* room for a word of the mark */
#define MARK_SECOND "machine." /* begins the name of a state directory beside another machine's */

/* How a state directory relates to this machine. */
enum mark_match {
	MARK_OTHER,     /* another machine's */
	MARK_UNCERTAIN, /* shared, and only the user can tell */
	MARK_CHANGED, /* this machine's under an earlier name or id, unless it has one that is MARK_OURS */
	MARK_OURS,
	MARK_NONE, /* nothing suggests another machine */
	MARK_MATCHES,
};

/* The contents of a mark. */
struct machine_mark {
	char key[MARK_WORD], boot[MARK_WORD], host[MARK_WORD];
	bool shared; /* other machines are known to reach the directory */
};

/* Returns the mark that this machine would give the state directory `path`. */
struct machine_mark mark_own(const char *path);

/* Compares that with the mark of `path`, which it writes to `found`. Without a mark the host is "an unknown machine". It may
 * take a second if a daemon uses the directory. */
enum mark_match mark_judge(const char *path, struct machine_mark *found);

/* Marks the directory as this machine's. The caller has its lock. Warns if that fails. */
void mark_write(const char *path);

#endif
