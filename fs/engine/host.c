/* See host.h. */
#include "host.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>
#include <syslog.h>
#include <unistd.h>

#include "core/state/node.h"
#include "core/base/timer.h"
#include "files.h"
#include "fs/log/findings.h"
#include "fs/log/journal.h"
#include "fs/log/recovery.h"
#include "fs/store/watermark.h"
#include "fs/system/clock.h"
#include "fs/system/message.h"
#include "fs/system/mount_id.h"
#include "removed.h"
#include "takeover.h"

/* The batch could not be appended: takes back what can be, and owes the log the rest. */
static void batch_undo(struct host *host, const struct effects *fx)
{
	for (size_t i = fx->n_records; i-- > 0;)
		engine_undo(host->engine, &fx->records[i]);
	for (size_t i = 0; i < fx->n_records; i++)
		if (record_is_owed(fx->records, i))
			journal_owe(&host->journal, &fx->records[i]);
}

/* Whether nobody may be told that it is done while its record is not in the log. */
static bool must_be_logged(const struct record *record)
{
	return record_can_be_undone(record->kind) || record_outlives_machine(record);
}

/* Gives the answers of a batch; `failed` turns those that needed its records into ERR_LOG. */
static void answers_give(struct host *host, const struct effects *fx, bool failed)
{
	for (size_t i = 0; i < fx->n_answers; i++) {
		struct answer answer = fx->answers[i];

		if (failed && answer.record >= 0 && must_be_logged(&fx->records[answer.record]))
			answer.err = ERR_LOG;
		if (answer.record >= 0 && fx->records[answer.record].kind == RECORD_ACQUIRE)
			answer.token = fx->records[answer.record].token;
		host->answer(host->context, &answer);
	}
}

/* Makes room for what follows from the answers of a batch while they are given. */
static struct effects *effects_another(struct host *host)
{
	struct effects *fx = host->spare;

	host->spare = NULL;
	while (!fx && !(fx = calloc(1, sizeof(*fx))))
		usleep(1000); /* nothing can be left out here: wait for memory */
	return fx;
}

/* Applies the changes to run/ and files/ that are now logged. */
static void changes_do(struct host *host, const struct effects *fx)
{
	for (size_t i = 0; i < fx->n_records; i++)
		if (record_is_change(fx->records[i].kind))
			engine_replay(host->engine, &fx->records[i]);
}

/* Adds the checksums to the lines about contents. */
static void writes_describe(struct host *host, struct effects *fx)
{
	for (size_t i = 0; i < fx->n_records; i++) {
		struct change *change = &fx->records[i].change;

		if (fx->records[i].kind == RECORD_WRITE)
			contents_sum(host->contents, journal_directory(&host->journal),
				change->node, change->size, change->sum);
	}
}

/* Appends what the steps logged, then gives their answers. */
static void batch_flush(struct host *host)
{
	struct effects *fx = host->fx;
	const bool down = !journal_writable(&host->journal);
	int err = 0;

	host->fx = effects_another(host);
	if (fx->n_records && !down) {
		writes_describe(host, fx);
		host->promise(host->context, fx, host->journal.chain.head.seq + 1);
		err = journal_append(&host->journal, fx->records, fx->n_records);
	}
	const bool failed = fx->n_records && (down || err != 0);

	if (failed)
		batch_undo(host, fx);
	else
		changes_do(host, fx);
	answers_give(host, fx, failed);
	fx->n_records = fx->n_answers = 0;
	free(host->spare);
	host->spare = fx;
	if (host->fx->n_records == 0 &&
		host->fx->n_answers == 0) { /* the same again: it is cached */
		host->spare = host->fx;
		host->fx = fx;
	}
	if (err != 0)
		journal_fail(&host->journal, err);
}

void host_flush(struct host *host)
{
	int err;

	while (host->fx->n_records || host->fx->n_answers)
		batch_flush(host);
	if (!host->cluster && (err = journal_rotate_if_due(&host->journal)) != 0)
		journal_fail(&host->journal, err);
}

/* Continues in a new file of the log, perhaps in another directory. Returns 0 or an errno. */
static int log_renew(struct host *host)
{
	const int err =
		contents_move(host->contents, journal_directory(&host->journal), NODE_FIRST);

	return err == 0 ? journal_renew(&host->journal) : err;
}

