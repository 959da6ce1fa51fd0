/* The judge: knows the contract of the mount and not its code. It reads the log as it is written, sees
 * every call and its answer, and fails the run at the first that the contract does not allow. */
#ifndef TESTS_SIM_JUDGE_H
#define TESTS_SIM_JUDGE_H

#include "world.h"

#define WALL_SLACK_MS 1500 /* over a reboot time is told by the wall */

/* Reads what is new in the log, and judges each line of it. */
void judge_log(void);

/* Judges a line of the log that follows from the one before. */
struct log_entry;
void line_judge(const struct log_entry *entry);

/* Report about run/ and files/ to the judge: a line of the log; that the lines after `seq` are lost; a power failure. */
void tree_line(const struct log_entry *entry);
void tree_roll_back(uint64_t seq);
void tree_power(void);

/* Report a thread's request for a file there; then the answer to its look-up of the name, or to the whole call. */
void tree_asked(struct thread *thread);
void tree_looked_up(const struct process *process, const struct thread *thread);
void tree_judge(const struct process *process, struct thread *thread, int err, const char *data,
	size_t len);

/* A checkpoint must have just the holds that there are. After a failure of the log the lines of those that ended
 * meanwhile may be missing, so it may lack a hold for which may_have_ended() is true. */
void judge_checkpoint(const struct log_entry *entry);

/* The server rests: whatever it could do by now must be done. */
void judge_rest(void);

/* The server has ended as it was told to, with this code. */
void judge_end(int code);

/* The machine lost its power: what only it had is gone. */
void judge_power(void);

/* What is left of leases and freezes counts from now on. */
void judge_boot(void);

/* A thread has asked for a lock; begins to use a descriptor; its call is answered; it is given a file. */
void judge_asked(struct process *process, struct thread *thread);
void judge_used(struct thread *thread);
void judge_answered(struct process *process, struct thread *thread, const struct request *request,
	int err, const char *data, size_t len);
void judge_opened(struct process *process, struct thread *thread, struct file *file);

/* The last descriptor of a file was closed. */
void judge_released(struct file *file);

/* The mount is gone: who was not told of his hold by now never will be. */
void judge_unmounted(void);

/* A reader of `audit` has got these bytes. */
void judge_stream(struct file *file, const char *data, size_t len);

/* Notes that a line does what a call of this process asks for. */
void call_logged(int32_t pid, enum op op, enum place place, uint64_t seq);

/* A process is told that a line outlives the machine. It must be safe on the disk by now. */
void line_acked(uint64_t seq);

/* Judge the line of a grant, and of a denial, against the requests that wait. */
void queue_granted(const struct log_entry *entry, struct hold *hold);
void queue_denied(const struct log_entry *entry);
void queue_steered(const struct log_entry *entry);

/* The server reads the INTERRUPT of a request. */
void judge_interrupted(struct request *request);

/* Notes in each request for a lock what is in its way now. */
void obstacles_note(void);

/* Notes which waiters a new request may supersede. */
void latest_asked(const struct request *request);

/* Returns true if a wish may have to wait for a job whose hold or lease was broken within the last second. */
bool dying_bars(const struct wish *wish);

/* The server rests, so this waiter must have a reason to wait. */
void waiter_rests(const struct request *request);

/* Judge the slot numbers in the line of a grant, and in the text that its holder reads. */
void slots_granted(const struct log_entry *entry, struct hold *hold);
void slot_read(
	const struct process *process, const struct hold *hold, const char *data, size_t len);

/* Returns the outcome that a written text reports, as wish::outcome. */
unsigned outcome_written(const char *text);

/* Checks that exactly those holds send FLUSH that take their opener's exit code. */
void outcome_opened(const struct file *file);

/* Notes what the answer to a process's FLUSH means for the outcome of a hold. */
void outcome_flushed(const struct process *process, const struct file *file, int err);

/* Notes that a thread begins to write an early outcome, if it does. */
void early_asked(const struct thread *thread);

