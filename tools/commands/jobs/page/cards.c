/* See cards.h. */
#include "cards.h"

#include <assert.h>
#include <string.h>

#include "base/json.h"
#include "base/output.h"
#include "client/cluster.h"
#include "client/declared.h"
#include "client/freeze.h"
#include "client/label.h"
#include "commands/jobs/words.h"
#include "commands/stats/cell.h"
#include "core/base/word.h"

#define LISTED 8 /* holders of a card, and as many waiters and freezes */
#define BRIEF_LISTED 1
#define BRIEF_DESCRIPTION 80 /* bytes */

/* One of a card's three lists. */
struct list {
	const char *part; /* that prints an item */
	const char *time; /* the item's member with its duration */
	size_t count;     /* of the items so far, also those left out */
};

static size_t listed_most(const struct cards *cards)
{
	return cards->brief ? BRIEF_LISTED : LISTED;
}

static void item_put(const struct cards *cards, struct list *list, const cJSON *item)
{
	const char *reason = json_text(item, "reason"), *label = json_text(item, "label");
	char who[JOB_TEXT], time[CELL_TEXT], scope[JOB_TEXT] = "";

	if (list->count++ >= listed_most(cards))
		return;
	snprintf(who, sizeof(who), "%s", who_of(item).text);
	host_append(who, sizeof(who), item);
	cell_duration(time, json_int(item, list->time, 0));
	if (json_count(item, "names") > 1 || freeze_is_wide(json_text(item, "name")))
		json_names(scope, sizeof(scope), item);
	if (*label)
		text_append(scope, sizeof(scope), "%s%s", *scope ? ", " : "", label);
	MARKUP(cards->markup, list->part, {"who", who}, {"time", time}, {"scope", scope},
		{"reason", reason}, {"place", numeral_of(list->count).text});
}

static void list_end(const struct cards *cards, const struct list *list)
{
	if (list->count > listed_most(cards))
		MARKUP(cards->markup, "unlisted",
			{"count", numeral_of(list->count - listed_most(cards)).text});
}

static void claims_put(const struct cards *cards, const struct job_row *row)
{
	struct list holders = {"holder", "age_ms", 0}, waiters = {"waiter", "waited_ms", 0};

	json_each(holder, row->lock, "holders")
		item_put(cards, &holders, holder);
	list_end(cards, &holders);
	json_each(waiter, row->lock, "waiters")
		item_put(cards, &waiters, waiter);
	list_end(cards, &waiters);
}

/* A name that is not in use has no entry in the status, and only the wide freezes. */
static void freezes_put(const struct cards *cards, const struct job_row *row)
{
	const cJSON *status = row->lock ? row->lock : cards->sample->status;
	struct list freezes = {"freeze", "remaining_ms", 0};

	freezes_each(freeze, status)
		if (row->lock ||
			job_row_is_covered(row, cards->sample->records, json_text(freeze, "name"),
				json_true(freeze, "spares")))
			item_put(cards, &freezes, freeze);
	list_end(cards, &freezes);
}

static void description_spell(char out[DESCRIPTION_TEXT], const struct job_row *row, bool brief)
{
	size_t len = BRIEF_DESCRIPTION;

	snprintf(out, DESCRIPTION_TEXT, "%s", json_text(row->declared, "description"));
	if (!brief || strlen(out) <= len)
		return;
	while (len > 0 && (out[len] & 0xc0) == 0x80) /* within a letter */
		len--;
	strcpy(out + len, "…");
}

static void card_put(const struct cards *cards, size_t index)
{
	const struct job_row *row = &cards->rows->all[index];
	char description[DESCRIPTION_TEXT], runs[JOB_TEXT], name[WORD_QUOTED];
	struct job_words words;

	job_words_make(&words, row);
	job_runs_spell(runs, row->runs, JOB_TEXT, true);
	description_spell(description, row, cards->brief);
	MARKUP(cards->markup, "card", {"index", numeral_of(index).text},
		{"health", health_word(row->health)}, {"title", words.title},
		{"state", words.state}, {"description", description}, {"now", words.now});
	claims_put(cards, row);
	if (row->freeze)
		freezes_put(cards, row);
	MARKUP(cards->markup, "card-end", {"runs", runs}, {"last_ok", words.last_ok},
		{"lokt", advice_lokt()}, {"name", word_quote(name, row->name)});
}

void cards_put(const struct cards *cards, const char *heading, size_t first, size_t end)
{
	assert(first <= end && end <= cards->rows->count);
	if (first == end)
		return;
	markup_put(cards->markup, heading, NULL);
	for (size_t i = first; i < end; i++)
		card_put(cards, i);
	markup_put(cards->markup, "cards-end", NULL);
}
