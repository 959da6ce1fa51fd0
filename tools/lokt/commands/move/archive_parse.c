/* Reads an export and parses it as JSON. It refuses input that is too large or nested too deeply. See archive.h. */
#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "archive.h"
#include "base/output.h"
#include "core/base/duration.h"

#define CHUNK 65536
/* The most JSON values in an export. Each takes about a hundred bytes of the parser's memory. */
#define VALUES_MAX (16 * ARCHIVE_ITEMS)
#define DEPTH_MAX (CJSON_NESTING_LIMIT - 1)

bool foreign_refuse(const char *name)
{
	say("cannot import %s: it is not what lokt export writes; "
	    "if it is compressed or no longer UTF-8, convert it first",
		name);
	return false;
}

/* Returns false if `text`, the start of the input, cannot be the start of a JSON object. */
static bool may_be_object(const struct text *text)
{
	const char *at = text->data;

	return blanks_trim(&at, text->len) == 0 || *at == '{' || text->len < 3;
}

/* Reads all of `fd` into `text`. Returns false, after a message, if the read fails, or if the input is empty, too large
 * or does not begin like a JSON object. */
static bool input_read(struct text *text, int fd, const char *name)
{
	struct stat st;
	const bool large = fstat(fd, &st) == 0 && st.st_size > (off_t)ARCHIVE_BYTES;
	ssize_t len = 1;

	while (len != 0 && !large && text->len <= ARCHIVE_BYTES && text_reserve(text, CHUNK)) {
		if ((len = read(fd, text->data + text->len, CHUNK)) < 0 && errno != EINTR) {
			say("cannot read %s: %s", name, strerror(errno));
			return false;
		}
		text->len += len > 0 ? (size_t)len : 0;
		if (text->len <= CHUNK && !may_be_object(text))
			return foreign_refuse(name);
	}
	text_end(text);
	if (len != 0)
		say("cannot import %s: it has more than 1 GiB, which no export has", name);
	else if (text->len == 0)
		say("cannot import %s: it is empty; check that lokt export has succeeded", name);
	return len == 0 && text->len > 0;
}

/* Returns false after a message if the parser would need too much memory or stack for the text. */
static bool input_is_bounded(const struct text *text, const char *name)
{
	size_t values = 0, depth = 0;
	bool quoted = false;

	for (size_t i = 0; i < text->len && values <= VALUES_MAX && depth <= DEPTH_MAX; i++) {
		const char c = text->data[i];

		i += quoted && c == '\\';
		quoted ^= c == '"';
		values += !quoted && (c == ',' || c == '[' || c == '{');
		depth += !quoted && (c == '[' || c == '{');
		depth -= !quoted && (c == ']' || c == '}') && depth > 0;
	}
	if (depth > DEPTH_MAX)
		say("cannot import %s: it is nested more than %d deep, which no export is", name,
			DEPTH_MAX);
	else if (values > VALUES_MAX)
		say("cannot import %s: it has more than %d items", name, ARCHIVE_ITEMS);
	return depth <= DEPTH_MAX && values <= VALUES_MAX;
}

/* Parses `text` as JSON. Returns NULL after a message. */
static cJSON *input_parse(const struct text *text, const char *name)
{
	const char *end = text->data;
	cJSON *json;

	if (!input_is_bounded(text, name))
		return NULL;
	/* cJSON would report a failed allocation as a syntax error, so give it an allocator that ends the program
	 * instead. */
	cJSON_InitHooks(&(cJSON_Hooks){memory_get, free});
	json = cJSON_ParseWithOpts(text->data, &end, true);
	if (json && end == text->data + text->len)
		return json;
	say("cannot import %s: it is cut short or damaged at byte %zu of %zu; copy or export it again",
		name, (size_t)(end - text->data), text->len);
	cJSON_Delete(json);
	return NULL;
}

cJSON *archive_parse(int fd, const char *name)
{
	struct text text = {0};
	cJSON *json = input_read(&text, fd, name) ? input_parse(&text, name) : NULL;

	text_finish(&text);
	return json;
}
