/* See story.h. */
#include "story.h"

#include <stdlib.h>
#include <string.h>

/* Makes the entry of a run. `fresh`: its `at_ms` is the time of this report, so an earlier time means a step of the clock. */
static struct story_entry entry_make(struct story *story, const struct run *run, bool fresh)
{
	if (fresh && run->at_ms < story->latest_ms)
		story->stepped_ms += story->latest_ms - run->at_ms;
	if (fresh)
		story->latest_ms = run->at_ms;
	return (struct story_entry){
		run->at_ms + story->stepped_ms - (run->waited_ms > 0 ? run->waited_ms : 0),
		++story->orders, *run};
}

/* Returns the entry that `run` is a later report of, or NULL. */
static struct story_entry *pending_find(struct story *story, const struct run *run)
{
	for (size_t i = 0; i < story->npending; i++) {
		const struct run *own = &story->pending[i].run;

		if (run_is_freeze(run)
				? own->state == RUN_FREEZING && strcmp(own->names, run->names) == 0
				: own->state == RUN_GRANTED && own->token == run->token)
			return &story->pending[i];
	}
	return NULL;
}

/* Adds an entry. If there is no room, it replaces the oldest grant that the status has not confirmed. */
static void pending_add(struct story *story, const struct run *run, bool fresh)
{
	struct story_entry *entry = NULL;

	if (story->npending < STORY_PENDING)
		entry = &story->pending[story->npending++];
	else
		for (struct story_entry *old = story->pending; old < story->pending + STORY_PENDING;
			old++)
			if (old->run.state == RUN_GRANTED && (!entry || old->order < entry->order))
				entry = old;
	if (entry)
		*entry = entry_make(story, run, fresh);
}

static void pending_remove(struct story *story, struct story_entry *entry)
{
	*entry = story->pending[--story->npending];
}

static void ended_add(struct story *story, struct story_entry entry)
{
	story->ended[story->nended++ % STORY_ENDED] = entry;
}

/* Refusals for one reason share an entry until something else happens. A job that polls would else fill the timeline. */
static void refusal_add(struct story *story, const struct run *run)
{
	for (size_t back = 1; back <= story->refusals && back <= STORY_ENDED; back++) {
		struct run *own = &story->ended[(story->nended - back) % STORY_ENDED].run;

		if (strcmp(own->reason, run->reason) != 0)
			continue;
		own->count += run->count;
		own->held_ms = run->at_ms > own->at_ms ? run->at_ms - own->at_ms : 0;
		if (strcmp(own->owner, run->owner) != 0)
			strcpy(own->owner, "(several)");
		if (strcmp(own->host, run->host) != 0)
			*own->host = '\0';
		if (own->pid != run->pid)
			own->pid = 0;
		return;
	}
	ended_add(story, entry_make(story, run, true));
	story->refusals++;
}

/* Returns how long a freeze lasted that is reported as over at `end_ms`. A daemon that was down reports that late. */
static int64_t freeze_length(const struct run *freeze, int64_t end_ms)
{
	if (freeze->expires_ms && freeze->expires_ms < end_ms)
		end_ms = freeze->expires_ms;
	return end_ms > freeze->at_ms ? end_ms - freeze->at_ms : 0;
}

/* Ends the entry that `run` reports the end of, or makes one if its beginning was not read. */
static void end_add(struct story *story, const struct run *run, bool early)
{
	struct story_entry *entry = pending_find(story, run);

	if (entry)
		run_update(&entry->run, run);
	if (entry && run_is_freeze(run))
		entry->run.held_ms = freeze_length(&entry->run, run->at_ms);
	if (!early)
		ended_add(story, entry ? *entry : entry_make(story, run, false));
	if (entry)
		pending_remove(story, entry);
}

/* Begins a freeze, or extends the one in force. */
static void freeze_add(struct story *story, const struct run *run)
{
	struct story_entry *entry = pending_find(story, run);

	if (!entry) {
		pending_add(story, run, true);
	} else if (entry->run.expires_ms < run->at_ms) { /* its thaw was in a gap */
		*entry = entry_make(story, run, true);
	} else {
		entry->run.expires_ms = run->expires_ms;
		strcpy(entry->run.detail, run->detail);
	}
}

/* Confirms a hold or a freeze that the status has, or adds one that is older than the log. */
static void present_add(struct story *story, const struct run *run)
{
	struct story_entry *entry = pending_find(story, run);

	if (run->state == RUN_HELD && story->holders++ >= STORY_OPEN) {
		if (entry)
			pending_remove(story, entry);
	} else if (entry) {
		run_update(&entry->run, run);
		if (run->state == RUN_FROZEN && run->at_ms > entry->run.at_ms) /* extended */
			entry->run.held_ms += run->at_ms - entry->run.at_ms;
	} else {
		pending_add(story, run, false);
	}
}

void story_add(struct story *story, const struct run *run, bool early)
{
	if (run->state != RUN_REFUSED)
		story->refusals = 0;
	switch (run->state) {
	case RUN_REFUSED:
		if (!early)
			refusal_add(story, run);
		break;
	case RUN_WAITING:
		if (story->waiters++ < STORY_OPEN)
			pending_add(story, run, true);
		break;
	case RUN_GRANTED: pending_add(story, run, true); break;
	case RUN_FREEZING: freeze_add(story, run); break;
	case RUN_HELD:
	case RUN_FROZEN: present_add(story, run); break;
	default: end_add(story, run, early);
	}
}

static int order_compare(const void *left, const void *right)
{
	const struct story_entry *a = *(const struct story_entry *const *)left;
	const struct story_entry *b = *(const struct story_entry *const *)right;

	if (a->asked_ms != b->asked_ms)
		return a->asked_ms < b->asked_ms ? -1 : 1;
	return (a->order > b->order) - (a->order < b->order);
}

/* Shows an entry that is over, in place of the oldest if there are enough. */
static void over_show(struct story *story, const struct story_entry *entry)
{
	if (story->count < STORY_ENDED)
		story->shown[story->count++] = entry;
	else if (order_compare(&entry, &story->shown[0]) > 0)
		story->shown[0] = entry;
	qsort(story->shown, story->count, sizeof(*story->shown), order_compare);
}

void story_close(struct story *story, int64_t since_ms)
{
	const struct story_entry *const end = story->pending + story->npending;

	for (size_t i = 0; i < story->nended && i < STORY_ENDED; i++)
		over_show(story, &story->ended[i]);
	for (const struct story_entry *entry = story->pending; entry < end; entry++)
		if (!run_is_open(&entry->run) && entry->run.at_ms >= since_ms)
			over_show(story, entry);
	for (const struct story_entry *entry = story->pending; entry < end; entry++)
		if (run_is_open(&entry->run) && story->count < STORY_SHOWN)
			story->shown[story->count++] = entry;
	qsort(story->shown, story->count, sizeof(*story->shown), order_compare);
	story->omitted = (story->holders > STORY_OPEN ? story->holders - STORY_OPEN : 0) +
		(story->waiters > STORY_OPEN ? story->waiters - STORY_OPEN : 0);
}
