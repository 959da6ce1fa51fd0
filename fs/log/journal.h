/* The log of one host: the only way to it. Lines are appended, read, and recovered from; how they are kept is the
 * business of the files behind this header.
 *
 * While the log cannot be written, the journal is down. What the engine can take back is taken back then; the rest is
 * owed to the log, and written once it can be. A full disk does not take it down while the state fits: see local/reserve.h. */
#ifndef FS_JOURNAL_H
#define FS_JOURNAL_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#include "core/base/chain.h"
#include "core/base/loss.h"
#include "core/engine.h"
#include "fs/carry/log_mark.h"
#include "fs/log/local/disk.h"
#include "fs/store/member.h"
#include "recovery.h"
#include "time_index.h"

struct journal {
	struct engine *engine; /* whose state the checkpoints have; the host's */
	struct chain chain;
	struct disk disk;
	struct text batch;
	struct record *owed; /* what happened while the log could not be written; owned */
	size_t n_owed;
	uint64_t retry_ns;         /* when to try the log again; NEVER while it can be written */
	uint64_t down_ns;          /* since when it cannot */
	uint64_t looked_ns;        /* when the log was last looked for */
	uint64_t rotate_ns;        /* not to try a new file before … */
	uint64_t takeover_ns;      /* … nor another log: see log_take_over() */
	int write_err, rotate_err; /* why that failed last; 0: it did not */
	uint64_t told_ns;          /* when the first of them was told */
	bool told;                 /* and not yet that it is over */
	bool outdated; /* the last file has an older format, so the log needs a new one */
	bool shortfall; /* the log of this live mount lacks synced lines, so it stays down: see shortfall.h */
	bool restored; /* the mount has that option; set before host_start() */
	/* The mount is gone, or the daemon is about to end. A script may empty the state directory as soon as umount(8) has
	 * returned, so a missing file is no longer brought back. */
	bool ending;
	uint64_t sealed;          /* lines written since the start */
	uint64_t reused, dropped; /* as in struct reserve, when a line last reported them */
	char host[65];            /* the name of this machine */
	char boot[DETAIL_MAX + 1];
	char mount[DETAIL_MAX + 1]; /* ours, and those that holds may still be of: see mount_id.h */
	struct recovery found;      /* at the start */
	enum loss loss;             /* as note_loss() read it at the start */
	uint64_t least_token;       /* after that loss */
	struct seen *seen;          /* the log's last line, for the next server */
	struct debt *debt;          /* likewise, or NULL */
	struct copier *copier;      /* in a cluster; owned. See copier.h before using `disk` */
	struct time_index times;
};

/* Opens the log in the directory `state`, whose lock `lock` is, checks it, and makes the engine that it tells of, which is
 * the caller's. `seen` has the last line that a server before saw, and will have ours. `keep` is how many bytes of
 * history to keep. Returns false after a message. */
bool journal_open(
	struct journal *journal, const char *state, int lock, uint64_t keep, struct seen *seen);
void journal_close(struct journal *journal);

/* Replays the lines that the server before still owed to the log, and owes them too. Call it right after journal_open(). From
 * then on journal_owe() adds to `debt`, by journal_debt_add(). `debt` may be NULL. */
void journal_debt_take(struct journal *journal, struct debt *debt);
void journal_debt_add(struct journal *journal, const struct record *record);

/* In a cluster, etcd has the state. The journal is then only a copy of the lines for readers, without checkpoints, and it is
 * never down. Opening it returns false after a message. */
bool journal_open_copy(struct journal *journal, const char *state, int lock, uint64_t keep);

/* Writes the lines that the previous server left in the backlog, finds the last valid line, and quarantines the rest. An
 * unreadable block costs only the lines in it. Sets `token` to that of the last grant in the newest files, or to 0. From
 * then on no call waits for the disk longer than `patience_ns`, unless it says so. Returns false with errno set. */
bool journal_start_copy(
	struct journal *journal, struct backlog *backlog, uint64_t patience_ns, uint64_t *token);

/* Appends lines to such a copy. `head` is the last of them. `gap`: they do not continue the lines before. Readers see them at
 * once, and the disk gets them after journal_copy_run(). */
void journal_copy(struct journal *journal, const char *lines, size_t len,
	const struct chain_head *head, bool gap);

/* Begins the writes that are due, and reports a stalled disk. Call it in each turn of the cluster, and at the deadline at the latest.
 * Both times are on CLOCK_MONOTONIC. */
void journal_copy_run(struct journal *journal, uint64_t now_ns);
uint64_t journal_copy_deadline(const struct journal *journal);

/* Write all lines now, and also replace the file "cluster" after them. With `wait` they wait for the disk without a limit. Else a
 * stalled disk is written later. Flushing does nothing on a single host. */
void journal_copy_flush(struct journal *journal, bool wait);
void journal_copy_member(struct journal *journal, const struct member *member, bool wait);

/* Returns for how long the disk of such a copy has not responded, or 0 if it is not stalled. */
uint64_t journal_copy_stall_ms(const struct journal *journal);

/* An access to the state directory `dir`. `run` may outlast the caller, so it uses nothing but the errand and `context`. It returns
 * the bytes that it has stored in `out`, or -1 with errno set. The numbers are its own. */
