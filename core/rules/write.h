/* Counts the writes to each file in run/ and files/, and logs them at most once a second. One line per write would fill
 * the retained log within minutes. The engine's host stores the contents. */
#ifndef CORE_WRITE_H
#define CORE_WRITE_H

#include <stdbool.h>
#include <stdint.h>

struct change;
struct effects;
struct engine;
struct event;
struct node;
struct record;
struct text;

/* The attributes that a RECORD_CHANGE sets. A cluster's log has these values. */
enum { GIVEN_MODE = 1, GIVEN_UID = 2, GIVEN_GID = 4, GIVEN_ATIME = 8, GIVEN_MTIME = 16 };

/* Fills in the attributes that are not `given`. A new owner or group clears the set-ID bits. */
void write_keep(const struct node *node, unsigned given, struct change *change);

/* Returns true if a write by this user clears set-ID bits. `change` is then the RECORD_CHANGE that comes before the write. */
bool write_tames(const struct node *node, uint32_t uid, struct change *change);

/* Returns where a write of `len` bytes begins, and the size of the file after it. A truncation has no bytes, and `offset` is
 * the new size. */
struct span {
	uint64_t from, size;
};
struct span write_span(
	const struct node *node, bool appends, bool truncates, uint64_t offset, uint64_t len);

/* Counts an EVENT_WRITE. It is logged within a second. */
void write_note(struct engine *engine, const struct event *event, struct effects *fx);

/* Logs the writes that are due at `now_ns`, as long as there is room in `fx`. NEVER: logs all of them. */
void writes_log(struct engine *engine, uint64_t now_ns, struct effects *fx);

/* Puts back the writes of a line that could not be logged. They get another line in a second. */
void write_undo(struct engine *engine, const struct record *record);

/* Save the writes that are not logged yet, see PART_WRITE, and restore one part. Restoring returns OK or ERR_CORRUPT. */
void writes_write(const struct engine *engine, struct text *text);
int write_restore(struct engine *engine, const struct record *part);

#endif
