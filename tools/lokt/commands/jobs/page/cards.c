/* See cards.h. */
#include "cards.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

#include "base/output.h"
#include "base/str.h"
#include "client/declared.h"
#include "client/freeze.h"
#include "client/view/view.h"
#include "commands/jobs/words.h"
#include "commands/stats/cell.h"
#include "core/base/word.h"
#include "explain/party.h"

/* A card lists at most this many holders, and as many waiters and freezes. */
#define LISTED 8
#define BRIEF_LISTED 1
#define BRIEF_DESCRIPTION 80 /* bytes */

/* The state of a card's list of holders, waiters or freezes, while it is printed. */
struct card_list {
	const char *part; /* the name of the HTML template for one item */
	size_t count;     /* the number of items so far, including those left out */
};

static size_t listed_most(const struct cards *cards)
{
	return cards->brief ? BRIEF_LISTED : LISTED;
}

static void item_put(const struct cards *cards, struct card_list *list, const struct origin *by,
	int64_t ms, const char *scope, const char *reason)
{
	char time[CELL_TEXT];

	if (list->count++ >= listed_most(cards))
		return;
	cell_duration(time, ms);
	const char *who = str("%s%s", who_text(by), host_text(by));

	MARKUP(cards->markup, list->part, {"who", who}, {"time", time}, {"scope", scope},
		{"reason", reason}, {"place", numeral_of(list->count).text});
}

static void party_put(
	const struct cards *cards, struct card_list *list, const struct party *party, int64_t ms)
{
	item_put(cards, list, &party->by, ms, view_count(party->group) > 1 ? party->names : "",
		party->reason);
}

static void list_end(const struct cards *cards, const struct card_list *list)
{
	if (list->count > listed_most(cards))
		MARKUP(cards->markup, "unlisted",
			{"count", numeral_of(list->count - listed_most(cards)).text});
}

static void claims_put(const struct cards *cards, const struct job_row *row)
{
	struct card_list holders = {"holder", 0}, waiters = {"waiter", 0};

	view_each(holder, row->lock, holders)
		party_put(cards, &holders, holder, holder->age_ms);
	list_end(cards, &holders);
	view_each(waiter, row->lock, waiters)
		party_put(cards, &waiters, waiter, waiter->waited_ms);
	list_end(cards, &waiters);
}

/* Returns the next freeze on the row's lock after `freeze`; start with NULL. A lock that is not in use has no entry in
 * the status, so its freezes are looked up among those on a prefix or on @all. */
static const struct freeze_view *freeze_next(
	const struct cards *cards, const struct job_row *row, const struct freeze_view *freeze)
{
	if (row->lock != &no_lock)
		return freeze ? freeze->next : row->lock->freezes;
	return policy_freeze_next(&cards->rows->policy, row->name, freeze);
}

static void freezes_put(const struct cards *cards, const struct job_row *row)
{
	struct card_list freezes = {"freeze", 0};

	for (const struct freeze_view *freeze = NULL; (freeze = freeze_next(cards, row, freeze));)
		item_put(cards, &freezes, &freeze->by, freeze->left_ms,
			str_join(", ", freeze->wide ? freeze->name : "", freeze->label),
			freeze->reason);
	list_end(cards, &freezes);
}

static void description_spell(char out[DESCRIPTION_TEXT], const struct job_row *row, bool brief)
{
	size_t len = BRIEF_DESCRIPTION;

	snprintf(out, DESCRIPTION_TEXT, "%s", row->declared ? row->declared->description : "");
	if (!brief || strlen(out) <= len)
		return;
	while (len > 0 && (out[len] & 0xc0) == 0x80) /* inside a UTF-8 character */
		len--;
	strcpy(out + len, "…");
}

static void card_put(const struct cards *cards, size_t index)
{
	const struct job_row *row = &cards->rows->all[index];
	const void *mark = str_mark();
	const struct job_words words = job_words_of(row);
	const char *runs = job_runs_text(row->runs, SIZE_MAX, true);
	char description[DESCRIPTION_TEXT], name[WORD_QUOTED];

	description_spell(description, row, cards->brief);
	MARKUP(cards->markup, "card", {"index", numeral_of(index).text}, {"title", words.title},
		{"state", words.state}, {"description", description}, {"now", words.now});
	claims_put(cards, row);
	if (row->freeze)
		freezes_put(cards, row);
	MARKUP(cards->markup, "card-end", {"runs", runs}, {"last_ok", words.last_ok},
		{"lokt", advice_lokt()}, {"name", word_quote(name, row->name)});
	str_release(mark);
}

void cards_put(const struct cards *cards, size_t count)
{
	assert(count <= cards->rows->count);
	if (count == 0)
		return;
	markup_put(cards->markup, "cards", NULL);
	for (size_t i = 0; i < count; i++)
		card_put(cards, i);
	markup_put(cards->markup, "cards-end", NULL);
}
