/* Writes an export as JSON, with one item in each line. See archive.h. */
#include <inttypes.h>
#include <openssl/evp.h>

#include "archive.h"
#include "core/base/word.h"

/* Writes a JSON string member whose value may contain any bytes. Unsafe bytes are percent-encoded, so the result is
 * valid UTF-8 that any JSON tool preserves. U+2000 to U+207F are encoded too, since the checksum of a stored
 * export covers them in that form. */
static void bytes_write(struct text *text, const char *key, const char *bytes)
{
	text_key(text, key);
	text_put(text, "\"");
	for (const unsigned char *at = (const void *)bytes; *at;) {
		const size_t len =
			*at >= ' ' && *at < 0x7f ? !strchr("\"\\%", *at) : letter_len(at, true);

		if (len)
			text_add(text, (const char *)at, len);
		else
			text_printf(text, "%%%02X", *at);
		at += len ? len : 1;
	}
	text_put(text, "\"");
}

void term_write_grant(const struct term *term, struct text *text)
{
	char name[NAME_MAX_LEN + 1];

	text_key(text, "names");
	text_put(text, "[");
	for (const char *names = term->names; names_next(&names, name);) {
		text_element(text);
		text_string(text, name);
	}
	text_put(text, "]");
	text_key_u64(text, "token", (uint64_t)term->token);
	for (size_t i = 0; term->kind == TERM_COOLDOWN && i < RUN_KEYS; i++)
		if (term->run[i] >= 0)
			text_key_u64(text, run_keys[i].key, (uint64_t)term->run[i]);
	if (term->kind != TERM_LEASE)
		return;
	text_key_string(text, "mode", term->shared ? "shared" : "exclusive");
	if (*term->no_run_of)
		text_key_string(text, "no_run_of", term->no_run_of);
	if (term->slots < 2)
		return;
	text_key_u64(text, "slots", term->slots);
	if (term->take > 1)
		text_key_u64(text, "take", term->take);
	if (term_numbers(term) == 0)
		return;
	text_key(text, "slot_list");
	text_put(text, "[");
	for (size_t i = 0; i < term_numbers(term); i++) {
		text_element(text);
		text_u64(text, term->slot[i]);
	}
	text_put(text, "]");
}

static void term_write(const struct term *term, struct text *text)
{
	if (term->kind == TERM_FREEZE)
		bytes_write(text, "name", term->names);
	else
		term_write_grant(term, text);
	if (*term->label)
		text_key_string(text, "label", term->label);
	if (term->spares)
		text_put(text, ",\"spares\":true");
	bytes_write(text, "owner", term->owner);
	text_key_u64(text, "uid", term->uid);
	text_key_u64(
		text, term->kind == TERM_COOLDOWN ? "every_ms" : "ttl_ms", (uint64_t)term->ttl_ms);
	if (term->kind == TERM_LEASE)
		text_key_time(text, "acquired_ts", term->since_ms);
	if (term->kind == TERM_FREEZE && term->since_ms)
		text_key_time(text, "began_ts", term->since_ms);
	text_key_time(text, "expires_at", term->until_ms);
	if (*term->reason)
		bytes_write(text, "reason", term->reason);
}

static void contents_write(const char *data, size_t len, struct text *text)
{
	text_key(text, "base64");
	text_put(text, "\"");
	if (text_reserve(text, len / 3 * 4 + 5))
		text->len += (size_t)EVP_EncodeBlock((unsigned char *)text->data + text->len,
			(const unsigned char *)data, (int)len);
	text_put(text, "\"");
}

static void time_write(struct text *text, const char *key, const struct timespec *time)
{
	text_printf(text, ",\"%s\":%" PRId64 ",\"%s_nsec\":%ld", key, (int64_t)time->tv_sec, key,
		(long)time->tv_nsec);
}

static void file_write(const struct file *file, struct text *text)
{
	bytes_write(text, "path", file->path);
	text_key_string(text, "type", file_words[file->kind]);
	if (file->kind != FILE_HARDLINK) {
		text_printf(text, ",\"mode\":\"%04o\"", file->stat.st_mode & 07777);
		text_key_u64(text, "uid", file->stat.st_uid);
		text_key_u64(text, "gid", file->stat.st_gid);
		time_write(text, "atime", &file->stat.st_atim);
		time_write(text, "mtime", &file->stat.st_mtim);
	}
	if (file->kind == FILE_PLAIN)
		contents_write(file->data.data, file->data.len, text);
	else if (file->kind != FILE_FOLDER)
		bytes_write(text, "target", file->data.data);
}

