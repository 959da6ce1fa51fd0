/* Declares random actions and checks for three features that decide whether a job is in trouble. A grant can be marked as
 * made to `lokt guard`. A job can report its exit code before the release, which is an "early outcome". A user can
 * acknowledge a job's trouble. */
#ifndef TESTS_SIM_TROUBLE_H
#define TESTS_SIM_TROUBLE_H

#include "world.h"

struct log_entry;

/* trouble.c */

/* Returns true if this seed's processes mark requests as coming from `lokt guard`, report exit codes before the release,
 * and acknowledge the trouble of jobs. records_are_used() is then true as well. */
bool trouble_is_used(void);

/* Returns true if the process `pid` acts like `lokt guard`, and marks each open of a lock as coming from that command. */
bool process_marks(int32_t pid);

/* If trouble_is_used(), sometimes has `thread` begin to report an exit code before the release, or to acknowledge a job's
 * trouble. The thread writes to its lock file, or opens the file `renew` or a file in jobs/. Returns false if it started no
 * system call. */
bool trouble_act(struct process *process, struct thread *thread);

/* Continues what trouble_act() began, after a system call of `thread` has returned. The thread writes an exit code to the
 * open file `renew`, or "ack" to the open file in jobs/. After that write, the thread closes the file. */
void trouble_continue(struct process *process, struct thread *thread);

/* judge_trouble.c */

/* Returns true if `thread` is acknowledging a job's trouble, by writing "ack" to a file in jobs/. */
bool ack_is_written(const struct thread *thread);

/* Called while `thread` writes "ack" to a file in jobs/. If the jobs that it acknowledges have no unacknowledged failure
 * left, notes that the write is allowed to succeed. */
void ack_update(const struct process *process, struct thread *thread);

/* Checks an audit line that grants a lock, reports an exit code before the release, or acknowledges a job's trouble. A
 * grant must be marked exactly if `lokt guard` asked for it. Call this before fold_line() applies the line. */
void trouble_line(struct json line, uint64_t seq);

/* Checks the result `err` of a write that reports an exit code before the release, or that acknowledges a job's trouble.
 * Returns false if `thread` made any other call. */
bool trouble_answered(const struct process *process, const struct thread *thread, int err);

/* Notes that audit line number `seq` reports the failure of a watched job, and records the current time for
 * alarms_rest(). */
void alarm_logged(uint64_t seq);

/* Checks that each audit line that reports the failure of a watched job is synced to disk within a second. Called when the
 * server is idle. */
void alarms_rest(void);

#endif
