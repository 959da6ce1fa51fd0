/* Reads an export into a struct archive, and makes all checks that do not need the mount. See archive.h. */
#include <ctype.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <openssl/evp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/types.h>

#include "archive.h"
#include "base/json.h"
#include "base/moment.h"
#include "base/output.h"
#include "core/base/duration.h"
#include "core/base/err.h"
#include "core/base/path.h"
#include "core/base/text.h"
#include "core/base/word.h"
#include "tree.h"

/* ---- the members of an object ---- */

/* Reads and validates the members of one JSON object in an export. An error does not stop the reading: the first member
 * that is missing or invalid is recorded in item::bad. */

/* A JSON object of an export that is being read, and the first error found in it. */
struct item {
	const cJSON *json;
	const char *bad; /* the key of the first JSON member that is missing or invalid, or NULL */
};

#define BASE64 "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"

/* Records the JSON member `key` as invalid if `ok` is false. Only the first invalid member is kept, in item::bad. */
static void item_require(struct item *item, const char *key, bool ok)
{
	if (!ok && !item->bad)
		item->bad = key;
}

/* Returns the member `key` of the item's JSON object, or NULL if it is missing. */
static const cJSON *item_member(const struct item *item, const char *key)
{
	return cJSON_GetObjectItemCaseSensitive(item->json, key);
}

/* Returns true if `value` is a whole number from `least` to `most`. */
static bool value_is_whole(const cJSON *value, int64_t least, int64_t most)
{
	return cJSON_IsNumber(value) && value->valuedouble >= (double)least &&
		value->valuedouble <= (double)most &&
		value->valuedouble == (double)(int64_t)value->valuedouble;
}

/* Returns the JSON member `key` if it is a whole number from `least` to `most`. Otherwise records the error in `item`,
 * and returns `least`. */
static int64_t item_number(struct item *item, const char *key, int64_t least, int64_t most)
{
	const bool ok = value_is_whole(item_member(item, key), least, most);

	item_require(item, key, ok);
	return ok ? json_int(item->json, key, 0) : least;
}

/* Returns the JSON member `key` as a uid or a gid. Records an error in `item` if it is missing or out of range. */
static uint32_t item_id(struct item *item, const char *key)
{
	return (uint32_t)item_number(item, key, 0, UINT32_MAX - 1);
}

/* Returns the time in the JSON member `key`, in ms since 1970. Records an error in `item` if it is missing or invalid. */
static int64_t item_time(struct item *item, const char *key)
{
	const int64_t ms = json_time(item->json, key);

	item_require(item, key, ms > 0);
	return ms;
}

/* Decodes the percent-encoded JSON member `key` into the string `out`, which has `room` bytes. Records an error in `item`
 * if the result is empty, malformed or too long. */
static void item_bytes(struct item *item, const char *key, char *out, size_t room)
{
	const char *at = json_text(item->json, key);
	size_t len = 0;

	for (; *at && len + 1 < room; len++) {
		if (*at != '%') {
			out[len] = *at++;
		} else if (isxdigit((unsigned char)at[1]) && isxdigit((unsigned char)at[2])) {
			out[len] = (char)strtol((char[]){at[1], at[2], '\0'}, NULL, 16);
			at += 3;
		} else {
			break;
		}
	}
	out[len] = '\0';
	item_require(item, key, !*at && len > 0 && strlen(out) == len);
}

/* Decodes the item's member "base64" into `data`, which must be empty. */
static void item_contents(struct item *item, struct text *data)
{
	const char *text = json_text(item->json, "base64");
	const size_t digits = strspn(text, BASE64), pad = strspn(text + digits, "=");

	item_require(item, "base64",
		cJSON_IsString(item_member(item, "base64")) && !text[digits + pad] && pad <= 2 &&
			(digits + pad) % 4 == 0);
	if (!item->bad && digits && text_reserve(data, (digits + pad) / 4 * 3 + 1))
		data->len = (size_t)EVP_DecodeBlock((unsigned char *)data->data,
				    (const unsigned char *)text, (int)(digits + pad)) -
			pad;
}

/* Returns the file permissions in the JSON member "mode". Records an error in `item` unless they are four octal
 * digits. */
static mode_t item_mode(struct item *item)
{
	const char *mode = json_text(item->json, "mode");

	item_require(item, "mode", strlen(mode) == 4 && strspn(mode, "01234567") == 4);
	return (mode_t)strtol(mode, NULL, 8);
}

/* ---- the export ---- */

