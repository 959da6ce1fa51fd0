/* Random actions and checks for what starts and ends a job's trouble: grants marked as those of `lokt guard`, outcomes
 * reported before the release ("early"), and acknowledgements. */
#ifndef TESTS_SIM_TROUBLE_H
#define TESTS_SIM_TROUBLE_H

#include "world.h"

struct log_entry;

/* trouble.c */

/* Returns true if this seed uses `guard` marks, early outcomes and acknowledgements. records_are_used() is then true as
 * well. */
bool trouble_is_used(void);

/* Returns true if the process `pid` marks its opens of locks as those of `lokt guard`. */
bool process_marks(int32_t pid);

/* If trouble_is_used(), sometimes has `thread` report an early outcome on a hold, open `renew` to report one there, or
 * open a file in jobs/ to write `ack`. Returns false if it started no call. */
bool trouble_act(struct process *process, struct thread *thread);

/* Takes the next step after a call of `thread` has ended. If its process has `renew` or a file in jobs/ open, writes an
 * early outcome or `ack` to that file, or closes it after the write. */
void trouble_continue(struct process *process, struct thread *thread);

/* judge_trouble.c */

/* Returns true if a thread is writing `ack`. */
bool ack_is_written(const struct thread *thread);

/* For a thread that is writing `ack`, notes whether the write may succeed now: no job that it covers has an
 * unacknowledged failure. */
void ack_update(const struct process *process, struct thread *thread);

/* Checks the `guard` mark, early outcome or acknowledgement in an audit line. Call it before fold_line() applies the
 * line. */
void trouble_line(struct json line, uint64_t seq);

/* Judges the answer to an early outcome or an acknowledgement. Returns false for any other call. */
bool trouble_answered(const struct process *process, const struct thread *thread, int err);

/* Notes the time at which the audit line `seq` has put a watched job in trouble. */
void alarm_logged(uint64_t seq);

/* Checks that each line which put a watched job in trouble a second ago or earlier is synced. Called when the server is
 * idle. */
void alarms_rest(void);

#endif