/* Judge the answer to such a write, and the outcome in the line that ends a hold. */
void outcome_answered(const struct process *process, const struct thread *thread, int err);
void outcome_logged(const struct log_entry *entry, const struct hold *hold);

/* The lines of a lease name its owner and not the caller. These note a line with each call that may have caused it. */
void lease_logged(const struct hold *hold, enum op op, uint64_t seq);
void lease_reentered(const struct hold *hold, uint64_t seq);

/* Returns true if a request would renew this lease instead of taking another. */
bool may_reenter(const struct wish *wish, const struct hold *hold);

/* Judge that a request for a lease has succeeded, and the text that its descriptor reads. */
void lease_answered(const struct request *request);
void lease_read(
	const struct process *process, const struct hold *lease, const char *data, size_t len);

/* Judge cooldowns: at a grant, at the line of their end, in a checkpoint, and when the server rests. */
void cooldown_begun(const struct log_entry *entry, struct hold *hold);
void cooldown_ended(const struct log_entry *entry);
void cooldowns_checkpointed(const struct log_entry *entry);
void cooldown_rests(const struct hold *hold);

/* Returns true if a cooldown is in the way of a wish, or was since then (CLOCK_MONOTONIC; NONE: only now). */
bool cooldowns_bar(const struct wish *wish, uint64_t since_ns);

/* Returns true if one was in its way when this line was written. */
bool was_cooling(const struct wish *wish, uint64_t seq);

/* Returns the place of a name among those of a wish, or -1. */
int wish_index(const struct wish *wish, const char *name);

/* Return true if `whole` has all names of `part`, and if two wishes have the same names. */
bool wish_includes(const struct wish *whole, const struct wish *part);
bool same_names(const struct wish *a, const struct wish *b);

/* Whether two cannot have the same name at once; whether a hold is in the way of a wish; a freeze is,
 * or a lack of slots in service, which counts as one. */
bool wishes_meet(const struct wish *a, const struct wish *b);
bool hold_bars(const struct hold *hold, const struct wish *wish);
bool holds_bar(const struct wish *wish);
bool freezes_bar(const struct wish *wish);

/* Returns true if the `ignore` of a wish opens a freeze on one of its names. */
bool freezes_passed(const struct wish *wish);

/* Returns true if a wish passed a freeze at this line (NONE: now), while an earlier one was frozen. */
bool may_overtake(const struct wish *wish, const struct wish *earlier, uint64_t seq);

/* Returns the reason that a thread is writing, or NULL. */
const char *reason_written(const struct thread *thread);

/* Judge the line of a reason, the answer to its write, and the text that the holder reads. */
void reason_logged(const struct log_entry *entry);
void reason_answered(const struct process *process, const struct thread *thread, int err);
void reason_read(
	const struct process *process, const struct hold *hold, const char *data, size_t len);

/* Whether the log cannot be written, or could not since then (CLOCK_MONOTONIC). */
bool log_failed(uint64_t since_ns);

/* Whether somebody has asked for the end of a hold. */
bool asked_to_break(const struct hold *hold);

/* Notes the holds that a thread has tried to end by removing a file. */
void removal_answered(const struct thread *thread);

/* Returns true if a hold has a reason to be over: it has expired, a process has tried to end it, or its holder has left it or has
 * never got it. */
bool may_have_ended(const struct hold *hold);

/* Whether somebody who asked for this, as this user, has the label of the hold. */
bool same_label(uint32_t uid, const struct wish *wish, const struct hold *hold);

/* Whether a descriptor of this file may be of that hold, as far as can be told from its name. */
bool may_be_of(const struct file *file, const struct hold *hold);

/* Whether two ask for the same. */
bool same_wish(const struct wish *a, const struct wish *b);

/* The hold with this token, or that was granted by this line; or NULL. */
struct hold *hold_of_token(uint64_t token);
struct hold *hold_of_line(uint64_t seq);

/* How a hold, and the names of a wish, are called in a story. */
const char *names_shown(const struct wish *wish);
const char *hold_shown(const struct hold *hold);

#endif
