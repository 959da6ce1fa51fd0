/* See log_words.h. */
#include "log_words.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "duration.h"
#include "scan.h"

/* Appends two blanks and the formatted text, cutting it at the end of the room. */
[[gnu::format(printf, 2, 3)]] static void out_add(char *out, const char *format, ...)
{
	size_t len = strlen(out);
	va_list args;

	if (len && len + 3 < ENTRY_TEXT) {
		memcpy(out + len, "  ", 3);
		len += 2;
	}
	va_start(args, format);
	vsnprintf(out + len, ENTRY_TEXT - len, format, args);
	va_end(args);
}

static bool is(struct log_value value, const char *text)
{
	return strcmp(value.text, text) == 0;
}

static void number_add(char *out, const char *words, struct log_value value)
{
	if (value.number >= 0)
		out_add(out, "%s %" PRId64, words, value.number);
}

static void user_add(char *out, const char *words, struct log_value user)
{
	if (*user.text)
		out_add(out, "%s %s", words, user.text);
	else if (user.number >= 0)
		out_add(out, "%s uid %" PRId64, words, user.number);
}

static void by_add(char *out, const struct log_words *entry)
{
	user_add(out, "by", entry->by_uid);
}

static void process_add(char *out, const struct log_words *entry)
{
	const char *host = *entry->host.text ? entry->host.text : "a former host";

	if (entry->host_id.number <= 0)
		number_add(out, "pid", entry->pid);
	else if (entry->pid.number > 0)
		out_add(out, "pid %" PRId64 " on %s", entry->pid.number, host);
	else
		out_add(out, "host %s", host);
}

static void jump_add(char *out, const struct log_words *entry)
{
	if (is(entry->event, "token-jump"))
		number_add(out, "to", entry->next_token);
}

static void slots_add(char *out, const struct log_words *entry)
{
	if (*entry->slot_list.text)
		out_add(out, "slots %.64s", entry->slot_list.text);
	else if (entry->slot.number >= 0)
		number_add(out, "slot", entry->slot);
	else if (entry->take.number > 1)
		out_add(out, "%" PRId64 " slots", entry->take.number);
}

const char *refusal_of_terms(const char *reason)
{
	if (strcmp(reason, "declared") == 0)
		return "the declaration excludes this user";
	return strcmp(reason, "slots") == 0 ? "wrong --slots" : NULL;
}

static void reason_add(char *out, const struct log_words *entry)
{
	const char *terms = refusal_of_terms(entry->reason.text);

	if (entry->cooldown.number > 0)
		out_add(out, "%scooldown", is(entry->reason, "held") ? "" : "timeout in the ");
	else if (*entry->reason.text)
		out_add(out, "%.64s", terms ? terms : entry->reason.text);
}

/* Adds `signal N` if the signal is the outcome that a job has reported, and `by signal N` if it has killed the holder or the server. */
static void signal_add(char *out, const struct log_words *entry)
{
	const bool outcome = is(entry->event, "release") || is(entry->event, "outcome") ||
		entry->told.number > 0;

	number_add(out, outcome ? "signal" : "by signal", entry->signal);
}

/* Says that a grant was given back unused, or whose job was acknowledged or forgotten. */
static void job_add(char *out, const struct log_words *entry)
{
	const struct log_value user = entry->job_uid.number >= 0 ? entry->job_uid : entry->uid;

	if (entry->returned.number > 0)
		out_add(out, "given back unused");
	if (is(entry->event, "ack"))
		user_add(out, "the trouble of", user);
	else if (is(entry->event, "job-forget") && entry->all.number > 0)
		out_add(out, "the watch and the runs of all users");
	else if (is(entry->event, "job-forget"))
		user_add(out, "the watch and the runs of", user);
}

static void count_add(char *out, const struct log_words *entry)
{
	if (entry->count.number != 1)
		number_add(out, "times", entry->count);
}

/* An offset from 2^53 on may be rounded, so it is written with an exponent and does not look exact. */
static int offset_spell(char *out, const char *before, double offset)
{
	return snprintf(out, RANGE_TEXT / 2, offset < 0x1p53 ? "%s%.0f" : "%s%.6g", before, offset);
}

void byte_range_spell(char out[RANGE_TEXT], double start, double last)
{
	const double first = start < 0 ? 0 : start;

	if (start < 0 && last < 0)
		*out = '\0';
	else if (first == last && last < 0x1p53)
		offset_spell(out, "byte ", first);
	else if (last < 0)
		strcpy(out + offset_spell(out, "bytes ", first), "-end");
	else
		offset_spell(out + offset_spell(out, "bytes ", first), "-", last);
}

/* Adds the bytes, the mode and the kind of a lock. */
static void manner_add(char *out, const struct log_words *entry)
{
	const bool shared = is(entry->mode, "shared");
	char range[RANGE_TEXT];

	byte_range_spell(range, (double)entry->start.number, (double)entry->end.number);
	if (*range)
		out_add(out, "%s", range);
	if (is(entry->event, "convert"))
		out_add(out, "to %s", shared ? "shared" : "exclusive");
	else if (shared)
		out_add(out, "shared");
	if (is(entry->kind, "lease") || is(entry->kind, "flock") || is(entry->kind, "fcntl"))
		out_add(out, "%s", entry->kind.text);
}

static void detail_add(char *out, const struct log_words *entry)
{
	if (is(entry->event, "outcome"))
		out_add(out, "its job keeps the lock");
	if (*entry->detail.text)
		out_add(out, "%.128s", entry->detail.text);
}

