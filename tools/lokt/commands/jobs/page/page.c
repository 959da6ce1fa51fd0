/* See page.h. */
#include "page.h"

#include <assert.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/duration.h"
#include "base/moment.h"
#include "base/output.h"
#include "base/str.h"
#include "chart.h"
#include "client/declared.h"
#include "client/mount/mount.h"
#include "client/mount/timed_call.h"
#include "client/view/view.h"
#include "commands/jobs/rows.h"
#include "commands/jobs/words.h"
#include "commands/stats/cell.h"
#include "core/base/spec.h"
#include "core/base/text.h"
#include "core/base/word.h"
#include "explain/frozen.h"
#include "explain/party.h"
#include "markup.h"

/* ---- the cards ---- */

/* Prints a card, which is a box on the web page, for each job in trouble. A card repeats the job's row of the board, and
 * lists its lock's holders, waiters and freezes. */

struct cards {
	struct markup *markup;
	/* The board's rows. The cards show their declarations' descriptions, if descriptions_read() has noted those. */
	const struct job_rows *rows;
	/* True to shorten each card's description and lists, so that the page stays small. */
	bool brief;
};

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

/* Prints a card on the web page for each of the first `count` rows. A card's HTML anchor contains the index of its
 * row. */
static void cards_put(const struct cards *cards, size_t count)
{
	assert(count <= cards->rows->count);
	if (count == 0)
		return;
	markup_put(cards->markup, "cards", NULL);
	for (size_t i = 0; i < count; i++)
		card_put(cards, i);
	markup_put(cards->markup, "cards-end", NULL);
}

/* ---- the page ---- */

#define DAY_MS (24LL * 3600 * 1000)
#define PAGE_BYTES 1900000 /* a page that would be larger loses detail */
#define PATIENCE_MS 120000 /* the time limit for reading the log and the descriptions */
#define LINE_TEXT 256
#define FREEZES_LISTED 8

/* A page, and the level of detail with which to print it. */
struct page_variant {
	const struct page *page;
	const struct lanes *lanes; /* NULL: there is no timeline */
	const char *failure;       /* why the log could not be read, or NULL */
	size_t lane_bytes;         /* the most bytes for the SVG of each lane */
	size_t shown;              /* how many of the rows are printed */
	bool brief;                /* see cards::brief */
};

struct counts {
	size_t trouble, acked, watched, held, waiting, frozen; /* numbers of rows */
	size_t unmatched; /* the number of the page's patterns that match no row */
};

/* Returns true if no job matches `pattern`. Returns false if the mount is down, because its jobs are then unknown. */
static bool is_unmatched(const struct page *page, const char *pattern)
{
	for (size_t i = 0; i < page->rows->count; i++)
		if (pattern_matches(pattern, page->rows->all[i].name))
			return false;
	return page->sample->records != NULL;
}

static struct counts counts_of(const struct page *page)
{
	const struct job_rows *rows = page->rows;
	struct counts counts = {0};

	for (int i = 0; i < page->npatterns; i++)
		counts.unmatched += is_unmatched(page, page->patterns[i]);
	for (size_t i = 0; i < rows->count; i++) {
		const struct job_row *row = &rows->all[i];

		counts.trouble += row->trouble;
		counts.acked += row->acked;
		counts.watched += row->record->watched;
		counts.held += row->lock->nholders > 0;
		counts.waiting += row->lock->nwaiters > 0;
		counts.frozen += row->freeze != NULL;
	}
	return counts;
}

/* Writes the page's headline to `out`. Returns its tone, which selects its style: "good", "plain" or "bad". */
static const char *verdict_spell(
	char out[LINE_TEXT], const struct page *page, const struct counts *counts)
{
	const char *selected = page->npatterns > 0 ? "selected " : "";

	if (!page->sample->records) {
		strcpy(out, "The mount is down or not ready");
	} else if (!page->sample->current) {
		strcpy(out, "This host is cut off");
	} else if (page->sample->refuses) {
		strcpy(out, "No job can start");
	} else if (counts->trouble > 0) {
		snprintf(out, LINE_TEXT, "%zu job%s in trouble", counts->trouble,
			counts->trouble == 1 ? "" : "s");
	} else if (page->wanting > 0) {
		snprintf(out, LINE_TEXT, "%zu %s a watch", page->wanting,
			page->wanting == 1 ? "job lacks" : "jobs lack");
	} else if (counts->unmatched > 0) {
		snprintf(out, LINE_TEXT, "%zu %s no job", counts->unmatched,
			counts->unmatched == 1 ? "name matches" : "names match");
	} else if (counts->acked > 0) {
		snprintf(out, LINE_TEXT, "No %sjob in trouble, %zu acknowledged", selected,
			counts->acked);
		return "plain";
	} else if (counts->watched > 0) {
		snprintf(out, LINE_TEXT, "%s watched jobs are well",
			*selected ? "The selected" : "All");
		return "good";
	} else if (page->rows->count > 0) {
		snprintf(out, LINE_TEXT, "No %sjob is watched", selected);
		return "plain";
	} else {
		strcpy(out, "No jobs to show");
		return "plain";
	}
	return "bad";
}

