/* See shard.h. One thread at a time is the writer, and appends the lines of all waiting threads.
 * It releases the mutex while it waits for a commit, so reads work without a quorum. */
#include "shard.h"

#include <errno.h>
#include <pthread.h>
#include <semaphore.h>
#include <string.h>
#include <sys/queue.h>
#include <time.h>

#include "logfile.h"
#include "memory.h"

#define SLACK_BYTES (128 * 1024)
#define SEAL_BYTES (768 * 1024) /* leaves room for racing appends below the mount's 1 MiB */
#define TRIES_MAX 20
#define TAG_AT 24 /* the last group of a random UUID tells this node's lines from others */

/* A line that waits for its result, on the stack of its thread. */
struct pending {
	TAILQ_ENTRY(pending) link;
	sem_t wake; /* posted once it is done, or its thread is to be the writer */
	char *line;
	struct outcome *outcome;
	bool done, writer;
	int err;
};

TAILQ_HEAD(pendings, pending);

static struct shard {
	pthread_mutex_t mutex;
	struct pendings queue, finished;
	bool has_writer;
	bool writing;   /* the writer uses the descriptor without the mutex, so it must stay open */
	time_t checked; /* when a writer last read the log before it appended */
	struct logfile log;
	char successor[ITEM_ID_SIZE]; /* from the first seal, or empty */
	struct table table;
} shards[ITEM_SHARDS];

void shards_init(const char *mount)
{
	for (int i = 0; i < ITEM_SHARDS; i++) {
		pthread_mutex_init(&shards[i].mutex, NULL);
		TAILQ_INIT(&shards[i].queue);
		TAILQ_INIT(&shards[i].finished);
		shards[i].log = (struct logfile){.mount = mount, .shard = i, .fd = -1};
	}
}

int shard_of(const char *id)
{
	return (int)strtol((char[]){id[0], '\0'}, NULL, 16);
}

static void pending_finish(struct shard *shard, struct pending *pending, int err)
{
	TAILQ_REMOVE(&shard->queue, pending, link);
	TAILQ_INSERT_TAIL(&shard->finished, pending, link);
	pending->err = err;
	pending->done = true;
}

static void pending_apply(struct shard *shard, struct pending *pending, const cJSON *json)
{
	const struct versions *history;

	pending->outcome->verdict = table_apply(&shard->table, json);
	if ((history = table_find(&shard->table, model_text(json, "id"))))
		pending->outcome->version = version_keep(history->at[history->count - 1]);
	pending_finish(shard, pending, 0);
}

/* Lines after a seal are void. They stay in the queue and go to the next file. */
static void line_apply(void *context, const char *line)
{
	struct shard *shard = context;
	struct pending *pending = TAILQ_FIRST(&shard->queue);
	cJSON *json;

	if (shard->successor[0] || !*line)
		return;
	errno = 0;
	if (!(json = cJSON_ParseWithOpts(line, NULL, true)) && errno == ENOMEM)
		allocated(json);
	if (pending && strcmp(pending->line, line) == 0)
		pending_apply(shard, pending, json);
	else if (strcmp(model_text(json, "op"), "seal") != 0)
		table_apply(&shard->table, json);
	else if (!model_id(model_text(json, "next"), shard->successor))
		shard->successor[0] = '\0';
	cJSON_Delete(json);
}

/* Brings the table up to date. It starts afresh if the file was replaced or the mount restarted. */
static int shard_follow(struct shard *shard)
{
	struct logfile *log = &shard->log;
	int err;

	if (log->fd >= 0) {
		err = logfile_read(log, line_apply, shard);
		if (shard->writing)
			return err;
		if (err == 0 &&
			!(shard->successor[0] && logfile_is_replaced(log, shard->successor)))
			return 0;
		logfile_close(log);
		table_clear(&shard->table);
		shard->successor[0] = '\0';
	}
	err = logfile_open(log);
	return log->fd < 0 ? err : logfile_read(log, line_apply, shard);
}

static void commit_begin(struct shard *shard)
{
	shard->writing = true;
	pthread_mutex_unlock(&shard->mutex);
}

/* Reads the results from the file that was written, before any thread may replace it. */
static int commit_end(struct shard *shard, int err)
{
	pthread_mutex_lock(&shard->mutex);
	if (err == 0)
		err = shard_follow(shard);
	shard->writing = false;
	return err;
}

static int shard_create(struct shard *shard)
{
	commit_begin(shard);
	return commit_end(shard, logfile_create(&shard->log));
}

/* The leading newline ends any unfinished line that another program has left. */
static int shard_append(struct shard *shard)
{
	char lines[LOGFILE_APPEND_MAX], *end = stpcpy(lines, "\n");

	for (const struct pending *at = TAILQ_FIRST(&shard->queue);
		at && (size_t)(end - lines) + strlen(at->line) + 2 <= sizeof(lines);
		at = TAILQ_NEXT(at, link))
		end = stpcpy(stpcpy(end, at->line), "\n");
	commit_begin(shard);
	return commit_end(shard, logfile_append(&shard->log, lines, (size_t)(end - lines)));
}