#define KEY(name) .key = #name, .offset = offsetof(struct log_words, name)

/* How each member of a log entry is printed, in the order of the output. A row with only a key prints nothing itself, though the
 * `add` function of another row may use its value. */
static const struct spelling {
	const char *key;
	size_t offset;
	/* The words before a text, which is cut at `most` bytes and padded to `least`. */
	const char *text;
	int most, least;
	const char *number, *duration; /* the words before such a value */
	void (*add)(char *out, const struct log_words *entry);
} spellings[] = {
	{KEY(seq)},
	{KEY(ts)},
	{KEY(event)},
	{KEY(name), .text = "", .most = ENTRY_TEXT, .least = 16},
	{KEY(names), .text = "", .most = ENTRY_TEXT, .least = 16},
	{KEY(path), .text = "", .most = 256, .least = 16},
	{KEY(to), .text = "to ", .most = 256},
	{KEY(label), .text = "label ", .most = 64},
	{KEY(owner), .text = "", .most = ENTRY_TEXT},
	{KEY(uid)},
	{KEY(pid), .add = process_add},
	{KEY(host)},
	{KEY(host_id)},
	{KEY(token), .number = "token"},
	{KEY(next_token), .add = jump_add},
	{KEY(slot), .add = slots_add},
	{KEY(slot_list)},
	{KEY(take)},
	{KEY(every_ms), .duration = "every"},
	{KEY(passed), .text = "passed the freeze ", .most = 64},
	{KEY(reason), .add = reason_add},
	{KEY(cooldown)},
	{KEY(limit), .text = "", .most = 64},
	{KEY(exit), .number = "exit"},
	{KEY(signal), .add = signal_add},
	{KEY(told)},
	{KEY(overdue_ms), .duration = "overdue after"},
	{KEY(returned), .add = job_add},
	{KEY(job_uid)},
	{KEY(all)},
	{KEY(size), .number = "bytes"},
	{KEY(waited_ms), .duration = "waited"},
	{KEY(held_ms), .duration = "held"},
	{KEY(ttl_ms), .duration = "ttl"},
	{KEY(by_uid), .add = by_add},
	{KEY(by_pid), .number = "by pid"},
	{KEY(count), .add = count_add},
	{KEY(start), .add = manner_add},
	{KEY(end)},
	{KEY(mode)},
	{KEY(kind)},
	{KEY(cycle), .text = "", .most = 512},
	{KEY(detail), .add = detail_add},
};

#define SPELLINGS (sizeof(spellings) / sizeof(*spellings))
static_assert(SPELLINGS == sizeof(struct log_words) / sizeof(struct log_value));

void log_words_spell(char out[ENTRY_TEXT], const struct log_words *entry)
{
	char time[DURATION_TEXT];

	*out = '\0';
	for (const struct spelling *how = spellings; how < spellings + SPELLINGS; how++) {
		const struct log_value *value = (const void *)((const char *)entry + how->offset);

		if (how->add) {
			how->add(out, entry);
		} else if (how->number) {
			number_add(out, how->number, *value);
		} else if (how->text && *value->text) {
			out_add(out, "%s%-*.*s", how->text, how->least, how->most, value->text);
		} else if (how->duration && value->number >= 0) {
			duration_spell(time, value->number);
			out_add(out, "%s %s", how->duration, time);
		}
	}
}

static struct log_value *value_at(struct log_words *entry, size_t i)
{
	return (void *)((char *)entry + spellings[i].offset);
}

void log_words_init(struct log_words *entry)
{
	for (size_t i = 0; i < SPELLINGS; i++)
		*value_at(entry, i) = (struct log_value){"", -1};
}

struct log_value *log_words_member(struct log_words *entry, const char *key)
{
	for (size_t i = 0; i < SPELLINGS; i++)
		if (*spellings[i].key == *key && strcmp(spellings[i].key, key) == 0)
			return value_at(entry, i);
	return NULL;
}

/* Reads a JSON array of names, and stores them at `to`, joined by '+'. `to` may be the array's own place in the line. */
static void names_read(struct scan *scan, char *to)
{
	scan_expect(scan, '[');
	for (bool first = true; scan_element(scan); first = false) {
		if (!first)
			*to++ = '+';
		scan_string(scan, to, SIZE_MAX);
		to += strlen(to);
	}
	*to = '\0';
}

/* Parses the JSON value at `at` into `value`. A string is decoded in place, over its own JSON, which is never shorter. So parsing
 * allocates nothing. */
static void value_read(
	struct scan *scan, struct log_words *entry, struct log_value *value, char *at)
{
	if (*at == '"') {
		scan_string(scan, at, SIZE_MAX);
	} else if (value == &entry->names) {
		names_read(scan, at);
	} else if (value == &entry->slot_list && *at == '[') {
		scan_skip(scan);
		at[scan->at - at - 1] = '\0';
		at++;
	} else {
		value->number = (int64_t)scan_u64(scan);
		return;
	}
	if (!scan->bad)
		value->text = at;
}

bool log_words_parse(struct log_words *entry, char *line, size_t len)
{
	struct scan scan = {.at = line, .end = line + len};
	char key[32];

	log_words_init(entry);
	scan_expect(&scan, '{');
	while (!is(entry->event, "checkpoint") && scan_member(&scan, key, sizeof(key))) {
		struct log_value *value = log_words_member(entry, key);

		if (value && value != &entry->cycle && scan.at < scan.end)
			value_read(&scan, entry, value, line + (scan.at - line));
		else
			scan_skip(&scan);
	}
	return !scan.bad && scan.at == scan.end;
}
