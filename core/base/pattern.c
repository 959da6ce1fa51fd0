/* Patterns, and the names of declarations. See spec.h. */
#include <string.h>

#include "err.h"
#include "option.h"

int pattern_check(const char *text, size_t len)
{
	if (len == 0 || text[len - 1] != '*')
		return name_check(text, len);
	if (len > NAME_MAX_LEN)
		return ERR_TOO_LONG;
	return len == 1 ? OK : name_check(text, len - 1);
}

bool pattern_is_prefix(const char *pattern)
{
	return strchr(pattern, '*') != NULL;
}

bool pattern_matches(const char *pattern, const char *name)
{
	const size_t len = strcspn(pattern, "*");

	return strncmp(pattern, name, len) == 0 && (pattern[len] || !name[len]);
}

int terms_parse(const char *text, size_t len, struct terms *terms)
{
	struct piece rest, pattern = piece_cut((struct piece){text, len}, '@', &rest);
	struct spec spec = {0};
	int err = pattern_check(pattern.at, pattern.len);

	if (err != OK || (err = spec_options_read(rest, IN_DECLARED, &spec)) != OK)
		return err;
	*terms = (struct terms){.slots = spec.slots, .overdue_ms = spec.overdue_ms};
	memcpy(terms->pattern, pattern.at, pattern.len);
	return terms->overdue_ms && pattern_is_prefix(terms->pattern) ? ERR_INVALID : OK;
}
