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

/* Flags that say which of a file's attributes a request sets. The cluster's log stores these values, so they must never
 * change. */
enum { GIVEN_MODE = 1, GIVEN_UID = 2, GIVEN_GID = 4, GIVEN_ATIME = 8, GIVEN_MTIME = 16 };

/* Completes `change` with the file's current value of each attribute whose GIVEN_ flag is not in `given`. If the file's
 * owner or Unix group is given but its mode is not, clears the setuid and setgid bits. */
void write_keep(const struct node *node, unsigned given, struct change *change);

/* Returns true if a write by the user `uid` must clear the file's setuid or setgid bit. Then fills in `change`, which
 * the caller must apply before the write. */
bool write_clears_setid(const struct node *node, uint32_t uid, struct change *change);

/* The result of write_span(): the offset at which a write of `len` bytes begins, and the file's size after the write.
 * For a truncation, pass a `len` of 0 and the new size as `offset`. */
struct span {
	uint64_t from, size;
};
struct span write_span(
	const struct node *node, bool appends, bool truncates, uint64_t offset, uint64_t len);

/* Applies and answers an EVENT_WRITE: updates the file's size and times. The log line follows within a second. */
void write_note(struct engine *engine, const struct event *event, struct effects *fx);

/* Adds a log record to `fx` for each file whose writes are due to be logged at `now_ns`, until `fx` is full. A `now_ns`
 * of NEVER logs all pending writes. */
void writes_log(struct engine *engine, uint64_t now_ns, struct effects *fx);

/* Marks the writes in `record` as unlogged again, because that line could not be written. They are logged a second
 * later. */
void write_undo(struct engine *engine, const struct record *record);

/* writes_write() saves which files have writes that are not logged yet, as one PART_WRITE for each file.
 * write_restore() restores one such part, and returns OK or ERR_CORRUPT. */
void writes_write(const struct engine *engine, struct text *text);
int write_restore(struct engine *engine, const struct record *part);

#endif
