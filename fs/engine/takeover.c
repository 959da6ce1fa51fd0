/* See takeover.h. */
#include "takeover.h"

#include <errno.h>
#include <string.h>
#include <syslog.h>

#include "core/base/word.h"
#include "core/state/node.h"
#include "fs/store/contents.h"
#include "fs/system/message.h"

/* The pause before another attempt to use a log that could not be used. It is long because each attempt writes a
 * message. */
#define AGAIN_NS 10000000000ULL

/* Returns true if this mount itself wrote the log `other`, before it continued in `journal`. That log then has
 * nothing that the engine does not know. */
static bool is_own(const struct journal *other, const struct journal *journal)
{
	const size_t len = strcspn(journal->mount, " ");

	return strcmp(other->found.boot, journal->boot) == 0 &&
		strncmp(other->found.mount, journal->mount, len) == 0 &&
		strcspn(other->found.mount, " ") == len;
}

/* Makes `host` write to the log `other` from now on, if it is this mount's own, and moves the files' contents to its
 * directory. Returns 0 or an errno. */
static int other_use(struct host *host, struct journal *other)
{
	const char *path = host->journal.disk.path;

	if (!is_own(other, &host->journal)) {
		message(LOG_ERR,
			"%s now has the log of another mount, so no lock is granted; "
			"mounting again uses that log, and loses this mount's locks, leases, freezes, declarations, watches and files; "
			"to keep them, put the directory back; "
			"if a file system was mounted over it:\tumount -l %s",
			path, word_quote((char[WORD_QUOTED]){0}, path));
		return EEXIST;
	}
	const int err = contents_move(host->contents, journal_directory(other), NODE_FIRST);

	return err == 0 ? journal_replace(&host->journal, other) : err;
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
	err = other_use(host, &other.journal);
	if (err == 0)
		journal->takeover_ns = 0;
	host_finish(&other);
	contents_close(&contents);
	return err;
}
