/* What lokt top makes of what the feed says. */
#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/duration.h"
#include "client/mount/mount.h"
#include "base/output.h"
#include "client/view/view.h"
#include "explain/cooldown.h"
#include "top.h"

#define MESSAGE_MS 5000
#define RATE_MS 1000 /* the least that a rate is worked out over */

static bool is_chosen(const struct top *top, const struct row *row)
{
	return strcmp(row->lock->name, top->chosen) == 0 && row->removed == top->chosen_removed;
}

const struct row *top_chosen(const struct top *top)
{
	const struct row *row = top->at < top->rows.count ? &top->rows.all[top->at] : NULL;

	return row && is_chosen(top, row) ? row : NULL;
}

const struct party *row_person(const struct row *row, size_t number)
{
	view_each(holder, row->lock, holders)
		if (number-- == 0)
			return holder;
	view_each(waiter, row->lock, waiters)
		if (number-- == 0)
			return waiter;
	return &nobody;
}

void top_choose(struct top *top, size_t at)
{
	const struct rows *rows = &top->rows;

	top->at = at < rows->count ? at : rows->count > 0 ? rows->count - 1 : 0;
	if (top->at >= rows->count)
		return;
	top->chosen_removed = rows->all[top->at].removed;
	snprintf(top->chosen, sizeof(top->chosen), "%s", rows->all[top->at].lock->name);
}

void top_say(struct top *top, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	vsnprintf(top->message, sizeof(top->message), format, args);
	va_end(args);
	text_clean(top->message);
	top->message_ms = monotonic_ms() + MESSAGE_MS;
}

/* Finds the chosen name among the rows. Gone: its neighbour is chosen, unless it is looked at, or a
 * question is open that should not slip to another. */
static void chosen_find(struct top *top)
{
	const struct rows *rows = &top->rows;
	size_t people;

	for (size_t i = 0; i < rows->count; i++) {
		if (!is_chosen(top, &rows->all[i]))
			continue;
		top->at = i;
		people = row_people(&rows->all[i]);
		if (top->person >= people)
			top->person = people > 0 ? people - 1 : 0;
		return;
	}
	if (top->page == PAGE_NAMES)
		top_choose(top, top->at);
}

static void trouble_again(struct top *top)
{
	const struct mount_view *status = top->rows.status;

	trouble_find(&top->trouble, status ? status->locks : NULL, status ? status->freezes : NULL,
		name_passes, top->filter);
}

void top_again(struct top *top)
{
	trouble_again(top);
	if (rows_again(&top->rows, top->filter, top->order))
		chosen_find(top);
}

/* Grants a second, over at least a second. */
static void rate_work_out(struct top *top)
{
	int64_t now = monotonic_ms(), passed = now - top->rate_ms;
	int64_t grants = top->rows.status->totals.grants;

	if (top->rate_ms != 0 && passed < RATE_MS)
		return;
	top->rate = top->rate_ms != 0 && grants >= top->grants
		? (double)(grants - top->grants) * 1000 / (double)passed
		: -1;
	top->grants = grants;
	top->rate_ms = now;
}

static void status_take(struct top *top, const char *text)
{
	struct mount_view *status = status_parse(text);

	if (status) {
		/* A mount that hangs must not hang the keys, so only a young hold gets a second look. */
		mount_keepers_add(top->mount, status->locks, 1000);
		next_runs_note(status);
	}
	if (status && rows_set(&top->rows, status, top->filter, top->order)) {
		chosen_find(top);
		rate_work_out(top);
	}
	trouble_again(top);
	top->heard_ms = monotonic_ms();
	feed_ready(&top->feed);
}

static void jobs_take(struct top *top, const char *text)
{
	trouble_finish(&top->trouble);
	top->trouble.records = records_parse(text);
	trouble_again(top);
}

/* Says what came of a request. */
static void done_say(struct top *top, const char *text)
{
	char verb[16] = "", name[512] = "", spelt[DURATION_TEXT];
	int64_t number = 0;
	int err = EIO;

	sscanf(text, "%d %15s %" SCNd64 " %511[^\n]", &err, verb, &number, name);
	duration_spell(spelt, number);
	if (err == EACCES || err == EPERM)
		top_say(top, "%s is not yours; only its user or an admin can change it", name);
	else if (err == ESTALE || err == ENOENT)
		top_say(top, "%s: it had ended already", name);
	else if (err == EINVAL && strchr(name, '/') && !spelling_is_path(name))
		top_say(top, "cannot %s %s: it is not in run/ or files/; end its holder", verb,
			name);
	else if (err == EEXIST)
		top_say(top,
			"%s is already frozen for longer; to shorten that freeze, use lokt freeze",
			name);
	else if (err != 0)
		top_say(top, "%s: %s", name, strerror(err));
	else if (strcmp(verb, "break") == 0)
		top_say(top, "token %" PRId64 " of %s %s", number, name,
			top->rows.status && top->rows.status->cluster
				? "ends when its host confirms or is gone"
				: "is broken");
	else if (strcmp(verb, "freeze") == 0)
		top_say(top, "%s is frozen for %s", name, spelt);
	else
		top_say(top, "the freeze of %s is lifted", name);
}

int top_news(struct top *top, enum news kind, char *text)
{
	switch (kind) {
	case NEWS_STATUS: status_take(top, text); break;
	case NEWS_JOBS: jobs_take(top, text); break;
	case NEWS_EVENT: recent_add(&top->recent, text); break;
	case NEWS_WRITABLE: top->writable = *text == '1'; break;
	case NEWS_DONE: done_say(top, text); break;
	case NEWS_END: return atoi(text) ? atoi(text) : EIO;
	}
	return 0;
}
