/* See takeover.h. */
#include "takeover.h"

#include <errno.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include "core/rules/hosts.h"
#include "core/state/node.h"
#include "files.h"
#include "fs/system/message.h"

/* The pause before another attempt to use a log that could not be used. It is long because each attempt writes a
 * message. */
#define AGAIN_NS 10000000000ULL

/* The context and the counters for copying the state of `other` into `host`. */
struct takeover_state {
	struct host *host, *other;
	uint64_t next_token; /* the next token of `host` before the copying began */
	uint64_t above;      /* higher than every file number in both logs */
	unsigned leases, freezes;
	struct files_joined files;
};

/* Drops a lease of the other log because its name is already held here. Breaks the lease in that log, and tells the
 * operator. */
static void lease_lose(struct takeover_state *takeover, const struct record *lease)
{
	struct event event = {.kind = EVENT_BREAK,
		.name = lease->names,
		.token = lease->token,
		.who = {.process = {.pid = getpid()}, .uid = geteuid(), .privileged = true}};

	host_step(takeover->other, &event);
	message(LOG_ERR,
		"the lease %s of %s is lost: the lock was already held when the log in %s appeared; "
		"take the lease again",
		lease->names, lease->owner, takeover->host->journal.disk.path);
}

static int part_take(void *context, const struct record *part)
{
	struct takeover_state *takeover = context;
	struct record record = *part;
	int err;

	/* If we have a conflicting cooldown or job record, ours stays, so only a lack of memory is an error. */
	if (record.kind == PART_COOLDOWN || record.kind == PART_JOB)
		return engine_replay(takeover->host->engine, part) == ERR_NO_MEMORY ? ERR_NO_MEMORY
										    : OK;
	if (record.kind >= RECORD_CREATE) /* files_join() adds the files */
		return OK;
	if (record.kind == RECORD_ACQUIRE && record.token < takeover->next_token)
		record.token = host_next_token(takeover->host);
	/* A log from before version 7 of the rules does not say which leases are visitors, so none is. */
	record.run.job |= !settings_have_version_7(hosts_settings(takeover->other->engine));
	err = engine_replay(takeover->host->engine, &record);
	if (err == ERR_CORRUPT)
		lease_lose(takeover, part);
	else if (err == OK)
		*(record.kind == RECORD_FREEZE ? &takeover->freezes : &takeover->leases) += 1;
	return err == ERR_CORRUPT ? OK : err;
}

/* Copies the state of `other` into our engine. It writes that state as a checkpoint and replays it, as a starting
 * daemon would, and then adds the files. Returns OK or the engine's error. */
static int state_take(struct takeover_state *takeover)
{
	const struct host *other = takeover->other;
	struct record record = record_new(RECORD_CHECKPOINT, 0);
	struct text text = {0};
	struct scan scan;
	int err;

	engine_checkpoint(other->engine, &record);
	record.settings.rules = 0; /* our settings stay */
	record.change.node = takeover->above;
	if (record.next_token < takeover->next_token)
		record.next_token = takeover->next_token;
	if (record.token_limit < record.next_token)
		record.token_limit = record.next_token;
	err = engine_replay(takeover->host->engine, &record);
	text_put(&text, "{\"event\":\"checkpoint\"");
	engine_write_parts(other->engine, &text);
	text_put(&text, "}");
	scan = (struct scan){.at = text.data, .end = text.data + text.len};
	if (err == OK)
		err = text.failed ? ERR_NO_MEMORY
				  : record_read(&scan, &record, part_take, takeover);
	text_finish(&text);
	return err == OK
		? files_join(takeover->host, takeover->other, takeover->above, &takeover->files)
		: err;
}

static void answer_none(void *context, const struct answer *answer)
{
	(void)context;
	(void)answer;
}

static void promise_none(void *context, const struct effects *fx, uint64_t seq)
{
	(void)context;
	(void)fx;
	(void)seq;
}

/* Returns true if this mount itself wrote the log `other`, before it continued in `journal`. That log then has
 * nothing new, and must not be merged, since locks that have ended in the meantime would come back. */
static bool is_own(const struct journal *other, const struct journal *journal)
{
	const size_t len = strcspn(journal->mount, " ");

	return strcmp(other->found.boot, journal->boot) == 0 &&
		strncmp(other->found.mount, journal->mount, len) == 0 &&
		strcspn(other->found.mount, " ") == len;
}

/* Returns true if the log of `other` has holds from this boot whose processes may still run. The daemon searches for
 * such processes only when it starts, so it cannot switch to that log now. */
static bool has_holders(const struct host *other, const struct journal *journal)
{
	return engine_recovering(other->engine) &&
		strcmp(other->journal.found.boot, journal->boot) == 0;
}

/* Adds the state of another log to ours. Its files get numbers above `above`. Returns 0 or an errno. */
static int state_join(struct host *host, struct host *other, uint64_t above)
{
	struct takeover_state takeover = {
		.host = host, .other = other, .next_token = host_next_token(host), .above = above};
	int err;

	if (has_holders(other, &host->journal)) {
		message(LOG_ERR,
			"cannot use the log that appeared in %s: "
			"processes of an earlier mount may still hold locks in it; restart loktfs to use it",
			host->journal.disk.path);
		return EEXIST;
	}
	other->answer = answer_none;
	other->promise = promise_none;
	strcpy(other->journal.mount, host->journal.mount);
	host_start(other, NULL, -1);
	if ((err = contents_raise(journal_directory(&other->journal), above)) != 0)
		return err;
	/* If this fails halfway, the next attempt refuses the parts that were already copied. */
	if (state_take(&takeover) != OK)
		return ENOMEM;
	host_flush(other);
	message(LOG_WARNING,
		"switched to the log that appeared in %s, with its leases (%u), freezes (%u) and files (%u); "
		"of two files with the same name the one of this mount stayed (%u)",
		host->journal.disk.path, takeover.leases, takeover.freezes, takeover.files.taken,
		takeover.files.left);
	return 0;
}

/* Makes `host` write to the log of `other` from now on. First merges the two states, unless that log is this host's own, and
 * moves the files' contents to its directory. Returns 0 or an errno. */
static int other_use(struct host *host, struct host *other)
{
	const bool own = is_own(&other->journal, &host->journal);
	const uint64_t above = own ? NODE_FIRST : files_above(host, other);
	int err = own ? 0 : state_join(host, other, above);

	if (err == 0)
		err = contents_move(host->contents, journal_directory(&other->journal), above);
	return err == 0 ? journal_replace(&host->journal, &other->journal) : err;
}

int log_take_over(struct host *host)
{
	struct journal *journal = &host->journal;
	struct seen seen = {0};
	struct contents contents;
	struct host other = {.contents = &contents};
	const struct host_setup setup = {.state = journal->disk.path,
		.lock = journal->disk.held,
		.keep = journal->disk.keep,
		.seen = &seen,
		.again = true};
	int err;

	if (clock_mono() < journal->takeover_ns)
		return EEXIST;
	journal->takeover_ns = clock_mono() + AGAIN_NS;
	if (!host_open(&other, &setup))
		return EEXIST;
	contents_init(&contents);
	err = other_use(host, &other);
	if (err == 0)
		journal->takeover_ns = 0;
	host_finish(&other);
	contents_close(&contents);
	return err;
}
