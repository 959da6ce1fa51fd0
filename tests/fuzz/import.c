/* Fuzzes the file that `lokt import` reads. A refusal must have exactly one message. An accepted file must stay inside
 * files/, and must read the same after it is written again with its checksum. The checksum is optional, so the fuzzer gets
 * past it by leaving it out. */
#include <limits.h>
#include <stdarg.h>
#include <sys/mman.h>
#include <unistd.h>

#include "tools/lokt/commands/move/archive.h"
#include "fuzz.h"

void __wrap_say(const char *format, ...);

static unsigned messages;

void __wrap_say(const char *format, ...)
{
	char text[1024];
	va_list args;

	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	fuzz_tell("%s", text);
	messages++;
}

static bool archive_take(struct archive *archive, const void *data, size_t size)
{
	const int fd = memfd_create("export", MFD_CLOEXEC);

	CHECK(pwrite(fd, data, size, 0) == (ssize_t)size);
	archive_finish(archive);
	messages = 0;
	const bool ok = archive_read(archive, fd, "input");

	CHECK(messages == !ok);
	close(fd);
	return ok;
}

/* Returns the kind of the only file among the first `count` that has this path, or FILE_KINDS. */
static enum file_kind kind_of(
	const struct archive *archive, size_t count, const char *path, size_t len)
{
	enum file_kind kind = FILE_KINDS;

	for (const struct file *file = archive->files.at; file < archive->files.at + count;
		file++) {
		if (strlen(file->path) != len || memcmp(file->path, path, len) != 0)
			continue;
		CHECK(kind == FILE_KINDS);
		kind = file->kind;
	}
	return kind;
}

/* A path leads only through folders that the import has made before. */
static void path_check(const struct archive *archive, size_t index)
{
	const struct file *file = &archive->files.at[index];
	char framed[PATH_MAX + 2];

	CHECK(snprintf(framed, sizeof(framed), "/%s/", file->path) < (int)sizeof(framed));
	CHECK(!strstr(framed, "//") && !strstr(framed, "/./") && !strstr(framed, "/../"));
	CHECK(kind_of(archive, archive->files.count, file->path, strlen(file->path)) == file->kind);
	for (const char *at = file->path; (at = strchr(at, '/')); at++)
		CHECK(kind_of(archive, index, file->path, (size_t)(at - file->path)) ==
			FILE_FOLDER);
	if (file->kind != FILE_HARDLINK)
		return;
	const enum file_kind kind =
		kind_of(archive, archive->files.count, file->data.data, file->data.len);

	CHECK(kind == FILE_PLAIN || kind == FILE_SYMLINK);
}

static void term_check(const struct term *a, const struct term *b)
{
	CHECK(a->kind == b->kind && strcmp(a->names, b->names) == 0);
	CHECK(strcmp(a->owner, b->owner) == 0 && strcmp(a->reason, b->reason) == 0);
	CHECK(a->uid == b->uid && a->shared == b->shared && a->token == b->token);
	CHECK(a->slots == b->slots && memcmp(a->slot, b->slot, sizeof(a->slot)) == 0);
	CHECK(a->ttl_ms == b->ttl_ms && a->since_ms == b->since_ms && a->until_ms == b->until_ms);
}

static void same_check(const struct archive *a, const struct archive *b)
{
	CHECK(a->next_token == b->next_token && a->exported_ms == b->exported_ms);
	CHECK(a->terms.count == b->terms.count && a->files.count == b->files.count);
	for (size_t i = 0; i < a->terms.count; i++)
		term_check(&a->terms.at[i], &b->terms.at[i]);
	CHECK(a->watches.count == b->watches.count);
	for (size_t i = 0; i < a->watches.count; i++) {
		const struct watch *watch = &a->watches.at[i];

		CHECK(archive_find_watch(b, watch) == &b->watches.at[i]);
		CHECK(watch->overdue_ms == b->watches.at[i].overdue_ms);
		CHECK(watch->overdue_ms > 0 && watch->overdue_ms <= (int64_t)OVERDUE_MAX_MS);
	}
	for (size_t i = 0; i < a->files.count; i++) {
		const struct file *file = &a->files.at[i], *other = &b->files.at[i];

		CHECK(file->kind == other->kind && strcmp(file->path, other->path) == 0);
		CHECK(memcmp(&file->stat, &other->stat, sizeof(file->stat)) == 0);
		fuzz_same(&file->data, &other->data);
	}
}

/* Writes an archive as `lokt export` does. */
static void export_write(const struct archive *archive, struct text *text)
{
	char sum[65];
	cJSON *json;

	archive_write(archive, text);
	text_put(text, "}");
	CHECK((json = cJSON_ParseWithLength(text->data, text->len)));
	json_sum(json, sum);
	cJSON_Delete(json);
	text->len--;
	text_printf(text, ",\"sha256\":\"%s\"}", sum);
}

/* An export with one bit changed is refused, unless that has changed nothing in it. */
static void export_check(const struct archive *archive, size_t bit)
{
	struct archive again = {0};
	struct text text = {0};

	export_write(archive, &text);
	CHECK(archive_take(&again, text.data, text.len));
	same_check(archive, &again);
	text.data[bit / 8 % text.len] ^= (char)(1 << bit % 8);
	if (archive_take(&again, text.data, text.len))
		same_check(archive, &again);
	archive_finish(&again);
	text_finish(&text);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct archive archive = {0};
	size_t bit = 0;

	for (size_t i = 0; i < size; i++)
		bit = bit * 31 + data[i];
	if (archive_take(&archive, data, size)) {
		for (size_t i = 0; i < archive.terms.count; i++)
			CHECK(archive.terms.at[i].token < archive.next_token);
		for (size_t i = 0; i < archive.files.count; i++)
			path_check(&archive, i);
		export_check(&archive, bit);
	}
	archive_finish(&archive);
	return 0;
}
