/* Changes to the small files of run/ and files/.
 *
 * The engine first checks a change and logs it. engine_replay() then applies the record, as it does after a restart, so a
 * change that cannot be logged leaves no trace. The host appends each record and calls engine_replay() for it before it
 * sends the next event. Writes differ: the host stores the contents, and one line covers many writes. */
#ifndef CORE_CHANGE_H
#define CORE_CHANGE_H

#include <stdbool.h>
#include <stdint.h>

#include "core/base/err.h"
#include "core/state/settings.h"

struct effects;
struct engine;
struct event;
struct node;
struct record;

enum node_type { NODE_FILE, NODE_FOLDER, NODE_LINK };

#define NODE_NAME_MAX 255

/* Bytes of a path in the log, with its NUL. A longer path loses its beginning. */
#define PATH_ROOM 1024

/* A name in a folder. */
struct location {
	uint64_t folder;
	const char *path; /* from run/ or files/ on, for readers of the log; not owned */
	char name[NODE_NAME_MAX + 1];
};

/* A change, as an event requests it and a record logs it. The kind of record is the kind of change:
 *
 *   RECORD_CREATE  creates the file `node` at `at`: type, mode, gid, size
 *   RECORD_LINK    gives `node` another name, `at`
 *   RECORD_REMOVE  removes the name `at`: rmdir(2) if `type` is NODE_FOLDER, else unlink(2)
 *   RECORD_RENAME  renames `at` to `to`, or swaps them (`exchange`)
 *   RECORD_CHANGE  sets the owner, gid, mode and times of `node`. Size and version show whether a write that is not
 *                  logged yet came before it
 *   RECORD_FORGET  ends `node`, which has no name and is no longer open
 *   RECORD_WRITE   the contents of `node` have changed: size, version and times
 *   RECORD_CLEAR   empties run/ after a reboot
 */
struct change {
	uint64_t node;
	enum node_type type;
	uint32_t mode; /* without the type */
	uint32_t owner, gid;
	uint32_t open;     /* 1: it loses its last name but is open: see RECORD_FORGET */
	uint32_t exchange; /* 1: `at` and `to` are swapped */
	bool keep;         /* of an event: fail if `to` exists */
	uint64_t size, version;
	int64_t atime_ns, mtime_ns, ctime_ns; /* since 1970 */
	int32_t for_pid;                      /* of RECORD_CREATE: see node::patron */
	uint64_t for_start_ns;
	struct location at, to;
	char sum[33]; /* of RECORD_WRITE: the host's checksum of the contents */
};

/* The room left under a limit: files for LIMIT_FILES, KiB for LIMIT_SPACE. */
struct room {
	uint32_t total; /* the limit for all users together */
	uint32_t free;  /* what is left of `total` */
	uint32_t share; /* what is left of this user's own limit; may exceed `free` */
};

struct room change_room(const struct engine *engine, uint32_t uid, enum limit limit);

/* Checks an EVENT_CHANGE. Answers with an error, or logs a record for engine_replay() to apply. */
void change_ask(struct engine *engine, const struct event *event, struct effects *fx);

/* Checks whether the file `node` may have `size` bytes. Returns OK, or ERR_LOST, ERR_TOO_BIG, ERR_FULL or ERR_QUOTA. */
enum err change_may_write(const struct engine *engine, uint64_t node, uint64_t size);

/* Returns the path of a file as records have it, by one of its names, or NULL if it has none. `fx` owns the text. */
const char *change_path(struct effects *fx, const struct node *node);

/* Applies a record. Returns OK, ERR_NO_MEMORY, or ERR_CORRUPT if it does not fit the state, which then stays unchanged. */
int change_replay(struct engine *engine, const struct record *record);

#endif