static void watch_trouble_write(const struct watch_trouble *trouble, struct text *text)
{
	if (trouble->failed_ms) {
		text_key_u64(text, "failures", trouble->failures);
		text_key_time(text, "failed_ts", trouble->failed_ms);
	}
	if (trouble->due_ms)
		text_key_time(text, "due_ts", trouble->due_ms);
	if (trouble->stopped_ms)
		text_key_time(text, "stopped_ts", trouble->stopped_ms);
	if (trouble->acked_ms) {
		text_key_time(text, "acked_ts", trouble->acked_ms);
		text_key_u64(text, "acked_uid", trouble->acked_uid);
	}
}

void watch_write(const struct watch *watch, struct text *text)
{
	text_key_string(text, "name", watch->name);
	text_key_u64(text, "uid", watch->uid);
	text_key_u64(text, "overdue_ms", (uint64_t)watch->overdue_ms);
	watch_trouble_write(&watch->trouble, text);
}

/* Writes the member "watches". It is left out if there are none, as in the earlier versions of the format. */
static void watches_write(const struct archive *archive, struct text *text)
{
	if (!archive->watches.count)
		return;
	text_put(text, ",\n\"watches\":[");
	for (size_t i = 0; i < archive->watches.count; i++) {
		text_element(text);
		text_put(text, "\n{");
		watch_write(&archive->watches.at[i], text);
		text_put(text, "}");
	}
	text_put(text, "]");
}

static void declaration_write(
	const struct archive *archive, const struct declared_file *file, struct text *text)
{
	text_key_string(text, "name", file->terms.pattern);
	text_printf(text, ",\"mode\":\"%04o\"", file->mode);
	text_key_u64(text, "uid", file->uid);
	text_key_u64(text, "gid", file->gid);
	if (file->terms.slots)
		text_key_u64(text, "slots", file->terms.slots);
	if (file->terms.named)
		text_put(text, ",\"named\":true");
	if (file->terms.fair)
		text_put(text, ",\"fair\":true");
	if (file->terms.overdue_ms)
		text_key_u64(text, "overdue_ms", file->terms.overdue_ms);
	for (size_t i = 0; i < archive->declared_watches.count; i++)
		if (strcmp(archive->declared_watches.at[i].name, file->terms.pattern) == 0)
			watch_trouble_write(&archive->declared_watches.at[i].trouble, text);
	contents_write(file->description, file->len, text);
}

static void declarations_write(const struct archive *archive, struct text *text)
{
	if (!archive->declarations.count)
		return;
	text_put(text, ",\n\"declarations\":[");
	for (size_t i = 0; i < archive->declarations.count; i++) {
		text_element(text);
		text_put(text, "\n{");
		declaration_write(archive, &archive->declarations.at[i], text);
		text_put(text, "}");
	}
	text_put(text, "]");
}

static int version_of(const struct archive *archive)
{
	array_each(file, &archive->declarations)
		if (file->terms.fair)
			return 5;
	if (archive_has_pool(archive, NULL))
		return 4;
	if (archive->watches.count || archive->declarations.count ||
		archive_find_new_freeze(archive))
		return 3;
	return archive_find_take(archive) ? 2 : 1;
}

void archive_write(const struct archive *archive, struct text *text)
{
	text_printf(text, "{\"format\":\"%s\",\"version\":%d", ARCHIVE_FORMAT, version_of(archive));
	text_key_time(text, "exported_ts", archive->exported_ms);
	text_key_u64(text, "next_token", (uint64_t)archive->next_token);
	for (enum term_kind kind = 0; kind < TERM_KINDS; kind++) {
		text_printf(text, ",\n\"%ss\":[", term_words[kind]);
		for (size_t i = 0; i < archive->terms.count; i++) {
			if (archive->terms.at[i].kind != kind)
				continue;
			text_element(text);
			text_put(text, "\n{");
			term_write(&archive->terms.at[i], text);
			text_put(text, "}");
		}
		text_put(text, "]");
	}
	watches_write(archive, text);
	declarations_write(archive, text);
	text_put(text, ",\n\"files\":[");
	for (size_t i = 0; i < archive->files.count; i++) {
		text_element(text);
		text_put(text, "\n{");
		file_write(&archive->files.at[i], text);
		text_put(text, "}");
	}
	text_put(text, "]");
}
