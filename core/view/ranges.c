/* See ranges.h. */
#include "ranges.h"

#include "core/state/claim.h"

void ranges_write(const struct claim *claim, struct text *text)
{
	if (!claim->partial)
		return;
	const struct range_set asked = {.count = 1, .one = claim_range(claim)};
	const struct range_set *set = claim->token ? &claim_extent(claim)->ranges : &asked;

	text_put(text, ",\"ranges\":[");
	for (const struct range *at = ranges_of(set); at < ranges_of(set) + set->count; at++) {
		text_element(text);
		text_put(text, "{");
		text_key_u64(text, "start", at->start);
		if (at->tail)
			text_key_u64(text, "end", range_last(*at));
		else
			text_put(text, ",\"end\":null");
		text_key_string(text, "mode", at->mode == MODE_SHARED ? "shared" : "exclusive");
		text_put(text, "}");
	}
	text_put(text, "]");
}
