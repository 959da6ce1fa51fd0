/* See journal.h. */
#include "journal.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include "core/base/timer.h"
#include "fs/store/watermark.h"
#include "fs/system/clock.h"
#include "fs/system/message.h"
#include "shortfall.h"

#define RETRY_NS 250000000     /* between two tries of a log that could not be written */
#define LOOK_NS 1000000000     /* between two looks whether the log is still in its directory */
#define TELL_NS 60000000000ULL /* between two words about the same */
#define TOKENS_LEAST 10000     /* left when the next checkpoint is due: many batches' worth */

/* Appends the line that a record says to the batch. */
static void line_add(struct journal *journal, const struct record *record)
{
	size_t start = journal->batch.len;

	chain_begin(&journal->chain, &journal->batch);
	record_write(record, journal->host, &journal->batch);
	if (record->kind == RECORD_CHECKPOINT)
		engine_write_parts(journal->engine, &journal->batch);
	chain_seal(&journal->chain, &journal->batch, start);
}

int journal_append(struct journal *journal, const struct record *records, size_t count)
{
	const struct chain_head before = journal->chain.head;
	const uint64_t end = disk_end(&journal->disk);
	const bool look = clock_mono_coarse() - journal->looked_ns > LOOK_NS;
	const bool owed = journal->seen->syncing; /* by a server before, for lines of its own */
	bool sync = false;
	int err;

	if (look) {
		journal->looked_ns = clock_mono_coarse();
		disk_look(&journal->disk);
	}
	journal->batch.len = 0;
	journal->batch.failed = false;
	for (size_t i = 0; i < count; i++) {
		line_add(journal, &records[i]);
		sync |= record_outlives_machine(&records[i]);
	}
	journal->seen->syncing = owed || sync;
	err = journal->batch.failed
		? ENOMEM
		: disk_append(&journal->disk, journal->batch.data, journal->batch.len);
	if (journal->disk.state == DISK_DOUBTED) /* a safe checkpoint follows */
		sync = false;
	if (err == 0 && sync && (err = disk_sync(&journal->disk)) != 0)
		disk_cut(&journal->disk, end);
	journal->seen->syncing = owed && !(err == 0 && sync);
	if (err != 0) {
		journal->chain.head = before;
		return err;
	}
	journal->sealed += count;
	journal_index(journal, journal->batch.data, journal->batch.len);
	seen_set(journal->seen, &journal->chain.head, disk_end(&journal->disk));
	if (look)
		journal_note_end(journal);
	if (sync)
		journal_note_safe(journal);
	return 0;
}

/* Makes a record of the daemon's own. */
static void journal_own(const struct journal *journal, struct record *record, enum record_kind kind)
{
	record_init(record, kind, clock_now().wall_ms);
	record->uid = geteuid();
	record->pid = getpid();
	strcpy(record->boot, journal->boot);
	strcpy(record->mount, journal->mount);
}

struct record *journal_record(
	const struct journal *journal, struct effects *fx, enum record_kind kind)
{
	struct record *record = effects_record(fx, kind, 0);

	journal_own(journal, record, kind);
	return record;
}

int journal_rotate(struct journal *journal, bool safe)
{
	const struct chain_head before = journal->chain.head;
	const uint64_t left = engine_tokens_left(journal->engine);
	const bool owed = journal->seen->syncing;
	struct record record;
	int err;

	journal_own(journal, &record, RECORD_CHECKPOINT);
	engine_checkpoint(journal->engine, &record);
	if (!safe)
		record.token_limit = record.next_token + left;
	journal->batch.len = 0;
	journal->batch.failed = false;
	line_add(journal, &record);
	err = journal->batch.failed ? ENOMEM : 0;
	if (err == 0 && safe)
		err = note_tokens_raise(journal->disk.dir, record.token_limit);
	journal->seen->syncing = owed || safe;
	if (err == 0)
		err = disk_rotate(&journal->disk, journal->batch.data, journal->batch.len, safe);
	journal->seen->syncing = owed && !(err == 0 && safe);
	if (err != 0) {
		journal->chain.head = before;
		return err;
	}
	journal->sealed++;
	journal_index(journal, journal->batch.data, journal->batch.len);
	journal->outdated = false;
	seen_set(journal->seen, &journal->chain.head, disk_end(&journal->disk));
	engine_checkpointed(journal->engine, &record);
	note_end_write(
		journal->disk.dir, &journal->chain.head); /* or nobody would miss this file */
	if (safe)
		journal_note_safe(journal);
	return 0;
}

