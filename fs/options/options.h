/* The command line of loktfs. */
#ifndef FS_OPTIONS_H
#define FS_OPTIONS_H

#include <stdbool.h>
#include <stdint.h>

#include "core/engine.h"
#include "core/base/spec.h"
#include "fs/carry/membership.h"
#include "fs/engine/uplink_options.h"

#define OPTIONS_USAGE 64 /* the exit code for what is no usage */

struct options {
	char *state;      /* the state directory, absolute; owned */
	bool state_given; /* by state=, and not by default */
	char *mountpoint; /* absolute; owned */
	char **flags;     /* the arguments before SOURCE and MOUNTPOINT; of main()'s */
	int n_flags;
	struct spec_defaults defaults;
	uint64_t freeze_ttl_ms, lease_ttl_ms;
	struct settings settings;     /* of the engine */
	struct uplink_options uplink; /* its texts are owned */
	bool has_admins;
	uint32_t admins;       /* the group whose members may do what the mount's owner may */
	bool admins_handed_on; /* and it is not to be looked for */
	uint64_t audit_max;    /* bytes of history kept */
	bool allow_other, foreground, debug;
	char *fuse;         /* a list of options for libfuse, or NULL; owned */
	char *idle;         /* of options that have no effect, or NULL; owned */
	char *given;        /* of all options but state= and restored, or NULL; owned */
	bool restored;      /* the state directory was copied back from a backup */
	bool no_resend;     /* as if the kernel were older than 6.9 */
	bool ranges;        /* in a cluster: locks on parts of files, and no shared mappings */
	bool needs_cluster; /* an option was given that only a cluster takes */
	bool upgrade;       /* asked for, of the mount that is there */
	bool recall;        /* asked for: see comeback.h */
	bool help, version; /* asked for: nothing else counts */
	/* Of this build, for status.json. Both are NULL unless main() sets them. The time is a JSON number. */
	const char *commit, *commit_time;
};

/* Returns false after a message if a long flag is abbreviated. Call it before options_parse(), and only for a user's arguments. Those
 * that a running daemon hands on in an upgrade cannot be corrected without an unmount. */
bool options_spelling_check(int argc, char **argv);

/* Reads the arguments. 0, or the exit code after a message: 64 for what is no usage, 1 for what
 * cannot be. */
int options_parse(struct options *options, int argc, char **argv);
void options_finish(struct options *options);

/* Overwrites etcd's password in the process's own arguments, which ps(1) shows to all users. options::flags keeps it, in copies
 * that last as long as the process. Call it after options_parse() has succeeded. */
void options_conceal(struct options *options);

/* Writes the mount point as the list of mounts has it, if it can be found: without links, dots and the like. Whatever
 * is mounted there is not asked, and may be dead. */
void options_resolve(struct options *options);

/* The arguments that say the same wherever a process stands, for one in `role`: NULL-terminated. NULL when there
 * is no memory. */
char **options_argv(const struct options *options, const char *role);

/* Prints the text of --help. */
void options_help(void);

#endif