/* Tries to make the log one that can be written again, and to write what is owed. */
static void log_retry(struct host *host)
{
	int err, mended;

	host_flush(host); /* or a checkpoint would have what is still to be logged */
	err = mended = journal_mend(&host->journal);
	if (mended == EEXIST)
		err = log_take_over(host);
	else if (mended == ESTALE)
		err = log_renew(host);
	if (err != 0) {
		journal_fail(&host->journal, err);
		return;
	}
	journal_mended(&host->journal);
	if (mended != 0) { /* the log continues in another directory */
		files_clean(host);
		files_compare(host, false);
	}
	findings_aside(&host->journal, host->fx);
}

void host_look(struct host *host)
{
	if (!host->cluster && journal_writable(&host->journal) && !journal_there(&host->journal))
		log_retry(host);
}

/* Steps the engine that a host of a cluster keeps for its own limits. Its lines belong in no log. */
static void local_step(struct host *host, struct event *event)
{
	event->now = clock_now();
	engine_step(host->journal.engine, event, host->fx);
	host->fx->n_records = 0;
}

static void cluster_step(struct host *host, struct event *event)
{
	switch (event->kind) {
	case EVENT_SETTINGS:
	case EVENT_ADMIT:
	case EVENT_DISMISS:
	case EVENT_READMIT: local_step(host, event); break;
	case EVENT_REQUEUE: break; /* the cluster's state has all waiters */
	default: uplink_propose(host, &(struct proposal){.event = *event});
	}
}

void host_step(struct host *host, struct event *event)
{
	if (!effects_room(host->fx))
		host_flush(host);
	if (host->cluster) {
		cluster_step(host, event);
		return;
	}
	if (event->now.mono_ns == 0)
		event->now = clock_now();
	event->unlogged = !journal_writable(&host->journal);
	if (host->stopping && (event->kind == EVENT_ACQUIRE || event->kind == EVENT_LEASE_TAKE))
		effects_answer(host->fx, event->request, event->id, ERR_STOPPING);
	else
		engine_step(host->engine, event, host->fx);
	if (event->kind == EVENT_CHANGE) /* the next event must see the change */
		host_flush(host);
}

void host_settle(struct host *host)
{
	do {
		struct event event = {.kind = EVENT_SETTLE};

		host_step(host, &event);
		host_flush(host);
	} while (!engine_settled(host->engine) && journal_writable(&host->journal));
}

void host_clocks(struct host *host, const struct now *now)
{
	const struct clock_jump jump = clock_look(&host->clocks, now);

	if (host->cluster)
		return;
	if (jump.slept_s)
		snprintf(journal_record(&host->journal, host->fx, RECORD_RECOVER)->detail,
			DETAIL_MAX + 1, "slept_s=%" PRIu64, jump.slept_s);
	if (jump.back_s)
		snprintf(journal_record(&host->journal, host->fx, RECORD_RECOVER)->detail,
			DETAIL_MAX + 1, "clock_back_s=%" PRIu64, jump.back_s);
}

void host_tick(struct host *host, const struct now *now)
{
	if (host->cluster) {
		uplink_run(host);
		return;
	}
	if (host->journal.retry_ns <= now->mono_ns)
		log_retry(host);
	if (host->contents->sweep_ns <= now->mono_ns)
		files_sweep(host);
	do { /* once at least: the engine does not know yet that the machine slept */
		struct event event = {.kind = EVENT_TICK, .now = *now};

		host_flush(host);
		host_step(host, &event);
	} while (engine_deadline(host->engine) <= now->mono_ns);
	host_flush(host);
}

uint64_t host_deadline(const struct host *host)
{
	uint64_t next = host->cluster ? uplink_deadline(host) : engine_deadline(host->engine);

	if (next > host->contents->sweep_ns)
		next = host->contents->sweep_ns;
	return next < host->journal.retry_ns ? next : host->journal.retry_ns;
}

bool host_init(struct host *host, const char *state, int lock, uint64_t keep, struct seen *seen)
{
	*host = (struct host){.backend = &backend_local, .fx = calloc(1, sizeof(*host->fx))};
	if (!host->fx)
		message(LOG_ERR, "cannot open the log: not enough memory");
	else if (journal_open(&host->journal, state, lock, keep, seen)) {
		host->engine = host->journal.engine;
		return true;
	}
	free(host->fx);
	*host = (struct host){0};
	return false;
}

