/* Builds, sorts and searches the contents of an export in memory, and computes its checksum. See archive.h. */
#define OPENSSL_SUPPRESS_DEPRECATED
#include "archive.h"

#include <openssl/sha.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/json.h"
#include "base/moment.h"
#include "base/output.h"
#include "core/base/path.h"

const char *const term_words[TERM_KINDS] = {"freeze", "lease", "cooldown"};
const char *const file_words[FILE_KINDS] = {"file", "folder", "symlink", "hardlink"};
const struct run_key run_keys[RUN_KEYS] = {{"attempt", UINT32_MAX}, {"after_ms", UINT32_MAX},
	{"run_token", ARCHIVE_NUMBER_MAX}, {"exit", 255}, {"signal", 64}};

_Noreturn void starve(void)
{
	say("cannot continue: not enough memory");
	exit(CODE_ERROR);
}

void *memory_get(size_t size)
{
	void *memory = malloc(size);

	if (!memory)
		starve();
	return memory;
}

void archive_finish(struct archive *archive)
{
	for (size_t i = 0; i < archive->files.count; i++) {
		free(archive->files.at[i].path);
		text_finish(&archive->files.at[i].data);
	}
	free(archive->files.at);
	free(archive->terms.at);
	free(archive->watches.at);
	free(archive->declared_watches.at);
	free(archive->declarations.at);
	*archive = (struct archive){0};
}

struct term *archive_add_term(struct archive *archive, enum term_kind kind)
{
	array_push(&archive->terms, (struct term){.kind = kind});
	return &archive->terms.at[archive->terms.count - 1];
}

struct file *archive_add_file(struct archive *archive)
{
	array_push(&archive->files, (struct file){0});
	return &archive->files.at[archive->files.count - 1];
}

struct watch *archive_add_watch(struct archive *archive)
{
	array_push(&archive->watches, (struct watch){0});
	return &archive->watches.at[archive->watches.count - 1];
}

struct watch *archive_add_declared_watch(struct archive *archive)
{
	array_push(&archive->declared_watches, (struct watch){0});
	return &archive->declared_watches.at[archive->declared_watches.count - 1];
}

struct declared_file *archive_add_declaration(struct archive *archive)
{
	array_push(&archive->declarations, (struct declared_file){0});
	return &archive->declarations.at[archive->declarations.count - 1];
}

size_t archive_items(const struct archive *archive)
{
	return archive->terms.count + archive->watches.count + archive->declarations.count +
		archive->files.count;
}

size_t term_numbers(const struct term *term)
{
	const uint64_t count = (uint64_t)names_count(term->names) * take_count(term->take);

	return term->slots > 1 && count <= GROUP_MAX ? (size_t)count : 0;
}

const struct term *archive_find_take(const struct archive *archive)
{
	for (size_t i = 0; i < archive->terms.count; i++)
		if (archive->terms.at[i].take > 1 && !archive->terms.at[i].skipped)
			return &archive->terms.at[i];
	return NULL;
}

const struct term *archive_find_new_freeze(const struct archive *archive)
{
	array_each(term, &archive->terms) {
		if (!term->skipped &&
			(*term->label ||
				(!name_is_path(term->names) && pattern_is_prefix(term->names))))
			return term;
	}
	return NULL;
}

static int declared_compare(const void *pattern, const void *file)
{
	return pattern_compare(pattern, ((const struct declared_file *)file)->terms.pattern);
}

const struct declared_file *archive_find_declaration(
	const struct archive *archive, const char *pattern)
{
	if (!archive->declarations.count)
		return NULL;
	return bsearch(pattern, archive->declarations.at, archive->declarations.count,
		sizeof(struct declared_file), declared_compare);
}

bool archive_has_pool(const struct archive *archive, const char *name)
{
	if (name) {
		const struct declared_file *file = archive_find_declaration(archive, name);

		return file && file->terms.named;
	}
	array_each(file, &archive->declarations) {
		if (file->terms.named)
			return true;
	}
	return false;
}

bool watch_is_skipped(const struct watch *watch)
{
	return watch->present_ms && watch->present_ms != watch->overdue_ms;
}

void text_end(struct text *text)
{
	if (!text_reserve(text, 1))
		starve();
	text->data[text->len] = '\0';
}

static int path_compare(const void *path, const void *file)
{
	return strcmp(path, ((const struct file *)file)->path);
}

static int file_compare(const void *a, const void *b)
{
	return path_compare(((const struct file *)a)->path, b);
}

