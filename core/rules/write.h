/* Writes to the files of run/ and files/. The host stores the contents. The engine counts the writes to each file and
 * logs them at most once a second, because thousands of lines would fill the history within minutes. */
#ifndef CORE_WRITE_H
#define CORE_WRITE_H

#include <stdint.h>

struct effects;
struct engine;
struct event;
struct record;
struct text;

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
