/* See store.h. The writing thread releases the store's mutex while it waits for a commit, so items can be read even while
 * etcd has no quorum. */
#include "store.h"

#include <errno.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <time.h>
#include <unistd.h>

#include "base/duration.h"
#include "logfile.h"
#include "migrate.h"
#include "scribe.h"

#define TRIES_MAX 20
#define AFRESH_MAX 2
#define REQUEST_MAX (64 * 1024) /* bytes of a batch with the largest request that model.c allows */
#define ANY_BATCH (10 * 1024)   /* bytes that a batch may have, whatever its requests are */
#define MODEST_LINE 1280        /* bytes of a request with a description of about 1 KiB */
/* A node appends a batch of more than this many requests itself, instead of sending it to the scribe (see scribe.h). */
#define OWN_COMMIT_LINES 80
#define OWN_COMMIT_BYTES (32 * 1024) /* the most that such a batch may have */
#define LOOK_US 100
#define TAG_AT 24 /* a batch's tag is the end of a random UUID, from this offset on */

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static struct logfile items;
static struct table table = {.room = TABLE_ROOM};
static struct pendings *queue, *finished; /* the arguments of the running store_write() */
/* True while the writer uses `items.fd` without the mutex. Other threads must not close it then. */
static bool writing;
static struct {
	char head[128];           /* its first line, which is unique to this batch */
	int count, coming;        /* its number of changes, and how many are yet to be read back */
} batch;                          /* the batch of changes that the writer is committing */
static char sealed[ITEM_ID_SIZE]; /* the next file, as named in the seal of store_compact() */
static struct text snapshot;      /* a snapshot of the table at that seal */

void store_init(const char *mount)
{
	logfile_init(&items, mount, "");
}

static void first_finish(int err)
{
	struct pending *pending = STAILQ_FIRST(queue);

	STAILQ_REMOVE_HEAD(queue, link);
	STAILQ_INSERT_TAIL(finished, pending, link);
	pending->err = err;
}

/* Applies a line of the log to the table `context`. If the line is a change from this node's current batch, also stores
 * its result and moves it from `queue` to `finished`. Lines after a seal are never passed here, so those changes stay
 * in the queue and are appended to the next file. */
static void line_apply(void *context, const char *line, const cJSON *json)
{
	const enum verdict verdict = table_apply(context, json);
	const struct versions *history;

	if (batch.coming == 0) {
		batch.coming = strcmp(line, batch.head) == 0 ? batch.count : 0;
		return;
	}
	batch.coming--;
	STAILQ_FIRST(queue)->verdict = verdict;
	if ((history = table_find(context, model_text(json, "id"))))
		STAILQ_FIRST(queue)->version = version_keep(history->at[history->count - 1]);
	first_finish(0);
}

static int file_read(void)
{
	const int err = logfile_read(&items, line_apply, &table);

	if (*sealed && strcmp(sealed, items.successor) == 0 && snapshot.len == 0)
		table_snapshot(&table, &snapshot);
	return err;
}

static int start_afresh(void)
{
	int err = logfile_open(&items, LOGFILE_FIRST);

	table_clear(&table);
	if (err == ENOENT && (err = migrate(&items)) == 0)
		err = logfile_open(&items, LOGFILE_FIRST);
	return err;
}

/* Applies the log's new lines to the table. If a file cannot be read or opened, rebuilds the table from the log's first
 * file. That happens when the mount has restarted, or when a compaction has already removed the next file. Returns 0 or
 * an errno. */
static int follow(void)
{
	int err = items.fd < 0 ? EBADF : file_read();

	for (int afresh = 0; !writing && (err != 0 || *items.successor);) {
		if (err != 0 && afresh++ == AFRESH_MAX) {
			logfile_close(&items);
			break;
		}
		if ((err = err ? start_afresh() : logfile_open(&items, items.successor)) == 0)
			err = file_read();
	}
	return err;
}

/* Reads the log until the first queued change has its result, or until a seal ends the file. Returns false if a read
 * fails, or after SCRIBE_WAIT_US. */
static bool result_await(void)
{
	for (const int64_t end_us = monotonic_us() + SCRIBE_WAIT_US;
		file_read() == 0 && monotonic_us() < end_us;) {
		if (*items.successor || !STAILQ_EMPTY(finished))
			return true;
		pthread_mutex_unlock(&mutex);
		usleep(LOOK_US);
		pthread_mutex_lock(&mutex);
	}
	return false;
}

/* Appends a batch to the log, through the scribe or directly, and reads the results back. Returns 0 or an errno.
 *
 * If it is unclear whether the scribe has appended the batch, this seals the file. Lines before the seal get their
 * results, and the rest stay queued for the next file. An error is therefore ignored if the file has a seal, whoever
 * wrote it. A file that a compaction has removed has a seal too. */
static int lines_commit(const char *lines, size_t len)
{
	enum scribing scribing;
	char name[ITEM_ID_SIZE];
	int err, read_err;

	pthread_mutex_unlock(&mutex);
	scribing = batch.count > OWN_COMMIT_LINES ? SCRIBE_UNASKED : scribe_ask(&items, lines, len);
	pthread_mutex_lock(&mutex);
	if (scribing == SCRIBE_DONE && result_await())
		return 0;
	pthread_mutex_unlock(&mutex);
	if (scribing == SCRIBE_UNASKED) {
		err = logfile_append(&items, lines, len);
	} else {
		logfile_name_next(&items, name);
		err = logfile_seal(&items, name, false);
	}
	pthread_mutex_lock(&mutex);
	read_err = file_read();
	return *items.successor ? 0 : err ? err : read_err;
}

