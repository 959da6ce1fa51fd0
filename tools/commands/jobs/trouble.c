/* See trouble.h. */
#include "trouble.h"

#include "base/duration.h"
#include "base/json.h"
#include "base/prose.h"
#include "base/str.h"
#include "cause.h"
#include "client/caller.h"
#include "core/base/word.h"
#include "explain/advice.h"
#include "words.h"

static bool records_have_trouble(const cJSON *records)
{
	json_each(record, records, "jobs")
		if (json_true(record, "trouble"))
			return true;
	return false;
}

void trouble_find(struct trouble *trouble, const cJSON *status,
	bool (*passes)(const char *name, const char *filter), const char *filter)
{
	struct job_rows *rows = &trouble->rows;
	size_t kept = 0;

	job_rows_finish(rows);
	if (!records_have_trouble(trouble->records) ||
		!job_rows_make(rows, trouble->records, status))
		return;
	for (size_t i = 0; i < rows->count && rows->all[i].trouble; i++)
		if (passes(rows->all[i].name, filter))
			rows->all[kept++] = rows->all[i];
	rows->count = kept;
}

void trouble_finish(struct trouble *trouble)
{
	job_rows_finish(&trouble->rows);
	cJSON_Delete(trouble->records);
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
		prose("  watch   expects a success every %s%s\n",
			duration_text(json_int(row->watch, "overdue_ms", 0)), str_opt("; ", last));
	}
}

/* An admin's --forget would also end the watches of other users, so it is advised only for a name with one user. */
static bool may_be_retired(const struct job_row *row, const struct caller *caller)
{
	const bool alone = caller->admin ? !row->ambiguous : caller_is_user(caller, row->record);

	return alone && !json_true(row->record, "declared") && row->health == HEALTH_OVERDUE &&
		cause_find(row).kind == CAUSE_NOT_STARTED;
}

/* Only the daemon knows a declaration's members. Without --user an admin would acknowledge the jobs of all users. */
static void ack_advise(
	const struct job_row *row, struct advice *advice, const struct caller *caller)
{
	static const char does[] = "ends the alert until it fails again";
	const bool governs =
		caller->admin || (row->declared && caller_is_user(caller, row->declared));
	char user[USER_TEXT], word[WORD_QUOTED];

	user_spell(user, json_int(row->record, "uid", -1));
	if (governs && row->ambiguous)
		advice_add(advice, does, "lokt jobs --ack %s --user %s", row->name,
			word_quote(word, user));
	else if (governs || caller_is_user(caller, row->record))
		advice_add(advice, does, "lokt jobs --ack %s", row->name);
}

void trouble_advise(
	const struct trouble *trouble, struct advice *advice, const struct caller *caller)
{
	const struct job_rows *rows = &trouble->rows;

	if (rows->count > 0)
		advice_add(advice, "shows its last runs and refusals", "lokt stats %s",
			rows->all->name);
	for (size_t i = 0; i < rows->count; i++)
		ack_advise(&rows->all[i], advice, caller);
	for (size_t i = 0; i < rows->count; i++)
		if (may_be_retired(&rows->all[i], caller))
			advice_add(advice, "ends the watch, if the job is retired",
				"lokt jobs --forget %s", rows->all[i].name);
}
