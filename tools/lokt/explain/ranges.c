/* See ranges.h. */
#include "ranges.h"

#include "base/json.h"
#include "base/str.h"

#define SHOWN 3

/* Returns the byte offset in the member `key` of `range`, or -1 if there is none. cJSON stores numbers as doubles, so
 * offsets from 2^53 on are rounded. */
static double offset_of(const cJSON *range, const char *key)
{
	const cJSON *item = cJSON_GetObjectItemCaseSensitive(range, key);

	return cJSON_IsNumber(item) ? item->valuedouble : -1;
}

/* Formats a byte offset. An offset from 2^53 on may be rounded, so it is written with an exponent and does not look
 * exact. */
static const char *offset_text(double offset)
{
	return str(offset < 0x1p53 ? "%.0f" : "%.6g", offset);
}

const char *range_text(const cJSON *range)
{
	const double start = offset_of(range, "start"), last = offset_of(range, "end");
	const double first = start < 0 ? 0 : start;

	if (start < 0 && last < 0)
		return "";
	if (first == last && last < 0x1p53)
		return str("byte %s", offset_text(first));
	return str("bytes %s-%s", offset_text(first), last < 0 ? "end" : offset_text(last));
}

const char *ranges_text(const cJSON *claim)
{
	const int count = json_count(claim, "ranges");
	const char *text = "";
	int shown = 0;

	json_each(range, claim, "ranges") {
		const char *mode = json_text(range, "mode");

		if (shown == SHOWN)
			return str("%s and %d more", text, count - shown);
		shown++;
		text = str_join(shown == count ? " and " : ", ", text,
			str("%s%s", range_text(range),
				str_if(!json_is(claim, "mode", mode), " (%s)", mode)));
	}
	return text;
}
