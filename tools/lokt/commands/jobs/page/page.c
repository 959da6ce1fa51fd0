/* See page.h. */
#include "page.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/duration.h"
#include "base/moment.h"
#include "base/output.h"
#include "base/str.h"
#include "cards.h"
#include "chart.h"
#include "client/declared.h"
#include "client/mount/mount.h"
#include "client/records.h"
#include "client/mount/timed_call.h"
#include "client/view/view.h"
#include "core/base/spec.h"
#include "core/base/text.h"
#include "explain/frozen.h"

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

static void freezes_put(struct markup *markup, const struct job_rows *rows)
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
	freezes_put(markup, page->rows);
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
		bare.failure = str(
			"cannot read the log for the timeline: %s; to find the cause: %s doctor",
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
