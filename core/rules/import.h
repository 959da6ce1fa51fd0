/* Imports: a privileged user gives the engine a lease, a cooldown, a freeze or a watch from another mount, or raises its tokens.
 * Each keeps its user, and ends at the same time of day as it would have there. */
#ifndef CORE_IMPORT_H
#define CORE_IMPORT_H

#include "core/state/event.h"

#define IMPORT_LINE_MAX 4096                /* bytes of event::line */
#define IMPORT_TOKEN_MAX ((1ULL << 53) - 1) /* the highest that every reader of JSON gets exactly */

struct engine;

/* Applies an EVENT_IMPORT, and answers it. Its line is an object with the members of the line that it adds to the log:
 *
 *   token-jump       next_token
 *   import           name, token, owner, uid, mode, slots, take, slot or slot_list, ttl_ms, since, expires_at
 *   cooldown-import  name, token, owner, uid, every_ms, since, attempt, after_ms, run_token, exit or signal
 *   freeze           name, owner, uid, ttl_ms, since, expires_at, detail
 *   watch            name, uid, overdue_ms. Its time runs from the import, unless it brings trouble: failures,
 *                    failed_ts, due_ts, acked_ts, acked_uid and stopped_ts, as in struct job_past
 *
 * Before version 3 of the rules it skips take, exit and signal, and before version 4 attempt, after_ms and run_token.
 * Before version 6 it skips the trouble, and a freeze's since.
 * The answer is OK also if the thing has ended by now, or is here already. */
void import_apply(struct engine *engine, const struct event *event, struct effects *fx);

/* Returns the version of the rules that the members in the line of an EVENT_IMPORT need. */
uint32_t import_rules(const struct event *event);

/* Replays a record of the first three kinds. Returns OK, or with nothing changed ERR_NO_MEMORY or ERR_CORRUPT. */
int import_replay(struct engine *engine, const struct record *record);

#endif
