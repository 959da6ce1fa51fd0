/* The numbers that the kernel knows files by. The fixed ones are constants. A lock's file gets a number for as
 * long as it is in use, see idle_names.h. A text that is made when it is opened gets a new number with each look-up,
 * and so does audit.jsonl: see sizes.h and audit_reader.h. A number is never used again. */
#ifndef FS_INODE_H
#define FS_INODE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/base/list.h"
#include "core/base/tree.h"

struct carry;
struct carry_name;
struct engine;
struct handle;

enum {
	INODE_ROOT = 1, /* FUSE's own number for it */
	INODE_LOCKS,
	INODE_LEASES,
	INODE_FREEZES,
	INODE_STATUS,
	INODE_STATUS_JSON,
	INODE_AUDIT,
	INODE_AUDIT_JSONL,
	INODE_RENEW,
	INODE_METRICS,
	INODE_WHY,
	INODE_JOBS,
	INODE_JOBS_JSON,
	INODE_README,
	INODE_IGNORE,
	INODE_STATUS_TXT,
	INODE_JOBS_TXT,
	INODE_RECENT_TXT,
	INODE_FIRST = 1000, /* of the others */
};

/* stat(2) shows the number of a file in run/ or files/ plus this. The sum is above the inodes of locks, and fits into 32
 * bits for a long time. */
#define INODE_SHOWN (1ULL << 31)

/* Returns the number of the file in run/ or files/ that stat(2) shows as `shown`, or 0 for any other file. */
static inline uint64_t inode_shown_node(uint64_t shown)
{
	return shown > INODE_SHOWN && shown < 1ULL << 52 ? shown - INODE_SHOWN : 0;
}

#define STATUS_SUFFIX ".json" /* of the files that status/ lists */
#define TABLE_SUFFIX ".txt"   /* of the tables in it, which may also go without */
#define TABLE_MARK '/'        /* begins the inode::text of such a table */
#define STATUS_MOUNT "@mount" /* the one of them that is about no name */

struct inode {
	struct tree_node by_number, by_text;
	uint64_t number;
	struct carry_name *kept; /* the same for the next server, with its lookups */
	uint32_t dir;            /* the fixed number of its folder */
	const char *text;        /* its file name: a spec; a name or "@all"; in status/ no suffix */
	unsigned opens; /* open files with a text of their own; those of a lock are not counted */
	bool used;      /* it was found since the last round of idle_names.h */
	const struct handle *sized; /* the open file whose text has the size `size`, or NULL */
	uint64_t size;
	uint64_t base; /* of audit.jsonl, while it is open: the offset in the log of its byte 0 */
	/* When it was looked up last, in ms since 1970. A status has this time: rsync skips a file whose size and time it
	 * knows, and tar complains of a time that changes while it reads. */
	int64_t found_ms;
	struct list holds; /* of struct hold: those that were granted by this file of a lock */
	struct {
		const struct engine *engine;
		uint64_t losses, ns;
	} checked; /* when none of them was lost, see files/locks/deadlock.c */
};

struct inodes {
	struct tree by_number;
	struct tree by_text; /* the files of locks alone */
	uint64_t count;
	struct carry *carry;
};

/* Makes a table of what was carried over. False: there is no memory. */
bool inodes_init(struct inodes *inodes, struct carry *carry);
void inodes_finish(struct inodes *inodes);

/* The inode of this file with one more lookup: of a lock the one that exists, else a new one. Returns NULL if there is
 * no memory or there are too many. */
struct inode *inode_look_up(struct inodes *inodes, uint32_t dir, const char *text, size_t len);

/* The inode of this number, or NULL. It sets inode::used. */
struct inode *inode_find(const struct inodes *inodes, uint64_t number);

/* Returns the first inode whose number is not below this one, or NULL. */
struct inode *inode_from(const struct inodes *inodes, uint64_t number);

/* The kernel forgot so many lookups. */
void inode_forget(struct inodes *inodes, uint64_t number, uint64_t lookups);

/* What stat(2) calls its number: the same for every inode of a file. */
uint64_t inode_shown(const struct inode *inode);

/* The file that always has this name in the root, or 0; what it is called. */
uint64_t inode_fixed(const char *name);
const char *inode_fixed_name(uint64_t number);

/* Returns true for an inode of audit.jsonl. `inode` may be NULL. */
bool inode_is_log(const struct inode *inode);

/* Returns the fixed number of an inode in the root, or 0 for any other. `inode` may be NULL. */
uint64_t inode_in_root(const struct inode *inode);

/* Returns true for a folder that has a file only while the engine has such a thing, which rm(1) then ends. */
static inline bool inode_lists_state(uint64_t number)
{
	return number == INODE_LEASES || number == INODE_FREEZES || number == INODE_JOBS;
}

/* Returns true for status.txt, jobs.txt and recent.txt. stat(2) does not compute their sizes, because making their texts would double
 * the cost of `ls -l`. */
static inline bool inode_is_unmeasured(uint64_t number)
{
	return number == INODE_STATUS_TXT || number == INODE_JOBS_TXT || number == INODE_RECENT_TXT;
}

/* Whether the file of this fixed number is a text that is made when it is opened. */
static inline bool inode_is_text(uint64_t number)
{
	return inode_is_unmeasured(number) || number == INODE_STATUS_JSON ||
		number == INODE_METRICS || number == INODE_WHY || number == INODE_JOBS_JSON ||
		number == INODE_README || number == INODE_IGNORE;
}

#endif
