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

static _Noreturn void starve(void)
{
	say("cannot continue: not enough memory");
	exit(CODE_ERROR);
}

void archive_finish(struct archive *archive)
{
	for (size_t i = 0; i < archive->n_files; i++) {
		free(archive->files[i].path);
		text_finish(&archive->files[i].data);
	}
	free(archive->files);
	free(archive->terms);
	free(archive->watches);
	free(archive->declared_watches);
	free(archive->declarations);
	*archive = (struct archive){0};
}

/* The room is always the next power of two. */
void *array_grow(void *array, size_t count, size_t size)
{
	void *grown =
		count & (count - 1) ? array : reallocarray(array, count ? 2 * count : 1, size);

	if (!grown)
		starve();
	return grown;
}

struct term *archive_add_term(struct archive *archive, enum term_kind kind)
{
	archive->terms = array_grow(archive->terms, archive->n_terms, sizeof(struct term));
	archive->terms[archive->n_terms] = (struct term){.kind = kind};
	return &archive->terms[archive->n_terms++];
}

struct file *archive_add_file(struct archive *archive)
{
	archive->files = array_grow(archive->files, archive->n_files, sizeof(struct file));
	archive->files[archive->n_files] = (struct file){0};
	return &archive->files[archive->n_files++];
}

struct watch *archive_add_watch(struct archive *archive)
{
	archive->watches = array_grow(archive->watches, archive->n_watches, sizeof(struct watch));
	archive->watches[archive->n_watches] = (struct watch){0};
	return &archive->watches[archive->n_watches++];
}

struct watch *archive_add_declared_watch(struct archive *archive)
{
	archive->declared_watches = array_grow(
		archive->declared_watches, archive->n_declared_watches, sizeof(struct watch));
	archive->declared_watches[archive->n_declared_watches] = (struct watch){0};
	return &archive->declared_watches[archive->n_declared_watches++];
}

struct declared_file *archive_add_declaration(struct archive *archive)
{
	archive->declarations = array_grow(
		archive->declarations, archive->n_declarations, sizeof(struct declared_file));
	archive->declarations[archive->n_declarations] = (struct declared_file){0};
	return &archive->declarations[archive->n_declarations++];
}

size_t archive_items(const struct archive *archive)
{
	return archive->n_terms + archive->n_watches + archive->n_declarations + archive->n_files;
}

size_t term_numbers(const struct term *term)
{
	const uint64_t count = (uint64_t)names_count(term->names) * take_count(term->take);

	return term->slots > 1 && count <= GROUP_MAX ? (size_t)count : 0;
}

const struct term *archive_find_take(const struct archive *archive)
{
	for (size_t i = 0; i < archive->n_terms; i++)
		if (archive->terms[i].take > 1 && !archive->terms[i].skipped)
			return &archive->terms[i];
	return NULL;
}

const struct term *archive_find_new_freeze(const struct archive *archive)
{
	for (size_t i = 0; i < archive->n_terms; i++) {
		const struct term *term = &archive->terms[i];

		if (!term->skipped &&
			(*term->label ||
				(!name_is_path(term->names) && pattern_is_prefix(term->names))))
			return term;
	}
	return NULL;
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

/* A '*' sorts before each byte of a name, so the falling order has the longer prefix first. */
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
	if (archive->n_declarations)
		qsort(archive->declarations, archive->n_declarations, sizeof(struct declared_file),
			declaration_compare);
	if (archive->n_watches)
		qsort(archive->watches, archive->n_watches, sizeof(struct watch), watch_compare);
	if (archive->n_files)
		qsort(archive->files, archive->n_files, sizeof(struct file), file_compare);
}

struct file *archive_find(const struct archive *archive, const char *path)
{
	return archive->n_files
		? bsearch(path, archive->files, archive->n_files, sizeof(struct file), path_compare)
		: NULL;
}

struct watch *archive_find_watch(const struct archive *archive, const struct watch *job)
{
	if (!archive->n_watches)
		return NULL;
	return bsearch(job, archive->watches, archive->n_watches, sizeof(*job), watch_compare);
}

/* A tool may have rewritten the time in any form of RFC 3339. One without a zone would depend on the machine. */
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

/* A value on its way into the hash, as `jq -jcS .` prints it. */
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
	const cJSON **children = NULL;
	size_t count = 0;

	for (const cJSON *child = value->child; child; child = child->next) {
		children = array_grow(children, count, sizeof(const cJSON *));
		children[count++] = child;
	}
	if (object && count)
		qsort(children, count, sizeof(const cJSON *), member_compare);
	text_put(&hasher->text, object ? "{" : "[");
	for (size_t i = 0; i < count; i++) {
		text_put(&hasher->text, i ? "," : "");
		if (object) {
			text_string(&hasher->text, children[i]->string);
			text_put(&hasher->text, ":");
		}
		value_sum(hasher, children[i]);
	}
	text_put(&hasher->text, object ? "}" : "]");
	free(children);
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
