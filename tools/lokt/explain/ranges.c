/* See ranges.h. */
#include "ranges.h"

#include <string.h>

#include "base/str.h"
#include "client/view/view.h"

#define SHOWN 3

/* Formats a byte offset. An offset from 2^53 on may be rounded, so it is written with an exponent and does not look
 * exact. */
static const char *offset_text(double offset)
{
	return str(offset < 0x1p53 ? "%.0f" : "%.6g", offset);
}

const char *range_text(const struct byte_range *range)
{
	const double start = range->start, last = range->end;
	const double first = start < 0 ? 0 : start;

	if (start < 0 && last < 0)
		return "";
	if (first == last && last < 0x1p53)
		return str("byte %s", offset_text(first));
	return str("bytes %s-%s", offset_text(first), last < 0 ? "end" : offset_text(last));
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