static int watch_compare(const void *x, const void *y)
{
	const struct watch *a = x, *b = y;

	if (a->uid != b->uid)
		return a->uid > b->uid ? -1 : 1;
	return strcmp(a->name, b->name);
}

/* Two prefixes are sorted in descending order. That puts "ab*" before "a*", since '*' is less than every character of a
 * name. */
int pattern_compare(const char *a, const char *b)
{
	if (pattern_is_prefix(a) != pattern_is_prefix(b))
		return pattern_is_prefix(a) ? 1 : -1;
	return pattern_is_prefix(a) ? strcmp(b, a) : strcmp(a, b);
}

static int declaration_compare(const void *x, const void *y)
{
	const struct declared_file *a = x, *b = y;

	return pattern_compare(a->terms.pattern, b->terms.pattern);
}

void archive_sort(struct archive *archive)
{
	if (archive->declarations.count)
		qsort(archive->declarations.at, archive->declarations.count,
			sizeof(struct declared_file), declaration_compare);
	if (archive->watches.count)
		qsort(archive->watches.at, archive->watches.count, sizeof(struct watch),
			watch_compare);
	if (archive->files.count)
		qsort(archive->files.at, archive->files.count, sizeof(struct file), file_compare);
}

struct file *archive_find(const struct archive *archive, const char *path)
{
	return archive->files.count ? bsearch(path, archive->files.at, archive->files.count,
					      sizeof(struct file), path_compare)
				    : NULL;
}

struct watch *archive_find_watch(const struct archive *archive, const struct watch *job)
{
	if (!archive->watches.count)
		return NULL;
	return bsearch(
		job, archive->watches.at, archive->watches.count, sizeof(*job), watch_compare);
}

/* The time need not be spelled as `lokt export` writes it, since a tool may have rewritten the export. A time without a
 * zone is refused, because its meaning would depend on the machine. */
int64_t json_time(const cJSON *object, const char *key)
{
	const char *text = json_text(object, key);
	const size_t date = strlen("2026-01-28T20:15");
	int64_t ms;

	return strlen(text) > date && text[4] == '-' && strpbrk(text + date, "Z+-") &&
			moment_parse(text, MOMENT_NEXT, &ms)
		? ms
		: -1;
}

/* The state for hashing a JSON value in the form that `jq -jcS .` prints. `text` buffers the part that is not hashed
 * yet. */
struct json_hasher {
	SHA256_CTX hash;
	struct text text;
};

static int member_compare(const void *a, const void *b)
{
	return strcmp((*(const cJSON *const *)a)->string, (*(const cJSON *const *)b)->string);
}

static void value_sum(struct json_hasher *hasher, const cJSON *value);

static void children_sum(struct json_hasher *hasher, const cJSON *value)
{
	const bool object = cJSON_IsObject(value);
	ARRAY(const cJSON *) children = {0};

	for (const cJSON *child = value->child; child; child = child->next)
		array_push(&children, child);
	if (object && children.count)
		qsort(children.at, children.count, sizeof(const cJSON *), member_compare);
	text_put(&hasher->text, object ? "{" : "[");
	for (size_t i = 0; i < children.count; i++) {
		text_put(&hasher->text, i ? "," : "");
		if (object) {
			text_string(&hasher->text, children.at[i]->string);
			text_put(&hasher->text, ":");
		}
		value_sum(hasher, children.at[i]);
	}
	text_put(&hasher->text, object ? "}" : "]");
	free(children.at);
}

static void value_sum(struct json_hasher *hasher, const cJSON *value)
{
	struct text *text = &hasher->text;

	if (cJSON_IsObject(value) || cJSON_IsArray(value))
		children_sum(hasher, value);
	else if (cJSON_IsString(value))
		text_string(text, value->valuestring);
	else if (cJSON_IsNumber(value))
		text_printf(text, "%.17g", value->valuedouble);
	else
		text_put(text,
			cJSON_IsNull(value)           ? "null"
				: cJSON_IsTrue(value) ? "true"
						      : "false");
	text_end(text);
	SHA256_Update(&hasher->hash, text->data, text->len);
	text->len = 0;
}

void json_sum(const cJSON *value, char hex[65])
{
	struct json_hasher hasher = {.text = {0}};
	unsigned char sum[SHA256_DIGEST_LENGTH];

	SHA256_Init(&hasher.hash);
	value_sum(&hasher, value);
	SHA256_Final(sum, &hasher.hash);
	text_finish(&hasher.text);
	for (size_t i = 0; i < sizeof(sum); i++)
		snprintf(hex + 2 * i, 3, "%02x", sum[i]);
}