/* Returns the name of the mount's cluster or host, or "" if the mount is down. */
static const char *place_of(const struct mount_view *status)
{
	if (!status)
		return "";
	return status->cluster ? status->cluster->name : status->host;
}

static void head_put(struct markup *markup, const struct page *page, const struct counts *counts)
{
	const char *place = place_of(page->sample->status);
	char verdict[LINE_TEXT], made[MOMENT_TEXT], stamp[MOMENT_STAMP];
	const char *tone = verdict_spell(verdict, page, counts);
	const int64_t now_ms = moment_now_ms();

	moment_spell(made, now_ms);
	moment_stamp(stamp, now_ms);
	MARKUP(markup, "head", {"verdict", verdict}, {"tone", tone}, {"place", place},
		{"made", made}, {"stamp", stamp});
	if (page->rows->count > 0)
		MARKUP(markup, "counts", {"jobs", numeral_of(page->rows->count).text},
			{"watched", numeral_of(counts->watched).text},
			{"held", numeral_of(counts->held).text},
			{"waiting", numeral_of(counts->waiting).text},
			{"frozen", numeral_of(counts->frozen).text});
	markup_put(markup, "head-end", NULL);
}

/* Prints the template `part` with a list of the page's patterns. If `unmatched` is true, it lists only those that match
 * no job. Prints nothing if the list is empty. */
static void patterns_put(
	struct markup *markup, const struct page *page, const char *part, bool unmatched)
{
	struct text list = {0};

	for (int i = 0; i < page->npatterns; i++)
		if (!unmatched || is_unmatched(page, page->patterns[i]))
			text_printf(&list, "%s%s", list.len ? ", " : "", page->patterns[i]);
	if (list.len > 0)
		MARKUP(markup, part, {"patterns", str("%.*s", (int)list.len, list.data)});
	text_finish(&list);
}

static void hosts_put(struct markup *markup, const struct cluster_view *cluster)
{
	char silent[DURATION_TEXT], note[LINE_TEXT];

	markup_put(markup, "hosts", NULL);
	view_each(host, cluster, hosts) {
		duration_spell(silent, host->silent_ms);
		*note = '\0';
		if (host->self)
			strcpy(note, "made this page");
		else if (host->silent || host->gone)
			snprintf(note, sizeof(note), "for %s", silent);
		MARKUP(markup, "host", {"name", host->name}, {"state", host->state},
			{"note", note});
	}
	markup_put(markup, "hosts-end", NULL);
}

static void wide_freezes_put(struct markup *markup, const struct job_rows *rows)
{
	const int more = (int)rows->nwide - FREEZES_LISTED;

	for (size_t i = 0; i < rows->nwide && i < FREEZES_LISTED; i++)
		MARKUP(markup, "wide-freeze", {"text", freeze_sentence(rows->wide[i])});
	if (more > 0)
		MARKUP(markup, "wide-freeze",
			{"text", str("and %d more; lokt jobs lists them", more)});
}

