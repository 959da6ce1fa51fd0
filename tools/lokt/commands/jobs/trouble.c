/* See trouble.h. */
#include "trouble.h"

#include "base/duration.h"
#include "base/prose.h"
#include "base/str.h"
#include "base/user.h"
#include "cause.h"
#include "client/mount/caller.h"
#include "client/records.h"
#include "client/view/view.h"
#include "core/base/word.h"
#include "explain/why/advice.h"
#include "explain/why/reasons.h"
#include "words.h"

struct search {
	bool (*passes)(const char *name, const char *filter);
	const char *filter;
};

static bool row_is_wanted(const struct job_row *row, const void *context)
{
	const struct search *search = context;

	return row->trouble && search->passes(row->name, search->filter);
}

static bool records_have_trouble(const struct records *records)
{
	view_each(record, records, jobs)
		if (record->trouble)
			return true;
	return false;
}

void trouble_find(struct trouble *trouble, const struct lock_view *locks,
	const struct freeze_view *freezes, bool (*passes)(const char *name, const char *filter),
	const char *filter)
{
	struct job_rows *rows = &trouble->rows;

	job_rows_finish(rows);
	if (records_have_trouble(trouble->records) &&
		job_rows_make(rows, trouble->records, locks, freezes))
		job_rows_select(rows, row_is_wanted, &(struct search){passes, filter});
}

void trouble_finish(struct trouble *trouble)
{
	job_rows_finish(&trouble->rows);
	view_free(trouble->records);
	trouble->records = NULL;
}

void trouble_print(const struct trouble *trouble)
{
	for (size_t i = 0; i < trouble->rows.count; i++) {
		const struct job_row *row = &trouble->rows.all[i];
		const char *last = "it has seen none";

		if (row->success_ms)
			last = str_if(row->success_ms <= row->now_ms, "the last was %s",
				job_words_of(row).last_ok);
		prose("%s\n", job_trouble_text(row));
		prose_item("  watch   ", "expects a success every %s%s\n",
			duration_text(row->record->watch.overdue_ms), str_opt("; ", last));
	}
}

static const char *user_text(const struct job_row *row)
{
	char user[USER_TEXT];

	user_spell(user, row->record->uid);
	return str("%s", user);
}

/* Suggests --forget for an overdue job that no longer starts. The --forget of an admin or of the declaration's owner
 * ends all users' watches, so they get this advice only if just one user has the job. */
static void forget_advise(
	const struct job_row *row, struct advice *advice, const struct reasons *reasons)
{
	const bool own = row->record->uid == reasons->caller.uid;
	const bool alone = reasons->role >= ROLE_OWNER ? !row->ambiguous : own;

	if (alone && !row->record->declared && row->verdict == VERDICT_OVERDUE &&
		cause_find(row).kind == CAUSE_NOT_STARTED)
		advice_add(advice,
			str("ends the watch%s, if the job is retired",
				str_if(!own, " of %s", user_text(row))),
			"lokt jobs --forget %s", row->name);
}

/* Suggests --ack if the caller may acknowledge this job. If several users have the job and the caller may acknowledge
 * them all, adds --user, so that the command affects only this row. */
static void ack_advise(
	const struct job_row *row, struct advice *advice, const struct reasons *reasons)
{
	static const char does[] = "ends the alert until it fails again";
	const bool any = reasons->role >= ROLE_MEMBER;
	char word[WORD_QUOTED];

	if (any && row->ambiguous)
		advice_add(advice, does, "lokt jobs --ack %s --user %s", row->name,
			word_quote(word, user_text(row)));
	else if (any || row->record->uid == reasons->caller.uid)
		advice_add(advice, does, "lokt jobs --ack %s", row->name);
}

void trouble_advise(
	const struct trouble *trouble, struct advice *advice, const struct reasons *reasons)
{
	const struct job_rows *rows = &trouble->rows;

	if (rows->count == 0)
		return;
	advice_add(advice, "shows its last runs and refusals", "lokt stats %s", rows->all->name);
	for (size_t i = 0; i < rows->count; i++)
		if (!rows->all[i].lost) /* --ack cannot end that trouble */
			ack_advise(&rows->all[i], advice, reasons);
	for (size_t i = 0; i < rows->count; i++)
		forget_advise(&rows->all[i], advice, reasons);
}