bool host_init_copy(struct host *host, const char *state, int lock, uint64_t keep)
{
	*host = (struct host){.backend = &backend_cluster};
	if (!journal_open_copy(&host->journal, state, lock, keep))
		return false;
	if ((host->fx = calloc(1, sizeof(*host->fx))) && (host->journal.engine = engine_create()))
		return true;
	message(LOG_ERR, "cannot open the log: not enough memory");
	return false;
}

bool host_holds(const struct host *host, uint64_t id)
{
	return host->cluster ? cluster_holds(host->cluster, id) : engine_holds(host->engine, id);
}

uint64_t host_granted_ns(const struct host *host, uint64_t id)
{
	const uint64_t granted_ns = engine_granted_ns(host->engine, id);

	if (!host->cluster || !granted_ns)
		return granted_ns;
	return granted_ns + clock_now().boot_ns - cluster_time(host->cluster).boot_ns;
}

void host_finish(struct host *host)
{
	uplink_close(host);
	removed_finish(host);
	engine_destroy(host->journal.engine);
	journal_close(&host->journal);
	free(host->fx);
	free(host->spare);
	*host = (struct host){0};
}

/* What the engine is to know of the log that was replayed. */
static struct event recover_event(const struct host *host)
{
	const struct recovery *found = &host->journal.found;
	struct event event = {.kind = EVENT_RECOVER};

	event.same_boot = strcmp(found->boot, host->journal.boot) == 0;
	event.trusted = !found->damaged && (event.same_boot || !found->boot[0]);
	if (found->damaged ||
		host->journal.disk.count == 0) /* what is lost may have granted any token */
		event.token = note_tokens(host->journal.disk.dir);
	if (found->torn &&
		event.token < host_next_token(host) + EFFECTS_MAX) /* by the rest of that batch */
		event.token = host_next_token(host) + EFFECTS_MAX;
	if (found->damaged && event.token == 0)
		event.token = (uint64_t)clock_now().wall_ms * 1000;
	return event;
}

/* Sends these settings to the engine. */
static void host_configure(struct host *host, const struct settings *settings)
{
	struct event event = {.kind = EVENT_SETTINGS,
		.settings = settings,
		.who = {.process.pid = getpid(), .uid = geteuid()}};

	host_step(host, &event);
}

void host_start(struct host *host, const struct settings *settings, int signal)
{
	const bool again = signal >= 0;
	struct journal *journal = &host->journal;
	struct event event = recover_event(host);
	char own[DETAIL_MAX + 1];
	int err;

	if (host->cluster) {
		host_configure(host, settings);
		return;
	}
	event.keep = event.same_boot;
	strcpy(own, journal->mount);
	mounts_join(journal->mount, sizeof(journal->mount), own,
		engine_recovering(host->engine) ? journal->found.mount : "");
	if ((err = journal_begin(journal, again, event.same_boot)) != 0)
		journal_fail(&host->journal, err);
	findings_record(journal, host->fx, signal);
	if (settings)
		host_configure(host, settings);
	do
		host_step(host, &event);
	while (!event.keep && engine_recovering(host->engine));
	host_flush(host);
	/* Who was to be answered after a sync may be told so by us; and a log that nobody knows is safe from here on. */
	if (!again || journal->seen->syncing)
		journal->seen->syncing = journal_sync(journal) != 0;
}

uint64_t host_next_token(const struct host *host)
{
	struct record record;

	engine_checkpoint(host->engine, &record);
	return record.next_token;
}

void host_halt(struct host *host)
{
	struct event event = {.kind = EVENT_STOP};

	if (host->cluster) {
		cluster_leave(host->cluster);
		return;
	}
	host_settle(host);
	host->stopping = true;
	host_step(host, &event);
	host_tick(host, &event.now);
}

void host_stop(struct host *host)
{
	host_halt(host);
	if (host->cluster) {
		uplink_stop(host);
		return;
	}
	journal_record(&host->journal, host->fx, RECORD_STOP)->count =
		engine_totals(host->engine).holders;
	host_flush(host);
	files_sweep(host);
	journal_note_end(&host->journal);
}
