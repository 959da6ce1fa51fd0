/* Hands a cluster host's disk I/O to a worker thread. See copier.h, and journal.h for the functions named journal_*. */
#include "copier.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <syslog.h>

#include "backlog.h"
#include "core/base/timer.h"
#include "fs/system/clock.h"
#include "fs/system/message.h"

/* The time between two jobs that write lines, and between two checks whether a job has ended. */
#define PACE_NS 20000000
#define RETRY_NS 1000000000    /* between two jobs after a failure */
#define STALL_NS 2000000000ULL /* a job that takes longer is reported */
#define CHECK_NS 5000000000ULL /* between two checks of the file "cluster" */

static void disk_lend(struct journal *journal, void (*job)(void *), void *context)
{
	struct copier *copier = journal->copier;

	copier->first = journal_first(journal);
	copier->space = journal_space(journal);
	copier->pins.pins = journal->disk.spares.pins;
	journal->disk.spares.pins = &copier->all;
	copier->lent = true;
	copier->lent_ns = clock_mono();
	copier->look_ns = copier->lent_ns + PACE_NS;
	worker_start(&copier->worker, job, context);
}

/* Handles the result of the last job that wrote lines: advances the backlog, and reports a new error or that the disk
 * responds again. */
static void lines_account(struct journal *journal)
{
	struct copier *copier = journal->copier;
	const int err = copier->job.err;

	backlog_advance(copier->backlog, copier->job.from);
	if (err != 0 && err != journal->write_err)
		message(LOG_ERR,
			"cannot write the log in %s: %s; locks still work, but this host's audit may miss events",
			journal->disk.path, strerror(err));
	if (copier->stalled && err == 0)
		message(LOG_NOTICE, "the disk of %s responds again", journal->disk.path);
	copier->stalled = false;
	journal->write_err = err;
}

/* Waits until `until_ns` at most for the worker's job to end, and then takes journal::disk back. Returns false if the
 * worker still has the disk. */
static bool disk_take(struct journal *journal, uint64_t until_ns)
{
	struct copier *copier = journal->copier;

	if (copier->lent && worker_await(&copier->worker, until_ns)) {
		copier->lent = false;
		journal->disk.spares.pins = copier->pins.pins;
		spares_sweep(&journal->disk.spares);
		lines_account(journal);
	}
	return !copier->lent;
}

/* Waits for the worker within two limits, each of copier::patience_ns: on the time since its job began, and on the sum
 * of all waits since the last journal_copy_run(). */
bool copier_reclaim(struct journal *journal)
{
	struct copier *copier = journal->copier;

	if (!copier->lent)
		return true;
	const uint64_t now_ns = clock_mono();
	const uint64_t left_ns = copier->patience_ns - MIN(copier->waited_ns, copier->patience_ns);

	disk_take(journal, MIN(copier->lent_ns + copier->patience_ns, now_ns + left_ns));
	copier->waited_ns += clock_mono() - now_ns;
	copier->refusals += copier->lent;
	copier->awaited |= copier->lent;
	return !copier->lent;
}

void copier_await(struct journal *journal)
{
	disk_take(journal, NEVER);
}

static bool is_behind(const struct copier *copier)
{
	return copier->unsaved || copier->backlog->written < copier->backlog->end;
}

/* Starts a job that writes all that the disk lacks. The worker must be idle. */
static void job_start(struct journal *journal)
{
	struct copier *copier = journal->copier;

	copier->job.to = copier->backlog->end;
	copier->job.seams = copier->backlog->seams;
	copier->job.ending = journal->ending;
	copier->job.saves = copier->unsaved;
	copier->job.member = copier->member;
	copier->unsaved = false;
	disk_lend(journal, copy_job_run, &copier->job);
	copier->due_ns = copier->lent_ns + (journal->write_err ? RETRY_NS : PACE_NS);
}

void journal_copy_flush(struct journal *journal, bool wait)
{
	if (!journal->copier)
		return;
	if (wait)
		copier_await(journal);
	if (copier_reclaim(journal) && is_behind(journal->copier)) {
		job_start(journal);
		if (wait)
			copier_await(journal);
		copier_reclaim(journal);
	}
}

void journal_copy(struct journal *journal, const char *lines, size_t len,
	const struct chain_head *head, bool gap)
{
	struct copier *copier = journal->copier;
	const bool added = backlog_add(copier->backlog, lines, len, gap || copier->dropped);

	if (!added && !copier->dropped)
		message(LOG_ERR,
			"this host's audit misses events: the disk of %s is too far behind; "
			"locks still work, and other hosts have those events",
			journal->disk.path);
	if (added)
		journal_index(journal, lines, len);
	copier->dropped = !added;
	journal->chain.head = *head;
	journal->sealed++;
}

