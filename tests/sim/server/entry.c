/* See entry.h. One pass over the members of an object; what is inside of one is skipped. */
#include "entry.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "people.h"

/* The end of the value that begins at `at`. */
static const char *value_end(const char *at, const char *end)
{
	int depth = 0;

	for (bool text = false; at < end; at++) {
		if (*at == '"')
			text = !text;
		else if (!text && (*at == '[' || *at == '{'))
			depth++;
		else if (!text && (*at == ']' || *at == '}') && depth-- == 0)
			return at;
		else if (!text && *at == ',' && depth == 0)
			return at;
	}
	return at;
}

static void text_copy(char *to, size_t room, const char *at, const char *end)
{
	size_t len = (size_t)(end - at);

	if (len >= 2 && *at == '"')
		at++, len -= 2;
	if (len >= room)
		len = room - 1;
	memcpy(to, at, len);
	to[len] = '\0';
}

static void names_read(struct wish *wish, const char *at, const char *end)
{
	wish->n_names = 0;
	while (at < end && wish->n_names < NAMES) {
		const char *quote = memchr(at, '"', (size_t)(end - at));
		const char *close =
			quote ? memchr(quote + 1, '"', (size_t)(end - quote - 1)) : NULL;

		if (!close)
			return;
		text_copy(wish->names[wish->n_names++], 16, quote, close + 1);
		at = close + 1;
	}
}

/* The tokens of a checkpoint's holds, those excepted that are lost and only open still. */
static void tokens_read(struct tokens *tokens, const char *at, const char *end)
{
	while (tokens->count < TOKENS && (at = memchr(at, '{', (size_t)(end - at)))) {
		const char *close = memchr(at, '}', (size_t)(end - at));
		const char *token =
			close ? memmem(at, (size_t)(close - at), "\"token\":", 8) : NULL;

		if (!token)
			return;
		if (!memmem(at, (size_t)(close - at), "\"lost\":", 7))
			tokens->list[tokens->count++] = strtoull(token + 8, NULL, 10);
		at = close;
	}
}

bool tokens_have(const struct tokens *tokens, uint64_t token)
{
	for (unsigned i = 0; i < tokens->count; i++)
		if (tokens->list[i] == token)
			return true;
	return false;
}

/* Reads an array of numbers. */
static void slots_read(struct log_entry *entry, const char *at)
{
	for (char *end; *at != ']' && entry->n_slots < SLOT_NUMBERS; at = end)
		entry->slots[entry->n_slots++] = (unsigned)strtoul(at + 1, &end, 10);
}

static bool is(const char *key, size_t len, const char *word)
{
	return strlen(word) == len && memcmp(key, word, len) == 0;
}

/* Reads a number about the pool, the cooldown or the outcome of a job. */
static void job_read(struct log_entry *entry, const char *key, size_t len, uint64_t number)
{
	if (is(key, len, "slots"))
		entry->wish.slots = (unsigned)number;
	else if (is(key, len, "take"))
		entry->wish.take = (unsigned)number;
	else if (is(key, len, "slot"))
		entry->slots[0] = (unsigned)number, entry->n_slots = 1;
	else if (is(key, len, "every_ms"))
		entry->wish.every_ms = number;
	else if (is(key, len, "attempt"))
		entry->attempt = number;
	else if (is(key, len, "after_ms"))
		entry->after_ms = number;
	else if (is(key, len, "exit"))
		entry->exited = EXITED(number);
	else if (is(key, len, "signal"))
		entry->signal = (unsigned)number;
	else if (is(key, len, "told"))
		entry->told = number;
}

static void number_read(struct log_entry *entry, const char *key, size_t len, const char *at)
{
	uint64_t number = strtoull(at, NULL, 10);

	if (is(key, len, "seq"))
		entry->seq = number;
	else if (is(key, len, "token"))
		entry->token = number;
	else if (is(key, len, "ttl_ms"))
		entry->ttl_ms = number;
	else if (is(key, len, "at_ns"))
		entry->at_ns = number;
	else if (is(key, len, "until_ns"))
		entry->until_ns = number;
	else if (is(key, len, "count"))
		entry->count = number;
	else if (is(key, len, "pid"))
		entry->pid = (int32_t)number;
	else if (is(key, len, "by_pid"))
		entry->by_pid = (int32_t)number;
	else if (is(key, len, "uid"))
		entry->uid = entry->wish.uid = (uint32_t)number;
	else if (is(key, len, "node"))
		entry->node = number;
	else if (is(key, len, "exchange"))
		entry->exchange = number;
	else
		job_read(entry, key, len, number);
}

