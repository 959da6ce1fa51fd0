/* See shown_options.h. */
#include "shown_options.h"

#include <stdbool.h>

#include "base/str.h"
#include "core/base/password.h"
#include "core/base/word.h"

static const char *passwords_replace(const char *list, const char *replacement, bool quote)
{
	const char *done = "";
	char word[WORD_QUOTED];
	size_t len;

	for (const char *password; (password = password_find(list, &len)); list = password + len) {
		const char *before = str("%.*s", (int)(password - list), list);

		done = str("%s%s%s", done, quote ? word_quote(word, before) : before, replacement);
	}
	if (*done && !*list)
		return done;
	return str("%s%s", done, quote ? word_quote(word, list) : list);
}

const char *options_show(const char *list)
{
	return passwords_replace(list, "...", false);
}

const char *options_quote(const char *list)
{
	return passwords_replace(list, "\"${ETCD_PASSWORD:?}\"", true);
}
