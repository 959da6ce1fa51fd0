/* Lets tests of the engine operate on the files in run/ and files/, through a fake host that has no disk. */
#ifndef TESTS_CORE_FILE_DEED_H
#define TESTS_CORE_FILE_DEED_H

#include "core/state/event.h"
#include "journal.h"

/* A fake host that runs an engine, and keeps the audit log in memory instead of on a disk. */
struct host {
	struct engine *engine;
	struct journal journal;
	struct effects fx;
	struct now now;
	uint32_t uid;
	enum err err; /* result in the engine's last answer */
};

/* host_create() returns a fake host with a new engine. host_destroy() frees both. */
struct host *host_create(void);
void host_destroy(struct host *host);

/* Appends the engine's pending records to the audit log, and then has the engine apply them. */
void host_flush(struct host *host);

/* Advances the host's clocks by `ms`, and has the engine handle and log everything that is due by then. */
void host_advance(struct host *host, uint64_t ms);

/* Asks the engine for `change` to a file. If `kind` is RECORD_WRITE, reports a write instead. Returns the engine's
 * answer. */
enum err does(struct host *host, enum record_kind kind, const struct change *change);

/* Returns the struct location for `name` in the folder whose node number is `folder`. */
struct location place(uint64_t folder, const char *name);

/* Creates `name` in `folder`, as a file or another `type` of node. Returns its node number, or 0 with the error in
 * host::err. */
uint64_t makes(struct host *host, uint64_t folder, const char *name, enum node_type type);

/* Removes `name` from `folder`. Returns the engine's answer. */
enum err deletes(struct host *host, uint64_t folder, const char *name, enum node_type type);

/* Renames a file or folder. Returns the engine's answer. */
enum err renames(struct host *host, struct location from, struct location to);

/* Checks that a replay of the audit log gives the same files as the host's engine has. Replays once from the log's
 * beginning, and once from its last checkpoint. */
void check_replay(struct host *host);

#endif
