/* See news.h. */
#include "news.h"

#include <stdatomic.h>
#include <stdio.h>

#include "base/system.h"
#include "peers.h"
#include "playground/web/events.h"
#include "playground/web/thread.h"
#include "store.h"

#define PERIOD_MS 100

static _Atomic uint64_t count;

uint64_t news_take_count(void)
{
	return atomic_exchange(&count, 0);
}

static void change_tell(const struct change *change, bool replicated)
{
	char json[EVENTS_NOTICE_SIZE], version[32] = "";

	if (change->number)
		snprintf(version, sizeof(version), ",\"version\":%lld", change->number);
	snprintf(json, sizeof(json),
		"{\"event\":\"item\",\"op\":\"%s\",\"id\":\"%s\"%s,\"replicated\":%s}", change->op,
		change->id, version, replicated ? "true" : "false");
	events_notice(json);
}

/* Sends the stream's clients an event for each change numbered `seen` + 1 to `seq`. If `recent` no longer has all of
 * those changes, sends one event with their count instead. The other nodes have applied the changes up to
 * `everywhere`. */
static void changes_tell(const struct change recent[TABLE_RECENT], long long seen, long long seq,
	long long everywhere)
{
	char json[EVENTS_NOTICE_SIZE];
	long long known = seen;

	while (known < seq && recent[(known + 1) % TABLE_RECENT].seq == known + 1)
		known++;
	if (known < seq) {
		snprintf(json, sizeof(json),
			"{\"event\":\"items\",\"count\":%lld,\"replicated\":%s}", seq - seen,
			everywhere >= seq ? "true" : "false");
		events_notice(json);
	}
	while (known == seq && ++seen <= seq)
		change_tell(&recent[seen % TABLE_RECENT], everywhere >= seen);
	events_flush();
}

static void *news_main(void *options)
{
	struct change recent[TABLE_RECENT];

	for (long long seen = -1, seq;; sleep_ms(PERIOD_MS)) {
		if (store_position(&seq, recent) != 0)
			continue;
		if (seen >= 0 && seq > seen) {
			count += (uint64_t)(seq - seen);
			if (events_clients(STREAM_REPLICATION) > 0)
				changes_tell(recent, seen, seq, peers_position(options, seq));
		}
		seen = seq;
	}
	return NULL;
}

bool news_start(const struct web_options *options)
{
	return web_thread(news_main, options);
}