void journal_fail(struct journal *journal, int err)
{
	const uint64_t now_ns = clock_mono();

	spares_clear(&journal->disk.spares); /* the disk may be full */
	if (journal->retry_ns == NEVER)
		journal->down_ns = now_ns;
	journal->retry_ns = now_ns + RETRY_NS;
	if (err == journal->write_err && now_ns - journal->told_ns < TELL_NS)
		return;
	if (journal->shortfall)
		shortfall_tell(journal->disk.path);
	else if (journal->outdated && no_space(err))
		message(LOG_ERR,
			"cannot write the log in %s: %s; this version needs a new log file, "
			"so no locks are granted until you free some space on that disk",
			journal->disk.path, strerror(err));
	else
		message(LOG_ERR,
			"cannot write the log in %s: %s; no locks are granted until it is writable",
			journal->disk.path, strerror(err));
	journal->write_err = err;
	journal->told_ns = now_ns;
	journal->told = true;
}

/* Logs what a full disk has cost since the last such line. Returns 0 or an errno. */
static int shortage_log(struct journal *journal)
{
	const struct reserve *reserve = &journal->disk.reserve;
	struct record record;

	if (reserve->reused == journal->reused && reserve->dropped == journal->dropped)
		return 0;
	journal_own(journal, &record, RECORD_RECOVER);
	snprintf(record.detail, sizeof(record.detail), "disk-full,dropped_bytes=%" PRIu64,
		reserve->dropped - journal->dropped);
	journal->reused = reserve->reused;
	journal->dropped = reserve->dropped;
	return journal_append(journal, &record, 1);
}

int journal_rotate_if_due(struct journal *journal)
{
	const bool safe = engine_tokens_left(journal->engine) <= TOKENS_LEAST;
	int err;

	if (journal->retry_ns != NEVER)
		return 0;
	if ((err = disk_settle(&journal->disk, false)) != 0)
		return err;
	const bool cramped = reserve_renew(&journal->disk) != 0;

	if (!cramped &&
		((!safe && !disk_full(&journal->disk)) || journal->rotate_ns > clock_mono()))
		return 0;
	if (!journal_there(journal)) /* else nobody would be told that lines are missing */
		return ENOENT;
	err = journal_rotate(journal, safe);
	/* The old file goes on for as long as its checkpoint vouches for tokens. */
	journal->rotate_ns = err ? clock_mono() + RETRY_NS : 0;
	if (err != 0 && err != journal->rotate_err)
		message(LOG_ERR, "cannot start a new log file in %s: %s; retrying",
			journal->disk.path, strerror(err));
	journal->rotate_err = err;
	if (err == 0)
		return shortage_log(journal);
	return cramped || journal->disk.state != DISK_WHOLE ? err : 0;
}

/* Appends the lines that are owed. Returns 0 or an errno. */
static int owed_append(struct journal *journal)
{
	const int err =
		journal->n_owed ? journal_append(journal, journal->owed, journal->n_owed) : 0;

	if (err == 0)
		journal->n_owed = 0;
	return err;
}

void journal_pay(struct journal *journal, bool renew)
{
	if (journal->disk.state == DISK_WHOLE && !journal->outdated && !journal->shortfall &&
		no_space(owed_append(journal)) && renew)
		journal_renew(journal);
}

/* Forgets the owed lines that a checkpoint stands for, or `all`. Returns their number. */
static size_t owed_forget(struct journal *journal, bool all)
{
	const size_t before = journal->n_owed;

	journal->n_owed = 0;
	for (size_t i = 0; i < before && !all; i++)
		if (!record_is_state(journal->owed[i].kind))
			journal->owed[journal->n_owed++] = journal->owed[i];
	return before - journal->n_owed;
}

