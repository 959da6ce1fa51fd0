/* See markup.h. */
#include "markup.h"

#include <assert.h>
#include <string.h>

#include "core/base/utf8.h"
#include "core/base/word.h"

static void bytes_put(struct markup *markup, const char *bytes, size_t len)
{
	markup->size += len;
	if (markup->out)
		fwrite(bytes, 1, len, markup->out);
}

/* Returns the HTML that replaces the code point `code`, or NULL if it is safe both in text and in a double-quoted
 * attribute. */
static const char *letter_escape(int32_t code)
{
	switch (code) {
	case '&': return "&amp;";
	case '<': return "&lt;";
	case '>': return "&gt;";
	case '"': return "&quot;";
	default: return (code >= 0x20 && code < 0x7f) || letter_is_safe(code) ? NULL : "?";
	}
}

static void text_put(struct markup *markup, const char *text)
{
	const char *safe = text; /* the letters from here up to `text` are yet to be printed */

	while (*text) {
		const char *end = text;
		const char *escape = letter_escape(utf8_next(&end));

		if (!escape) {
			text = end;
			continue;
		}
		bytes_put(markup, safe, (size_t)(text - safe));
		bytes_put(markup, escape, strlen(escape));
		safe = ++text;
	}
	bytes_put(markup, safe, (size_t)(text - safe));
}

static const char *text_find(const struct named_text *list, const char *name, size_t len)
{
	assert(list);
	while (list->name && (strncmp(list->name, name, len) != 0 || list->name[len]))
		list++;
	assert(list->text);
	return list->text;
}

void markup_put(struct markup *markup, const char *part, const struct named_text *slots)
{
	const char *rest = text_find(markup_parts, part, strlen(part));

	for (const char *slot; (slot = strstr(rest, "{{"));) {
		const char *name = slot + strlen("{{");
		const size_t len = strcspn(name, "}");

		bytes_put(markup, rest, (size_t)(slot - rest));
		text_put(markup, text_find(slots, name, len));
		rest = name + len + strlen("}}");
	}
	bytes_put(markup, rest, strlen(rest));
}

struct numeral numeral_of(size_t number)
{
	struct numeral numeral;

	snprintf(numeral.text, sizeof(numeral.text), "%zu", number);
	return numeral;
}