static void page_variant_put(struct markup *markup, const struct page_variant *variant)
{
	const struct page *page = variant->page;
	const struct sample *sample = page->sample;
	const struct counts counts = counts_of(page);
	struct job_rows shown = *page->rows;
	struct cards cards = {markup, &shown, variant->brief};

	shown.count = variant->shown;
	head_put(markup, page, &counts);
	patterns_put(markup, page, "filter", false);
	patterns_put(markup, page, "unmatched", true);
	if (!sample->current)
		MARKUP(markup, sample->records ? "cut-off" : "notice", {"text", sample->said});
	if (sample->refuses)
		MARKUP(markup, "notice", {"text", sample->said});
	if (variant->failure)
		MARKUP(markup, "notice", {"text", variant->failure});
	wide_freezes_put(markup, page->rows);
	cards_put(&cards, MIN(counts.trouble, shown.count));
	if (sample->status && sample->status->cluster)
		hosts_put(markup, sample->status->cluster);
	if (page->rows->count > 0)
		chart_put(markup, &shown, variant->lanes, variant->lane_bytes);
	if (shown.count < page->rows->count)
		MARKUP(markup, "omitted",
			{"count", numeral_of(page->rows->count - shown.count).text},
			{"lokt", advice_lokt()});
	if (sample->current && page->rows->count == 0 && page->npatterns == 0)
		MARKUP(markup, "empty", {"lokt", advice_lokt()});
	if (page->more > 0)
		MARKUP(markup, "more", {"count", numeral_of(page->more).text},
			{"lokt", advice_lokt()});
	markup_put(markup, "end", NULL);
}

static size_t page_variant_size(const struct page_variant *variant)
{
	struct markup counter = {0};

	page_variant_put(&counter, variant);
	return counter.size;
}

/* Chooses the detail with which a page fits into PAGE_BYTES. It measures the page with minimal lanes, and then divides the rest
 * among the lanes. If that is not enough it leaves out the last rows, since the jobs in trouble come first. */
static void page_variant_fit(struct page_variant *variant)
{
	variant->shown = variant->page->rows->count;
	size_t size = page_variant_size(variant);

	if (size > PAGE_BYTES * 3 / 4) {
		variant->brief = true;
		size = page_variant_size(variant);
	}
	while (size > PAGE_BYTES && variant->shown > 0) {
		variant->shown = (size_t)((uint64_t)variant->shown * (PAGE_BYTES * 49 / 50) / size);
		size = page_variant_size(variant);
	}
	variant->lane_bytes = (PAGE_BYTES - MIN(size, PAGE_BYTES)) / MAX(variant->shown, 1);
}

/* Returns the page's HTML, which the caller frees, or NULL with errno set. */
static char *page_write(const struct page *page, const struct lanes *lanes)
{
	struct page_variant variant = {.page = page, .lanes = lanes};
	char *text = NULL;
	size_t size;

	page_variant_fit(&variant);
	struct markup markup = {.out = open_memstream(&text, &size)};

	if (!markup.out)
		return NULL;
	page_variant_put(&markup, &variant);
	if (fclose(markup.out) == 0 && text && size >= markup.size)
		return text;
	free(text);
	errno = ENOMEM;
	return NULL;
}

/* Notes the description of each declaration. */
static void descriptions_read(struct records *records, const struct mount *mount)
{
	char text[DESCRIPTION_TEXT];

	view_each(declared, records, declared) {
		declared_description(text, mount, declared);
		declared->description = str("%s", text);
	}
}

/* Reads the timeline and returns the page's HTML, or NULL with errno set. Runs in the child process of timed_call_with().
 * The child exits afterwards, so this function need not free its memory. */
static char *writer_run(const void *data)
{
	static struct lanes lanes; /* too large for a small stack */
	const struct page *page = data;
	struct mount mount;

	if (mount_look(&mount, page->where) != 0) {
		errno = ENOTCONN;
		return NULL;
	}
	if (page->sample->current)
		descriptions_read(page->sample->records, &mount);
	lanes.to_ms = page->sample->status->now_ms;
	lanes.from_ms = page->since_ms ? *page->since_ms : lanes.to_ms - DAY_MS;
	lanes.from_ms = MIN(lanes.from_ms, lanes.to_ms - LANE_COLUMNS);
	lanes.starts_with_log = !page->since_ms;
	lanes.query.since_ms = page->since_ms ? lanes.from_ms : 0;
	errno = lanes_read(&lanes, &mount, page->rows);
	return errno ? NULL : page_write(page, &lanes);
}

bool page_print(const struct page *page)
{
	struct page_variant bare = {.page = page};
	struct markup markup = {.out = stdout};
	char *text =
		page->rows->count > 0 ? timed_call_with(PATIENCE_MS, -1, writer_run, page) : NULL;

	if (page->rows->count > 0 && !text) {
		bare.failure = offer(
			"cannot read the log for the timeline: %s; to find the cause:\t%s doctor",
			strerror(errno), advice_lokt());
		say("%s", bare.failure);
	}
	if (text) {
		fputs(text, stdout);
	} else {
		page_variant_fit(&bare);
		page_variant_put(&markup, &bare);
	}
	free(text);
	return page->sample->current && !bare.failure;
}