/* The limit for a file's times, in seconds. The mount stores them as nanoseconds in 63 bits. */
#define SECONDS_MAX 9223372035

/* Numbers the JSON arrays of an export, continuing from enum term_kind. Watches and declarations are optional. */
enum { ARRAY_FILES = TERM_KINDS, ARRAY_WATCHES, ARRAY_DECLARATIONS, ARRAYS };

static void names_read(struct item *item, struct term *term)
{
	json_each_in(name, item_member(item, "names"))
		item_require(item, "names",
			cJSON_IsString(name) &&
				name_check(name->valuestring, strlen(name->valuestring)) == OK &&
				text_append_whole(term->names, sizeof(term->names), "%s%s",
					*term->names ? "+" : "", name->valuestring));
	item_require(item, "names", names_ok(term->names));
}

static void lease_read(struct item *item, struct term *term)
{
	size_t count = 0;

	term->since_ms = item_time(item, "acquired_ts");
	term->shared = json_is(item->json, "mode", "shared");
	item_require(item, "mode", term->shared || json_is(item->json, "mode", "exclusive"));
	if (item_member(item, "no_run_of")) {
		item_bytes(item, "no_run_of", term->no_run_of, sizeof(term->no_run_of));
		item_require(item, "no_run_of", names_ok(term->no_run_of));
	}
	if (!item_member(item, "slots") && !item_member(item, "take"))
		return;
	term->slots = (uint32_t)item_number(item, "slots", 2, UINT32_MAX);
	item_require(item, "slots", !term->shared);
	term->take =
		item_member(item, "take") ? (uint32_t)item_number(item, "take", 1, term->slots) : 1;
	json_each_in(slot, item_member(item, "slot_list")) {
		const int64_t least = count % term->take ? (int64_t)term->slot[count - 1] + 1 : 0;

		item_require(item, "slot_list",
			count < GROUP_MAX && value_is_whole(slot, least, term->slots - 1));
		if (!item->bad)
			term->slot[count++] = (uint32_t)slot->valuedouble;
	}
	item_require(item, "slot_list", count == term_numbers(term));
}

static void freeze_read(struct item *item, struct term *term)
{
	const char *name = term->names;
	char shortened[NAME_MAX_LEN + 1];

	item_bytes(item, "name", term->names, NAME_MAX_LEN + 1);
	item_require(item, "name",
		strcmp(name, "@all") == 0 || pattern_check(name, strlen(name)) == OK ||
			(path_ok(name) && path_name(name, shortened)));
	if (item_member(item, "began_ts"))
		term->since_ms = item_time(item, "began_ts");
	term->spares = json_true(item->json, "spares");
	item_require(item, "spares",
		!item_member(item, "spares") || cJSON_IsBool(item_member(item, "spares")));
	if (!item_member(item, "label"))
		return;
	item_bytes(item, "label", term->label, sizeof(term->label));
	item_require(item, "label",
		!name_is_path(name) && label_check(term->label, strlen(term->label)) == OK);
}

static void term_read(struct item *item, struct term *term, int64_t next_token)
{
	if (term->kind == TERM_FREEZE) {
		freeze_read(item, term);
	} else {
		names_read(item, term);
		term->token = item_number(item, "token", 1, next_token - 1);
	}
	if (term->kind == TERM_LEASE)
		lease_read(item, term);
	for (size_t i = 0; term->kind == TERM_COOLDOWN && i < RUN_KEYS; i++) {
		const char *key = run_keys[i].key;

		term->run[i] =
			item_member(item, key) ? item_number(item, key, 0, run_keys[i].most) : -1;
	}
	if (term->kind != TERM_COOLDOWN && item_member(item, "reason"))
		item_bytes(item, "reason", term->reason, sizeof(term->reason));
	item_bytes(item, "owner", term->owner, sizeof(term->owner));
	item_require(item, "owner", word_is_printable(term->owner));
	term->uid = item_id(item, "uid");
	term->ttl_ms = item_number(
		item, term->kind == TERM_COOLDOWN ? "every_ms" : "ttl_ms", 1, DURATION_MAX_MS);
	term->until_ms = item_time(item, "expires_at");
}

/* Returns true for a relative path in which no part is empty, ".", ".." or longer than NAME_MAX. */
static bool path_is_clean(const char *path)
{
	for (;; path++) {
		const size_t len = strcspn(path, "/");

		if (len > NAME_MAX || (len <= 2 && strspn(path, ".") >= len))
			return false;
		if (!*(path += len))
			return true;
	}
}

