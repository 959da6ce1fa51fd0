/* What puts a job in trouble and ends that: marked grants, early outcomes and acknowledgements, and their judge. */
#ifndef TESTS_SIM_TROUBLE_H
#define TESTS_SIM_TROUBLE_H

#include "world.h"

struct log_entry;

/* trouble.c */

/* Returns true if this seed's processes use all that. They then also do what records.h says. */
bool trouble_is_used(void);

/* Returns true if a process marks its opens of locks, as `lokt guard` does. */
bool process_marks(int32_t pid);

/* Lets a thread of such a seed report an early outcome, or open a file for that or for `ack`. Returns false if it is to do
 * something else. */
bool trouble_act(struct process *process, struct thread *thread);

/* Continues after a thread's call has ended: it writes to such a file, and closes it. */
void trouble_continue(struct process *process, struct thread *thread);

/* judge_trouble.c */

/* Returns true if a thread is writing `ack`. */
bool ack_is_written(const struct thread *thread);

/* Notes what the records allow such a thread to be told at this moment. */
void ack_update(const struct process *process, struct thread *thread);

/* Judges a line before it is folded. */
void trouble_line(struct json line, uint64_t seq);

/* Judges the answer to an early outcome or an acknowledgement. Returns false for any other call. */
bool trouble_answered(const struct process *process, const struct thread *thread, int err);

/* A line has put a watched job in trouble; the server rests, and must have synced those that are a second old. */
void alarm_logged(uint64_t seq);
void alarms_rest(void);

#endif
