/* See password.h. */
#include "password.h"

#include <stdio.h>
#include <string.h>

/* Searches for user= anywhere, because the list may begin with the -o of its argument. */
const char *password_find(const char *list, size_t *len)
{
	for (const char *at = list; (at = strstr(at, "user="));) {
		at += strcspn(at, ":,");
		if (*at == ':') {
			*len = strcspn(at + 1, ",");
			return at + 1;
		}
	}
	return NULL;
}

/* Works like strcasestr(3), which depends on the locale and so is not for core/. `word` has only lower-case letters. */
static const char *word_search(const char *text, const char *word)
{
	for (; *text; text++) {
		size_t len = 0;

		while (word[len] && (text[len] | 0x20) == word[len])
			len++;
		if (!word[len])
			return text;
	}
	return NULL;
}

/* Recognizes the forms password=SECRET, user=NAME:SECRET and NAME:SECRET@HOST. */
const char *password_hide(const char *text, char out[PASSWORD_HIDE_ROOM])
{
	const char *word = word_search(text, "pass"), *user = word_search(text, "user");
	const char *cut = word ? strchr(word, '=') : NULL, *colon = strchr(text, ':');

	if (colon && (strchr(colon, '@') || (user && strchr(user, ':'))) && (!cut || colon < cut))
		cut = colon;
	if (!cut)
		return text;
	snprintf(out, PASSWORD_HIDE_ROOM, "%.*s...", cut - text < 100 ? (int)(cut + 1 - text) : 100,
		text);
	return out;
}
