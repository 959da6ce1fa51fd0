/* See expression.h. */
#include "expression.h"

#include <assert.h>
#include <stdlib.h>

#include "base/str.h"

struct expression {
	struct expression *next;
	const char *source;
	regex_t compiled;
};

static const regex_t *expression_compile(const char *source)
{
	static struct expression *known;

	for (const struct expression *at = known; at; at = at->next)
		if (at->source == source)
			return &at->compiled;
	struct expression *new = memory_require(malloc(sizeof(*new)));

	*new = (struct expression){.next = known, .source = source};
	known = new;
	const int err = regcomp(&new->compiled, source, REG_EXTENDED | REG_NEWLINE);

	assert(err == 0 || err == REG_ESPACE);
	return memory_require(err ? NULL : &new->compiled);
}

bool expression_split(const char *expression, const char *text, regmatch_t *groups, size_t count)
{
	return regexec(expression_compile(expression), text, count, groups, 0) == 0;
}

bool expression_matches(const char *expression, const char *text)
{
	return expression_split(expression, text, NULL, 0);
}

const char *expression_group(const char *text, regmatch_t group)
{
	return str_if(group.rm_so >= 0, "%.*s", group.rm_eo - group.rm_so, text + group.rm_so);
}

const char *expression_replace(const char *expression, const char *text, const char *replacement)
{
	const char *done = "";
	regmatch_t match;

	for (; expression_split(expression, text, &match, 1); text += match.rm_eo) {
		assert(match.rm_eo > 0);
		done = str("%s%.*s%s", done, match.rm_so, text, replacement);
	}
	return str("%s%s", done, text);
}