struct errand {
	ssize_t (*run)(const struct errand *errand, int dir);
	void *context;
	uint64_t number, size, offset;
	size_t len; /* of `in` or `out`; one of them at most is not NULL */
	const char *in;
	char *out;
};

/* Runs an errand and returns its result. In a cluster it fails with EIO if the disk is stalled, and may then still happen. */
ssize_t journal_errand(struct journal *journal, const struct errand *errand);

/* Writes the name of this machine. */
void journal_host_name(char name[65]);

/* Begins a new file if the one that is there cannot be appended to. `again`: a server goes on for another. `same_boot`:
 * the state is of this boot. Returns 0 or an errno. */
int journal_begin(struct journal *journal, bool again, bool same_boot);

/* Appends these records, all or none. Those that must outlive the machine are synced. Returns 0 or an errno. */
int journal_append(struct journal *journal, const struct record *records, size_t count);

/* Begins a new file with a checkpoint of the state. If it has to be `safe` from a crash of the machine, it raises the
 * limit of tokens; else it repeats the limit. Returns 0 or an errno. */
int journal_rotate(struct journal *journal, bool safe);

/* Does so when it is time for it. Returns 0, or an errno if the log cannot be written any
 * more. */
int journal_rotate_if_due(struct journal *journal);

/* Syncs everything in the log. Returns 0, or an errno if the log cannot be written any more. */
int journal_sync(struct journal *journal);

/* Begins to do so in the background. Returns false if it cannot begin yet. */
bool journal_sync_behind(struct journal *journal);

/* Notes where the log ends, so that a start notices when lines are missing. Creates no file once `ending` is set. */
void journal_note_end(struct journal *journal);

/* Notes that a client relies on all lines so far, so that no mount starts without them: see shortfall.h. They must be synced. */
void journal_note_safe(struct journal *journal);

/* Notes that the log cannot be written because of `err`, and tells the operator: once a minute, and when the reason
 * changes. */
void journal_fail(struct journal *journal, int err);

/* Whether the log can be written, as far as is known. */
bool journal_writable(const struct journal *journal);

/* Keeps a record for the time when the log can be written again. */
void journal_owe(struct journal *journal, const struct record *record);

/* Tries to write what is owed although the journal is down, so that a crash cannot undo it. With `renew`, a checkpoint stands
 * for lines that find no room. The engine must have no other unlogged changes. */
void journal_pay(struct journal *journal, bool renew);

/* Looks whether the log is still where a restart would find it. */
bool journal_there(struct journal *journal);

/* Tries to make the log writable again, and writes the lines that are owed. Returns 0, ESTALE if only journal_renew() can
 * help, EEXIST if another log is in its place, or the errno of the failure. */
int journal_mend(struct journal *journal);

/* Starts a new file, perhaps in another directory. Lines that are owed go to the old file, if it still exists and has
 * room. Returns 0 or an errno. */
int journal_renew(struct journal *journal);

/* Notes that the log can be written again. */
void journal_mended(struct journal *journal);

/* Takes over the log of `other`, which has none afterwards. Starts a new file there with the state of our engine. Returns
 * 0 or an errno, as journal_renew() does. */
int journal_replace(struct journal *journal, struct journal *other);

/* Makes a record of the daemon's own among the records of a batch, which must have room. */
struct record *journal_record(
	const struct journal *journal, struct effects *fx, enum record_kind kind);

/* Returns the state directory. It can change when the log could not be written for a while. In a cluster this
 * waits for the disk without a limit, so a server that serves uses journal_errand(). */
int journal_directory(struct journal *journal);

/* How the log stands with the space on its disk. */
struct journal_space {
	uint64_t keep;    /* bytes of history to keep */
	uint64_t dropped; /* bytes of it that this server has given up for lack of space */
	bool full;        /* the log writes in space that it has set aside for a full disk */
};
struct journal_space journal_space(const struct journal *journal);

/* Where the history begins, and where the next line will stand. */
uint64_t journal_first(const struct journal *journal);
uint64_t journal_end(const struct journal *journal);

/* Counts the calls that a stalled disk has refused. If it rises during journal_read(), journal_next() or journal_seam(), their
 * result is void. journal::sealed rises when they are worth another try. */
uint64_t journal_refusals(const struct journal *journal);

/* Reads what stands at `offset`: `len` bytes, fewer only at the end. 0 at the end; -1 when it is no longer there, or
 * cannot be read. */
ssize_t journal_read(struct journal *journal, uint64_t offset, char *data, size_t len);

/* Adds the log's last `len` bytes, which were just appended, to journal::times. */
void journal_index(struct journal *journal, const char *lines, size_t len);

/* Keep the part of the log that a pin names readable while old files are deleted, within the limits in spares.h, and end that. */
void journal_pin(struct journal *journal, struct pin *pin);
void journal_unpin(struct journal *journal, struct pin *pin);

/* Changes the part that a pin names. */
void journal_repin(struct journal *journal, struct pin *pin, uint64_t from, uint64_t to);

/* Returns where the log continues at or after `offset`, since it may have gaps. That includes the deleted files that are kept for
 * the pin. journal_read() reads one of those at a time. */
uint64_t journal_next(struct journal *journal, const struct pin *pin, uint64_t offset);

/* Returns the first offset from this one on at which a file of the log begins, or UINT64_MAX. Among the newest lines of a
 * copy it finds only the files that follow a gap. */
uint64_t journal_seam(struct journal *journal, uint64_t offset);

#endif