void journal_copy_member(struct journal *journal, const struct member *member, bool wait)
{
	journal->copier->member = *member;
	journal->copier->unsaved = true;
	journal_copy_flush(journal, wait);
}

uint64_t journal_copy_stall_ms(const struct journal *journal)
{
	return journal->copier->stalled ? (clock_mono() - journal->copier->lent_ns) / 1000000 : 0;
}

void journal_copy_run(struct journal *journal, uint64_t now_ns)
{
	struct copier *copier = journal->copier;

	copier->waited_ns = 0;
	/* Save the file "cluster" again from time to time: a full disk may have refused its last change, or somebody
	 * may have removed it. Without that file, the next mount would take the log for that of a single host. */
	if (now_ns >= copier->check_ns && !journal->ending) {
		copier->unsaved |= copier->member.cluster != 0;
		copier->check_ns = now_ns + CHECK_NS;
	}
	if (!disk_take(journal, 0) && !copier->stalled && now_ns > copier->lent_ns + STALL_NS) {
		copier->stalled = true;
		journal->sealed += copier->awaited; /* wakes readers, of which some give up */
		message(LOG_WARNING,
			"the disk of %s does not respond; "
			"locks still work, and this host keeps its audit in memory meanwhile; check that disk",
			journal->disk.path);
	}
	if (!copier->lent && copier->awaited) { /* wake the readers, so that they try again */
		copier->awaited = false;
		journal->sealed++;
	}
	if (!copier->lent && is_behind(copier) && now_ns >= copier->due_ns)
		job_start(journal);
	else if (!copier->lent)
		copier->look_ns = is_behind(copier) ? copier->due_ns : NEVER;
	else if (now_ns >= copier->look_ns)
		copier->look_ns = now_ns + (copier->stalled ? 5 * PACE_NS : PACE_NS);
}

uint64_t journal_copy_deadline(const struct journal *journal)
{
	return journal->copier->look_ns;
}

static void errand_run(void *context)
{
	struct copier *copier = context;

	copier->result = copier->errand.run(&copier->errand, copier->job.disk->dir);
	copier->result_errno = errno;
}

/* Starts an errand in the worker thread. The errand uses the copier's buffer, since the caller may stop waiting before
 * it ends. Returns false, with errno set, if there is no memory. */
static bool errand_start(struct journal *journal, const struct errand *errand)
{
	struct copier *copier = journal->copier;

	if (errand->len >= copier->room) {
		char *larger = realloc(copier->buffer, errand->len + 1);

		if (!larger)
			return false;
		copier->buffer = larger;
		copier->room = errand->len + 1;
	}
	if (errand->in)
		memcpy(copier->buffer, errand->in, errand->len);
	copier->errand = *errand;
	copier->errand.in = copier->errand.out = copier->buffer;
	disk_lend(journal, errand_run, copier);
	return true;
}

ssize_t journal_errand(struct journal *journal, const struct errand *errand)
{
	const struct copier *copier = journal->copier;

	if (!copier)
		return errand->run(errand, journal->disk.dir);
	const bool idle = copier_reclaim(journal);

	if (idle && !errand_start(journal, errand))
		return -1;
	if (!idle || !copier_reclaim(journal)) {
		errno = EIO;
		return -1;
	}
	if (copier->result < 0)
		errno = copier->result_errno;
	else if (errand->out)
		memcpy(errand->out, copier->buffer, (size_t)copier->result);
	return copier->result;
}

bool copier_open(struct journal *journal, struct backlog *backlog, uint64_t patience_ns)
{
	struct copier *copier = calloc(1, sizeof(*copier));

	if (!copier || !worker_init(&copier->worker)) {
		free(copier);
		return false;
	}
	backlog_reset(backlog, disk_end(&journal->disk));
	copier->backlog = backlog;
	copier->patience_ns = patience_ns;
	copier->all.to = UINT64_MAX;
	copier->job = (struct copy_job){.disk = &journal->disk,
		.backlog = backlog,
		.from = backlog->end,
		.err = journal->write_err};
	journal->write_err = 0; /* so that lines_account() reports the error as new */
	journal->copier = copier;
	return true;
}

void copier_close(struct journal *journal)
{
	copier_await(journal);
	/* If saving the file "cluster" has failed, try once more, since a full disk may have room by now. */
	journal->copier->unsaved |= journal->copier->job.member_err != 0;
	journal_copy_flush(journal, true);
	worker_finish(&journal->copier->worker);
	free(journal->copier->buffer);
	free(journal->copier);
	journal->copier = NULL;
}
