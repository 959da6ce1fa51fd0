/* See store.h. The writer releases the mutex while it waits for a commit, so reads work without a quorum. */
#include "store.h"

#include <errno.h>
#include <pthread.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "base/system.h"
#include "logfile.h"
#include "memory.h"
#include "migrate.h"

#define SLACK_BYTES (2 << 20)
#define SEAL_BYTES (12 << 20) /* leaves room for racing appends below the mount's 16 MiB */
#define TRIES_MAX 20
#define SEALER_MS 500 /* the node that has sealed the log gets so long to replace it alone */

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static struct logfile items;
static struct table table = {.room = TABLE_ROOM};
static struct pendings *queue, *finished; /* during store_write() */
static bool writing; /* the writer uses the descriptor without the mutex, so it must stay open */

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

/* Lines after a seal do not come here. They stay in the queue and go to the next file. */
static void line_apply(void *context, const char *line, const cJSON *json)
{
	struct pending *pending = queue ? STAILQ_FIRST(queue) : NULL;
	const enum verdict verdict = table_apply(context, json);
	const struct versions *history;

	if (!pending || strcmp(pending->line, line) != 0)
		return;
	pending->verdict = verdict;
	if ((history = table_find(context, model_text(json, "id"))))
		pending->version = version_keep(history->at[history->count - 1]);
	first_finish(0);
}

/* Brings the table up to date. It starts afresh if the file was replaced or the mount restarted. */
static int follow(void)
{
	int err;

	if (items.fd >= 0) {
		err = logfile_read(&items, line_apply, &table);
		if (writing || (err == 0 && !logfile_is_replaced(&items)))
			return err;
		logfile_close(&items);
		table_clear(&table);
	}
	if ((err = logfile_open(&items)) == ENOENT && (err = migrate(&items)) == 0)
		err = logfile_open(&items);
	return err ? err : logfile_read(&items, line_apply, &table);
}

/* Returns a copy of the log for use without the mutex. */
static struct logfile commit_begin(void)
{
	const struct logfile copy = items;

	writing = true;
	pthread_mutex_unlock(&mutex);
	return copy;
}

/* Reads the results from the file that was written, before any thread may replace it. */
static int commit_end(int err)
{
	pthread_mutex_lock(&mutex);
	if (err == 0)
		err = follow();
	writing = false;
	return err;
}

/* The leading newline ends any unfinished line that another program has left. */
static int append(void)
{
	static char lines[LOGFILE_APPEND_MAX];
	char *end = stpcpy(lines, "\n");

	for (const struct pending *at = STAILQ_FIRST(queue);
		at && (size_t)(end - lines) + strlen(at->line) + 2 <= sizeof(lines);
		at = STAILQ_NEXT(at, link))
		end = stpcpy(stpcpy(end, at->line), "\n");
	const struct logfile file = commit_begin();

	return commit_end(logfile_append(&file, lines, (size_t)(end - lines)));
}

/* Replaces the sealed log with a snapshot, unless another node does so within `patience_ms`. */
static int compact(int patience_ms)
{
	const int64_t end_ms = monotonic_ms() + patience_ms;
	const struct logfile file = commit_begin();
	int err = 0;

	while (monotonic_ms() < end_ms && !logfile_is_replaced(&file))
		sleep_ms(1);
	if (!logfile_is_replaced(
		    &file)) { /* a sealed table does not change, so it needs no mutex */
		struct text snapshot = {0};

		table_snapshot(&table, &snapshot);
		err = snapshot.failed ? ENOMEM
				      : logfile_replace(&file, snapshot.data, snapshot.len);
		text_finish(&snapshot);
	}
	err = commit_end(err);
	return err ? err : follow();
}

static int seal(void)
{
	struct logfile file = commit_begin();
	char name[ITEM_ID_SIZE];
	int err;

	model_new_id(name);
	if ((err = commit_end(logfile_seal(&file, name))) != 0)
		return err;
	if (strcmp(name, items.successor) == 0)
		return compact(0);
	file = commit_begin();
	logfile_discard(&file, name);
	return commit_end(0);
}

/* Takes the next step towards an empty queue. */
static int step(void)
{
	static time_t checked;
	const size_t size = (size_t)items.offset;

	/* After a rest the descriptor may be dead. A failed read can be retried; an append cannot. */
	if (items.fd < 0 || checked != time(NULL)) {
		const int err = follow();

		checked = time(NULL);
		return err;
	}
	if (items.successor[0])
		return compact(SEALER_MS);
	if (size > SEAL_BYTES || size > 2 * table.bytes + SLACK_BYTES)
		return seal();
	return append();
}

/* An error fails all lines at once, so that they do not each wait for a timeout of the mount. */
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