static void stat_read(struct item *item, struct stat *stat)
{
	stat->st_mode = item_mode(item);
	stat->st_uid = item_id(item, "uid");
	stat->st_gid = item_id(item, "gid");
	stat->st_atim.tv_sec = (time_t)item_number(item, "atime", -SECONDS_MAX, SECONDS_MAX);
	stat->st_atim.tv_nsec = (long)item_number(item, "atime_nsec", 0, 999999999);
	stat->st_mtim.tv_sec = (time_t)item_number(item, "mtime", -SECONDS_MAX, SECONDS_MAX);
	stat->st_mtim.tv_nsec = (long)item_number(item, "mtime_nsec", 0, 999999999);
}

static void file_read(struct item *item, struct file *file)
{
	char bytes[PATH_MAX];

	item_bytes(item, "path", bytes, sizeof(bytes));
	item_require(item, "path", path_is_clean(bytes) && !tree_is_draft(bytes));
	file->path = tree_join("", bytes);
	while (file->kind < FILE_KINDS && !json_is(item->json, "type", file_words[file->kind]))
		file->kind++;
	item_require(item, "type", file->kind < FILE_KINDS);
	if (file->kind != FILE_HARDLINK)
		stat_read(item, &file->stat);
	if (file->kind == FILE_PLAIN) {
		item_contents(item, &file->data);
	} else if (file->kind != FILE_FOLDER) {
		item_bytes(item, "target", bytes, sizeof(bytes));
		text_put(&file->data, bytes);
	}
	text_end(&file->data);
}

static struct watch_trouble watch_trouble_read(struct item *item)
{
	struct watch_trouble trouble = {0};

	if (item_member(item, "failed_ts") || item_member(item, "failures")) {
		trouble.failures = (uint32_t)item_number(item, "failures", 0, UINT32_MAX);
		trouble.failed_ms = item_time(item, "failed_ts");
	}
	if (item_member(item, "due_ts"))
		trouble.due_ms = item_time(item, "due_ts");
	if (item_member(item, "stopped_ts"))
		trouble.stopped_ms = item_time(item, "stopped_ts");
	if (item_member(item, "acked_ts")) {
		trouble.acked_ms = item_time(item, "acked_ts");
		trouble.acked_uid = item_id(item, "acked_uid");
	}
	return trouble;
}

static void watch_read(struct item *item, struct watch *watch)
{
	item_bytes(item, "name", watch->name, sizeof(watch->name));
	item_require(item, "name", name_check(watch->name, strlen(watch->name)) == OK);
	watch->uid = item_id(item, "uid");
	watch->overdue_ms = item_number(item, "overdue_ms", 1, OVERDUE_MAX_MS);
	watch->trouble = watch_trouble_read(item);
}

static void declaration_read(struct item *item, struct archive *archive)
{
	struct declared_file *file = archive_add_declaration(archive);
	const struct watch_trouble trouble = watch_trouble_read(item);
	struct terms *terms = &file->terms;
	struct text description = {0};

	item_bytes(item, "name", terms->pattern, sizeof(terms->pattern));
	item_require(item, "name", pattern_check(terms->pattern, strlen(terms->pattern)) == OK);
	file->mode = item_mode(item);
	file->uid = item_id(item, "uid");
	file->gid = item_id(item, "gid");
	if (item_member(item, "slots"))
		terms->slots = (uint32_t)item_number(item, "slots", 1, UINT32_MAX);
	terms->named = json_true(item->json, "named");
	item_require(item, "named",
		!item_member(item, "named") || cJSON_IsBool(item_member(item, "named")));
	item_require(item, "named",
		!terms->named || (!terms->slots && !pattern_is_prefix(terms->pattern)));
	terms->fair = json_true(item->json, "fair");
	item_require(item, "fair",
		!item_member(item, "fair") || cJSON_IsBool(item_member(item, "fair")));
	if (item_member(item, "overdue_ms"))
		terms->overdue_ms = (uint64_t)item_number(item, "overdue_ms", 1, OVERDUE_MAX_MS);
	item_require(item, "overdue_ms", !terms->overdue_ms || !pattern_is_prefix(terms->pattern));
	if (watch_trouble_is_set(&trouble))
		watch_read(item, archive_add_declared_watch(archive));
	item_contents(item, &description);
	text_end(&description);
	item_require(item, "base64", description.len <= DESCRIPTION_MAX);
	file->len = item->bad ? 0 : description.len;
	memcpy(file->description, description.data, file->len);
	text_finish(&description);
}