/* Returns true if the batch may grow to `len` bytes by one more line. The first line is always accepted. Further lines
 * take a batch beyond ANY_BATCH only if its requests average MODEST_LINE bytes or less. That slows large requests on
 * purpose: they make the snapshots large, and if writes were faster than the snapshots, the log's files would pile
 * up. */
static bool batch_takes(size_t len)
{
	const size_t most = batch.count > OWN_COMMIT_LINES ? OWN_COMMIT_BYTES : SCRIBE_SHARE;

	return batch.count == 0 || len <= ANY_BATCH ||
		len <= MIN((size_t)(batch.count + 1) * MODEST_LINE, most);
}

/* Builds a batch from the changes at the head of the queue, and commits it. The batch begins with a newline, which ends
 * any unfinished line that another program has left in the file. Returns 0 or an errno. */
static int append(void)
{
	static char lines[REQUEST_MAX];
	char tag[ITEM_ID_SIZE], now[ITEM_TIME_SIZE], *end;
	int err;

	model_new_id(tag);
	model_now(now);
	sprintf(batch.head, "{\"op\":\"batch\",\"at\":\"%s\",\"tag\":\"%s\"}", now, tag + TAG_AT);
	end = lines + sprintf(lines, "\n%s\n", batch.head);
	for (const struct pending *at = STAILQ_FIRST(queue);
		at && batch_takes((size_t)(end - lines) + strlen(at->line) + 1);
		at = STAILQ_NEXT(at, link), batch.count++)
		end = stpcpy(stpcpy(end, at->line), "\n");
	writing = true;
	err = lines_commit(lines, (size_t)(end - lines));
	writing = false;
	batch.count = batch.coming = 0;
	return err;
}

/* Appends the next batch if the log's current file is open and was checked within this second. Otherwise only reads the
 * log's new lines, which reopens the file if necessary. Returns 0 or an errno. */
static int step(void)
{
	static time_t checked;
	int err;

	/* The mount may have restarted while the writer was idle. Test the descriptor with a read, because a failed
	 * read can be retried and a failed append cannot. */
	if (items.fd >= 0 && !*items.successor && checked == time(NULL))
		return append();
	err = follow();
	checked = time(NULL);
	return err;
}

/* An error fails all queued changes at once, so that they do not each wait for the mount to time out. */
void store_write(struct pendings *lines, struct pendings *done)
{
	int err = 0;

	pthread_mutex_lock(&mutex);
	queue = lines;
	finished = done;
	for (int tries = 0; err == 0 && STAILQ_EMPTY(finished); tries++)
		err = tries < TRIES_MAX ? step() : EBUSY;
	while (err != 0 && !STAILQ_EMPTY(queue))
		first_finish(err);
	queue = finished = NULL;
	if (err != 0)
		follow();
	pthread_mutex_unlock(&mutex);
}

void store_compact(size_t slack)
{
	struct logfile file;
	struct text lines;
	char name[ITEM_ID_SIZE];

	pthread_mutex_lock(&mutex);
	file = items;
	if (file.fd < 0 || *file.successor || file.weight < table.bytes + slack) {
		pthread_mutex_unlock(&mutex);
		return;
	}
	logfile_name_next(&file, name);
	strcpy(sealed, name);
	pthread_mutex_unlock(&mutex);
	logfile_seal(&file, name, true);
	pthread_mutex_lock(&mutex);
	follow();
	lines = snapshot;
	snapshot = (struct text){0};
	*sealed = '\0';
	pthread_mutex_unlock(&mutex);
	if (lines.len > 0) /* no other seal came before this one in the file */
		logfile_replace(&file, name, &lines);
	text_finish(&lines);
}

int store_tidy(void)
{
	struct logfile file;

	pthread_mutex_lock(&mutex);
	file = items;
	pthread_mutex_unlock(&mutex);
	return file.fd < 0 ? EBADF : migrate_tidy(&file);
}

int store_history(const char *id, struct versions *found)
{
	const struct versions *history;
	int err;

	pthread_mutex_lock(&mutex);
	if ((err = follow()) == 0 && (history = table_find(&table, id)))
		for (size_t i = 0; i < history->count; i++)
			versions_add(found, history->at[i]);
	pthread_mutex_unlock(&mutex);
	return err;
}

int store_search(const struct query *query, struct versions *found)
{
	int err;

	pthread_mutex_lock(&mutex);
	if ((err = follow()) == 0)
		index_search(&table.index, query, found);
	pthread_mutex_unlock(&mutex);
	return err;
}

int store_position(long long *seq, struct change recent[TABLE_RECENT])
{
	int err;

	pthread_mutex_lock(&mutex);
	err = follow();
	*seq = table.seq;
	if (recent)
		memcpy(recent, table.recent, sizeof(table.recent));
	pthread_mutex_unlock(&mutex);
	return err;
}
