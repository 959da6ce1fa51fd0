/* See json.h. */
#include "json.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "core/base/text.h"
#include "core/base/utf8.h"
#include "output.h"
#include "spelling.h"

/* Whether a string is the path of a file in run/ or files/. */
static bool is_path(const cJSON *item)
{
	return cJSON_IsString(item) && item->string && spelling_is_path(item->valuestring) &&
		(strcmp(item->string, "name") == 0 || strcmp(item->string, "path") == 0 ||
			strcmp(item->string, "to") == 0);
}

static void path_spell(cJSON *item)
{
	char *spelt = malloc(3 * strlen(item->valuestring) + 1);

	if (!spelt)
		return;
	spelling_make(spelt, item->valuestring);
	cJSON_SetValuestring(item, spelt);
	free(spelt);
}

/* Takes each byte of a string that is not UTF-8 for a letter of Latin-1, in which an older script may write a reason. */
static void latin_convert(cJSON *item)
{
	const char *from = item->valuestring;
	char *converted = utf8_length(from) < 0 ? malloc(2 * strlen(from) + 1) : nullptr;
	char *to = converted;

	if (!converted)
		return;
	while (*from) {
		const char *end = from;

		for (const bool valid = utf8_next(&end) != UTF8_INVALID; from < end; from++) {
			if (!valid)
				*to++ = (char)(0xc0 | (unsigned char)*from >> 6);
			*to++ = valid ? *from : (char)(*from & 0xbf);
		}
	}
	*to = '\0';
	cJSON_SetValuestring(item, converted);
	free(converted);
}

/* The mount writes \u00ff for the byte 0xff, which cJSON would read as a character of two bytes. Puts such bytes
 * themselves into the text. */
static void bytes_restore(char *text)
{
	const char *from = text;

	while (*from) {
		if (strncmp(from, "\\u00", 4) == 0 && from[4] >= '8' &&
			isxdigit((unsigned char)from[4]) && isxdigit((unsigned char)from[5])) {
			*text++ = (char)strtol((char[]){from[4], from[5], '\0'}, NULL, 16);
			from += 6;
			continue;
		}
		if (*from == '\\' && from[1])
			*text++ = *from++;
		*text++ = *from++;
	}
	*text = '\0';
}

static void tree_clean(cJSON *item)
{
	for (; item; item = item->next) {
		if (item->string)
			text_clean(item->string);
		if (is_path(item))
			path_spell(item);
		else if (cJSON_IsString(item))
			latin_convert(item);
		if (cJSON_IsString(item))
			text_clean(item->valuestring);
		tree_clean(item->child);
	}
}

cJSON *json_parse(const char *text)
{
	char *copy = strstr(text, "\\u00") ? strdup(text) : NULL;
	cJSON *object;

	if (copy)
		bytes_restore(copy);
	errno = 0;
	object = json_parse_exact(copy ? copy : text);
	free(copy);
	if (!cJSON_IsObject(object)) {
		errno = errno == ENOMEM ? ENOMEM : EBADMSG;
		cJSON_Delete(object);
		return NULL;
	}
	tree_clean(object);
	return object;
}

#define RESTARTS_MAX 100 /* of a server, while one file is read */

/* Reads `fd` to its end. NULL with errno set. */
static char *fd_slurp(int fd)
{
	size_t len = 0, room = 16384;
	char *text = malloc(room), *more;

	while (text) {
		ssize_t n = read(fd, text + len, room - len - 1);

		if (n == 0) {
			text[len] = '\0';
			return text;
		}
		if (n < 0 && errno != EINTR)
			break;
		len += n > 0 ? (size_t)n : 0;
		if (room - len > 4096)
			continue;
		more = realloc(text, room * 2);
		if (!more)
			break;
		text = more;
		room *= 2;
	}
	free(text);
	return NULL;
}

static char *path_slurp(const char *path)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC), err;
	char *text;

	if (fd < 0)
		return NULL;
	text = fd_slurp(fd);
	err = errno;
	close(fd);
	errno = err;
	return text;
}

/* When a mount's server restarts, a status that is half read fails with ESTALE. An open may get EINTR if that server kept no spool. */
char *json_slurp(const char *path)
{
	char *text = path_slurp(path);

	for (int tries = 0; !text && (errno == ESTALE || errno == EINTR) && tries < RESTARTS_MAX;
		tries++)
		text = path_slurp(path);
	return text;
}

cJSON *json_read(const char *path)
{
	char *text = json_slurp(path);
	cJSON *object;

	if (!text)
		return NULL;
	object = json_parse(text);
	free(text);
	return object;
}

cJSON *json_read_raw(const char *path)
{
	char *text = json_slurp(path);
	cJSON *object;

	if (!text)
		return NULL;
	bytes_restore(text);
	errno = 0;
	object = json_parse_exact(text);
	free(text);
	if (errno != ENOMEM)
		errno = EBADMSG;
	return object;
}

/* Does what cJSON_GetObjectItemCaseSensitive() does, but calls strcmp() only for a key that begins alike. `lokt audit` looks
 * up about a hundred keys in each line. */
cJSON *json_member(const cJSON *object, const char *key)
{
	for (cJSON *item = object ? object->child : nullptr; item && item->string;
		item = item->next)
		if (item->string[0] == key[0] && strcmp(item->string, key) == 0)
			return item;
	return nullptr;
}

const char *json_text(const cJSON *object, const char *key)
{
	const cJSON *item = json_member(object, key);

	return cJSON_IsString(item) ? item->valuestring : "";
}

bool json_is(const cJSON *object, const char *key, const char *text)
{
	return strcmp(json_text(object, key), text) == 0;
}

bool json_true(const cJSON *object, const char *key)
{
	return cJSON_IsTrue(json_member(object, key));
}

int64_t json_integer(const cJSON *item, int64_t otherwise)
{
	if (!cJSON_IsNumber(item) || item->valuedouble < -9e18 || item->valuedouble > 9e18)
		return otherwise;
	/* json_parse_exact() keeps the digits of an integer that a double would round. */
	return item->valuestring ? strtoll(item->valuestring, nullptr, 10)
				 : (int64_t)item->valuedouble;
}

int64_t json_int(const cJSON *object, const char *key, int64_t otherwise)
{
	return json_integer(json_member(object, key), otherwise);
}

const cJSON *json_object(const cJSON *object, const char *key)
{
	const cJSON *item = json_member(object, key);

	return cJSON_IsObject(item) ? item : NULL;
}

int json_copy(const char *path)
{
	char *text = json_slurp(path);
	size_t len = text ? strlen(text) : 0;

	if (!text)
		return errno;
	fputs(text, stdout);
	if (len == 0 || text[len - 1] != '\n')
		putchar('\n');
	free(text);
	return 0;
}

bool json_u64(const char *line, const char *key, uint64_t *value)
{
	char needle[64], *end;
	const char *at;

	snprintf(needle, sizeof(needle), "\"%s\":", key);
	at = strstr(line, needle);
	if (!at || !isdigit((unsigned char)at[strlen(needle)]))
		return false;
	errno = 0;
	*value = strtoull(at + strlen(needle), &end, 10);
	return errno == 0;
}

void json_object_print(struct text *text)
{
	text_put(text, "}\n");
	if (text->failed) {
		say("out of memory");
		exit(CODE_ERROR);
	}
	fwrite(text->data, 1, text->len, stdout);
	text_finish(text);
}
