/* See file_deed.h. */
#include "file_deed.h"

#include <stdlib.h>
#include <string.h>

#include "check.h"
#include "core/state/node.h"

struct host *host_create(void)
{
	struct host *host = calloc(1, sizeof(*host));

	CHECK(host);
	host->engine = engine_create();
	host->now = (struct now){1000000000, 1000000000, 1700000000000};
	host->uid = 1000;
	CHECK(host->engine);
	journal_init(&host->journal);
	journal_checkpoint(&host->journal, host->engine, host->now.wall_ms);
	return host;
}

void host_destroy(struct host *host)
{
	engine_destroy(host->engine);
	journal_finish(&host->journal);
	free(host);
}

void host_flush(struct host *host)
{
	struct effects *fx = &host->fx;

	CHECK(journal_append(&host->journal, fx->records, fx->n_records));
	for (size_t i = 0; i < fx->n_records; i++)
		CHECK_EQUAL(engine_logged(host->engine, &fx->records[i], ""), OK);
	if (fx->n_answers)
		host->err = fx->answers[fx->n_answers - 1].err;
	fx->n_records = fx->n_answers = 0;
}

enum err does(struct host *host, enum record_kind kind, const struct change *change)
{
	struct event event = {.kind = kind == RECORD_WRITE ? EVENT_WRITE : EVENT_CHANGE,
		.record = kind,
		.change = change,
		.now = host->now,
		.request = host,
		.who = {.uid = host->uid, .owner = "ada", .process = {.pid = 77, .start_ns = 5}}};

	engine_step(host->engine, &event, &host->fx);
	host_flush(host);
	return host->err;
}

void host_advance(struct host *host, uint64_t ms)
{
	struct event event = {.kind = EVENT_TICK};

	host->now.mono_ns += ms * 1000000;
	host->now.boot_ns += ms * 1000000;
	host->now.wall_ms += (int64_t)ms;
	event.now = host->now;
	do {
		engine_step(host->engine, &event, &host->fx);
		host_flush(host);
	} while (engine_deadline(host->engine) <= host->now.mono_ns);
}

struct location place(uint64_t folder, const char *name)
{
	struct location place = {.folder = folder};

	strcpy(place.name, name);
	return place;
}

uint64_t makes(struct host *host, uint64_t folder, const char *name, enum node_type type)
{
	const uint64_t number = node_next(host->engine);

	return does(host, RECORD_CREATE,
		       &(struct change){.type = type, .mode = 0644, .at = place(folder, name)}) ==
			OK
		? number
		: 0;
}

enum err deletes(struct host *host, uint64_t folder, const char *name, enum node_type type)
{
	return does(host, RECORD_REMOVE, &(struct change){.type = type, .at = place(folder, name)});
}

enum err renames(struct host *host, struct location from, struct location to)
{
	return does(host, RECORD_RENAME, &(struct change){.at = from, .to = to});
}

/* Returns everything that a checkpoint has about the files. The caller frees it. */
static char *picture(const struct engine *engine)
{
	struct text text = {0};

	engine_write_parts(engine, &text);
	text_add(&text, "", 1);
	CHECK(!text.failed);
	return text.data;
}

void check_replay(struct host *host)
{
	char *now = picture(host->engine);

	for (int last = 0; last < 2; last++) {
		struct engine *again =
			journal_replay(&host->journal, last ? host->journal.checkpoint : 0);
		char *then = picture(again);

		CHECK_STRING(then, now);
		CHECK_EQUAL(node_next(again), node_next(host->engine));
		free(then);
		engine_destroy(again);
	}
	free(now);
}