int journal_renew(struct journal *journal)
{
	const bool gone = journal->disk.state == DISK_GONE || journal->outdated;
	struct record record;
	int err = gone ? 0 : owed_append(journal);

	if (err != 0 && !no_space(err))
		return err;
	if ((err = journal_rotate(journal, true)) != 0)
		return err;
	journal_own(journal, &record, RECORD_RECOVER);
	strcpy(record.detail, "new-file");
	record.count = owed_forget(journal, gone);
	err = journal_append(journal, &record, 1);
	return err == 0 ? owed_append(journal) : err;
}

/* Writes what is owed, and why. Returns 0 or an errno. */
static int owed_write(struct journal *journal)
{
	const char *why = strerrorname_np(journal->write_err);
	struct record record;
	int err = owed_append(journal);

	if (err != 0 || (err = shortage_log(journal)) != 0)
		return err;
	journal_own(journal, &record, RECORD_RECOVER);
	snprintf(record.detail, sizeof(record.detail), "writable-again,error=%s,ms=%" PRIu64,
		why ? why : "unknown", (clock_mono() - journal->down_ns) / 1000000);
	return journal_append(journal, &record, 1);
}

int journal_mend(struct journal *journal)
{
	int err = journal->shortfall ? EUCLEAN : disk_mend(&journal->disk);

	if (err == 0)
		err = journal->outdated ? ESTALE : owed_write(journal);
	if (no_space(err) && journal->disk.state == DISK_WHOLE &&
		(err = journal_renew(journal)) == 0)
		err = owed_write(journal);
	return err;
}

void journal_mended(struct journal *journal)
{
	if (journal->told)
		message(LOG_NOTICE, "the log in %s is writable again", journal->disk.path);
	journal->told = false;
	journal->retry_ns = NEVER;
}

int journal_replace(struct journal *journal, struct journal *other)
{
	const uint64_t end = disk_end(&journal->disk);

	disk_settle(&other->disk, true); /* its thread knows the disk by its address */
	other->disk.spares.pins = journal->disk.spares.pins;
	disk_leave(&journal->disk);
	disk_close(&journal->disk);
	other->disk.reserve.reused = journal->reused;
	other->disk.reserve.dropped = journal->dropped;
	journal->disk = other->disk;
	journal->chain = other->chain;
	journal->times = other->times;
	journal->outdated = other->outdated;
	other->disk = (struct disk){0};
	disk_skip(&journal->disk, end);
	journal->disk.state = DISK_DOUBTED; /* until a checkpoint there has our state, */
	journal->n_owed = 0;                /* and with it what these lines did */
	return journal_renew(journal);
}

bool journal_writable(const struct journal *journal)
{
	return journal->retry_ns == NEVER;
}

void journal_owe(struct journal *journal, const struct record *record)
{
	struct record *more =
		realloc(journal->owed, (journal->n_owed + 1) * sizeof(*journal->owed));

	journal_debt_add(journal, record);
	if (!more) {
		message(LOG_CRIT,
			"cannot log the %s of %s: not enough memory; check that lock after the "
			"next restart",
			record_kind_word(record->kind), record->names);
		return;
	}
	journal->owed = more;
	more[journal->n_owed] = *record;
	more[journal->n_owed++].change.at.path = NULL; /* the path belongs to the batch */
}

bool journal_there(struct journal *journal)
{
	disk_look(&journal->disk);
	return journal->disk.state != DISK_GONE;
}

int journal_sync(struct journal *journal)
{
	const int err = journal->shortfall ? EUCLEAN : disk_sync(&journal->disk);

	if (err != 0)
		journal_fail(journal, err);
	return err;
}

bool journal_sync_behind(struct journal *journal)
{
	return journal_writable(journal) && disk_sync_behind(&journal->disk);
}

void journal_note_end(struct journal *journal)
{
	if (journal->shortfall) /* the next start must see how far the log had come */
		return;
	if (!journal->ending || faccessat(journal->disk.dir, NOTE_END, F_OK, 0) == 0)
		note_end_write(journal->disk.dir, &journal->chain.head);
}

void journal_note_safe(struct journal *journal)
{
	note_safe_write(journal->disk.dir, journal->chain.head.seq);
}
