/* Lets tests of the engine operate on the files in run/ and files/, through a fake host that has no disk. */
#ifndef TESTS_CORE_FILE_DEED_H
#define TESTS_CORE_FILE_DEED_H

#include "core/state/event.h"
#include "journal.h"

/* A host that works like host.c, but without a disk. */
struct host {
	struct engine *engine;
	struct journal journal;
	struct effects fx;
	struct now now;
	uint32_t uid;
	enum err err; /* of the last answer */
};

/* Create a new host, and free it. */
struct host *host_create(void);
void host_destroy(struct host *host);

/* Logs the decisions of the engine, then applies them. */
void host_flush(struct host *host);

/* Advances the clocks, and logs what is due. */
void host_advance(struct host *host, uint64_t ms);

/* Requests a change, or reports a write. Returns the answer. */
enum err does(struct host *host, enum record_kind kind, const struct change *change);

/* Returns the place of a name in a folder. */
struct location place(uint64_t folder, const char *name);

/* Creates a file. Returns its number, or 0 with the reason in host::err. */
uint64_t makes(struct host *host, uint64_t folder, const char *name, enum node_type type);

/* Remove a name, and rename one. Return the answer. */
enum err deletes(struct host *host, uint64_t folder, const char *name, enum node_type type);
enum err renames(struct host *host, struct location from, struct location to);

/* Checks that replaying the log gives the same files, from its beginning and from its last checkpoint. */
void check_replay(struct host *host);

#endif