static void item_read(struct item *item, struct archive *archive, int kind)
{
	if (kind == ARRAY_FILES)
		file_read(item, archive_add_file(archive));
	else if (kind == ARRAY_WATCHES)
		watch_read(item, archive_add_watch(archive));
	else if (kind == ARRAY_DECLARATIONS)
		declaration_read(item, archive);
	else
		term_read(
			item, archive_add_term(archive, (enum term_kind)kind), archive->next_token);
}

/* Reads the export's JSON array number `kind` into the archive. Returns false after a message. */
static bool items_read(struct archive *archive, const cJSON *json, int kind, const char *name)
{
	static const char *const keys[ARRAYS] = {
		"freezes", "leases", "cooldowns", "files", "watches", "declarations"};
	const cJSON *array = cJSON_GetObjectItemCaseSensitive(json, keys[kind]);
	struct item item = {0};
	size_t index = 0;

	if (!array && kind >= ARRAY_WATCHES)
		return true;
	if (!cJSON_IsArray(array)) {
		say("cannot import %s: .%s is missing or no array; export again", name, keys[kind]);
		return false;
	}
	for (item.json = array->child; item.json; item.json = item.json->next, index++) {
		if (archive_items(archive) == ARCHIVE_ITEMS) {
			say("cannot import %s: it has more than %d items", name, ARCHIVE_ITEMS);
			return false;
		}
		item_read(&item, archive, kind);
		if (item.bad) {
			say("cannot import %s: .%s[%zu].%s is missing or invalid; see EXPORTS in lokt-formats(5)",
				name, keys[kind], index, item.bad);
			return false;
		}
	}
	return true;
}

/* Rewrites the times in the members "*_ts" and "expires_at", at any depth of `json`, in the form that `lokt export`
 * writes. So another spelling of the same time does not fail the checksum. */
static void times_restore(cJSON *json)
{
	char stamp[MOMENT_STAMP];
	int64_t ms;

	for (cJSON *item = json->child; item; item = item->next) {
		times_restore(item);
		if (!cJSON_IsString(item) || !item->string ||
			(fnmatch("*_ts", item->string, 0) != 0 &&
				strcmp(item->string, "expires_at") != 0) ||
			(ms = json_time(json, item->string)) < 0)
			continue;
		moment_stamp(stamp, ms);
		cJSON_SetValuestring(item, stamp);
	}
}

static bool sum_is(const cJSON *json, const cJSON *said)
{
	char sum[65];

	json_sum(json, sum);
	return cJSON_IsString(said) && strcmp(said->valuestring, sum) == 0;
}

/* Removes the member "sha256" from an export, and verifies it. Returns true if the checksum is right, or if there is
 * none, since an admin removes it to edit an export. */
static bool sum_check(cJSON *json)
{
	cJSON *said = cJSON_DetachItemFromObjectCaseSensitive(json, "sha256");
	bool ok = !said || sum_is(json, said);

	if (!ok) {
		times_restore(json);
		ok = sum_is(json, said);
	}
	cJSON_Delete(said);
	return ok;
}

static bool head_read(struct archive *archive, cJSON *json, const char *name)
{
	struct item item = {.json = json};
	const int64_t version = item_number(&item, "version", 1, ARCHIVE_NUMBER_MAX);

	if (!json_is(json, "format", ARCHIVE_FORMAT))
		return foreign_refuse(name);
	archive->next_token = item_number(&item, "next_token", 1, ARCHIVE_NUMBER_MAX);
	archive->exported_ms = item_time(&item, "exported_ts");
	if (version > ARCHIVE_VERSION)
		say("cannot import %s: it has version %" PRId64
		    " of the format, and this lokt knows version %d; upgrade Lokt",
			name, version, ARCHIVE_VERSION);
	else if (!sum_check(json))
		say("cannot import %s: its checksum is wrong, so it is damaged; "
		    "copy or export it again, or remove the member sha256 if you have edited it",
			name);
	else if (item.bad)
		say("cannot import %s: .%s is missing or invalid; export again", name, item.bad);
	else
		return true;
	return false;
}

bool archive_read(struct archive *archive, int fd, const char *name)
{
	cJSON *json = archive_parse(fd, name);
	bool ok = json && head_read(archive, json, name);

	for (int kind = 0; ok && kind < ARRAYS; kind++)
		ok = items_read(archive, json, kind, name);
	cJSON_Delete(json);
	if (!ok)
		return false;
	archive_sort(archive);
	return archive_check(archive, name);
}