static void freezes_note(struct log_entry *entry, const char *at, const char *end)
{
	entry->freezes = at;
	entry->freezes_len = (size_t)(end - at);
}

bool entry_has_freeze(const struct log_entry *entry, const struct freeze_seen *freeze)
{
	char member[64];
	const int len = freeze->label[0]
		? sprintf(member, "\"name\":\"%s\",\"label\":\"%s\"", freeze->name, freeze->label)
		: sprintf(member, "\"name\":\"%s\",\"owner\"", freeze->name);

	return entry->freezes && memmem(entry->freezes, entry->freezes_len, member, (size_t)len);
}

/* Reads a member about freezes or reasons. */
static void label_read(
	struct log_entry *entry, const char *key, size_t len, const char *at, const char *end)
{
	if (is(key, len, "freezes"))
		freezes_note(entry, at, end);
	else if (is(key, len, "label"))
		text_copy(entry->label, sizeof(entry->label), at, end);
	else if (is(key, len, "passed"))
		text_copy(entry->wish.ignore, sizeof(entry->wish.ignore), at, end);
	else if (is(key, len, "detail"))
		text_copy(entry->detail, sizeof(entry->detail), at, end);
}

static void member_read(
	struct log_entry *entry, const char *key, size_t len, const char *at, const char *end)
{
	if (*at >= '0' && *at <= '9')
		number_read(entry, key, len, at);
	else if (is(key, len, "event"))
		text_copy(entry->event, sizeof(entry->event), at, end);
	else if (is(key, len, "reason"))
		text_copy(entry->reason, sizeof(entry->reason), at, end);
	else if (is(key, len, "owner"))
		text_copy(entry->wish.owner, sizeof(entry->wish.owner), at, end);
	else if (is(key, len, "name") || is(key, len, "names"))
		names_read(&entry->wish, at, end);
	else if (is(key, len, "prev"))
		text_copy(entry->prev, sizeof(entry->prev), at, end);
	else if (is(key, len, "h"))
		text_copy(entry->h, sizeof(entry->h), at, end);
	else if (is(key, len, "path"))
		text_copy(entry->path, sizeof(entry->path), at, end);
	else if (is(key, len, "to"))
		text_copy(entry->to, sizeof(entry->to), at, end);
	else if (is(key, len, "type"))
		entry->folder = at[2] == 'o';
	else if (is(key, len, "chmod"))
		entry->mode = (uint32_t)strtoul(at + 1, NULL, 8);
	else if (is(key, len, "mode"))
		entry->wish.shared = at[1] == 's';
	else if (is(key, len, "kind"))
		entry->wish.lease = at[1] == 'l';
	else if (is(key, len, "bind"))
		entry->wish.bind = at[1] == 'p';
	else if (is(key, len, "ts"))
		entry->wall_ms = json_moment(at + 1);
	else if (is(key, len, "holds"))
		tokens_read(&entry->holds, at, end);
	else if (is(key, len, "cooldowns"))
		tokens_read(&entry->cooldowns, at, end);
	else if (is(key, len, "slot_list"))
		slots_read(entry, at);
	else
		label_read(entry, key, len, at, end);
}

bool entry_read(const char *line, size_t len, struct log_entry *entry)
{
	const char *at = line + 1, *end = line + len;

	*entry = (struct log_entry){
		.ttl_ms = NONE, .until_ns = NONE, .wish.slots = 1, .wish.take = 1};
	if (len < 2 || *line != '{' || line[len - 1] != '}')
		return false;
	while (at < end && *at == '"') {
		const char *key = at + 1, *close = memchr(key, '"', (size_t)(end - key));

		if (!close || close + 1 >= end || close[1] != ':')
			return false;
		at = value_end(close + 2, end);
		member_read(entry, key, (size_t)(close - key), close + 2, at);
		if (at < end)
			at++;
	}
	return entry->seq > 0 && entry->event[0] && entry->h[0];
}
