/* See ranges.h. */
#include "ranges.h"

#include <string.h>

#include "base/str.h"
#include "client/view/view.h"
#include "core/base/log_words.h"

#define SHOWN 3

static const char *range_text(const struct byte_range *range)
{
	char text[RANGE_TEXT];

	byte_range_spell(text, range->start, range->end);
	return str("%s", text);
}

const char *ranges_text(const struct party *claim)
{
	const int count = view_count(claim->ranges);
	const char *text = "";
	int shown = 0;

	view_each(range, claim, ranges) {
		const char *mode = range->mode;

		if (shown == SHOWN)
			return str("%s and %d more", text, count - shown);
		shown++;
		text = str_join(shown == count ? " and " : ", ", text,
			str("%s%s", range_text(range),
				str_if(strcmp(claim->mode, mode) != 0, " (%s)", mode)));
	}
	return text;
}