static int shard_seal(struct shard *shard)
{
	char name[ITEM_ID_SIZE];
	int err;

	model_new_id(name);
	commit_begin(shard);
	err = commit_end(shard, logfile_seal(&shard->log, name));
	if (err != 0 || strcmp(name, shard->successor) == 0)
		return err;
	commit_begin(shard);
	logfile_discard(&shard->log, name);
	return commit_end(shard, 0);
}

static int shard_compact(struct shard *shard)
{
	char *snapshot = NULL;
	size_t len = 0;
	FILE *out = allocated(open_memstream(&snapshot, &len));
	int err;

	table_snapshot(&shard->table, out);
	err = ferror(out);
	if (fclose(out) != 0 || err != 0) {
		free(snapshot);
		return ENOMEM;
	}
	commit_begin(shard);
	err = commit_end(shard, logfile_replace(&shard->log, shard->successor, snapshot, len));
	free(snapshot);
	return err ? err : shard_follow(shard);
}

/* Takes the next step towards an empty queue. */
static int shard_write(struct shard *shard)
{
	const size_t size = (size_t)shard->log.offset;

	/* After a rest the descriptor may be dead. A failed read can be retried; an append cannot. */
	if (shard->checked != time(NULL)) {
		const int err = shard_follow(shard);

		shard->checked = time(NULL);
		return err;
	}
	if (shard->log.fd < 0)
		return shard_create(shard);
	if (shard->successor[0])
		return shard_compact(shard);
	if (size > SEAL_BYTES || size > 2 * shard->table.bytes + SLACK_BYTES)
		return shard_seal(shard);
	return shard_append(shard);
}

/* Fails all waiting lines at once, so that they do not each wait for a timeout of the mount. */
static void shard_fail(struct shard *shard, int err)
{
	while (!TAILQ_EMPTY(&shard->queue))
		pending_finish(shard, TAILQ_FIRST(&shard->queue), err);
	shard_follow(shard);
}

/* Writes until the thread's own line is done. Then it wakes the next writer, and the threads of the
 * finished lines, which need no mutex to reply. */
static void writer_run(struct shard *shard, const struct pending *own)
{
	struct pending *next, *finished;

	pthread_mutex_lock(&shard->mutex);
	for (int tries = 0, err; !own->done;)
		if ((err = tries++ < TRIES_MAX ? shard_write(shard) : EBUSY))
			shard_fail(shard, err);
	finished = TAILQ_FIRST(&shard->finished);
	TAILQ_INIT(&shard->finished);
	next = TAILQ_FIRST(&shard->queue);
	shard->has_writer = next;
	pthread_mutex_unlock(&shard->mutex);
	if (next) {
		next->writer = true;
		sem_post(&next->wake);
	}
	while (finished) {
		sem_t *wake = &finished->wake;

		finished = TAILQ_NEXT(finished, link);
		sem_post(wake);
	}
}

int shard_commit(cJSON *line, struct outcome *outcome)
{
	struct shard *shard = &shards[shard_of(model_text(line, "id"))];
	struct pending pending = {.outcome = outcome};
	char tag[ITEM_ID_SIZE];
	bool first;

	*outcome = (struct outcome){.verdict = ITEM_INVALID};
	model_new_id(tag);
	allocated(cJSON_AddStringToObject(line, "tag", tag + TAG_AT));
	pending.line = allocated(cJSON_PrintUnformatted(line));
	sem_init(&pending.wake, 0, 0);
	pthread_mutex_lock(&shard->mutex);
	TAILQ_INSERT_TAIL(&shard->queue, &pending, link);
	first = !shard->has_writer;
	shard->has_writer = true;
	pthread_mutex_unlock(&shard->mutex);
	while (!first && sem_wait(&pending.wake) != 0)
		continue;
	if (first || pending.writer)
		writer_run(shard, &pending);
	sem_destroy(&pending.wake);
	free(pending.line);
	return pending.err;
}

int shard_history(const char *id, struct versions *found)
{
	struct shard *shard = &shards[shard_of(id)];
	const struct versions *history;
	int err;

	pthread_mutex_lock(&shard->mutex);
	if ((err = shard_follow(shard)) == 0 && (history = table_find(&shard->table, id)))
		for (size_t i = 0; i < history->count; i++)
			versions_add(found, history->at[i]);
	pthread_mutex_unlock(&shard->mutex);
	return err;
}

int shard_search(int number, const struct query *query, struct versions *found)
{
	struct shard *shard = &shards[number];
	int err;

	pthread_mutex_lock(&shard->mutex);
	if ((err = shard_follow(shard)) == 0)
		index_search(&shard->table.index, query, found);
	pthread_mutex_unlock(&shard->mutex);
	return err;
}

int shard_position(int number, long long *seq)
{
	struct shard *shard = &shards[number];
	int err;

	pthread_mutex_lock(&shard->mutex);
	err = shard_follow(shard);
	*seq = shard->table.seq;
	pthread_mutex_unlock(&shard->mutex);
	return err;
}

long long shards_new_changes(void)
{
	static long long seen[ITEM_SHARDS];
	long long count = 0, seq;

	for (int i = 0; i < ITEM_SHARDS && shard_position(i, &seq) == 0; i++) {
		count += seq > seen[i] ? seq - seen[i] : 0;
		seen[i] = seq;
	}
	return count;
}
