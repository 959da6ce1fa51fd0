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

/* Recognizes the forms password=SECRET, user=NAME:SECRET and NAME:SECRET@HOST. */
const char *password_hide(const char *text, char out[PASSWORD_HIDE_ROOM])
{
	const char *word = strcasestr(text, "pass"), *user = strcasestr(text, "user");
	const char *cut = word ? strchr(word, '=') : NULL, *colon = strchr(text, ':');

	if (colon && (strchr(colon, '@') || (user && strchr(user, ':'))) && (!cut || colon < cut))
		cut = colon;
	if (!cut)
		return text;
	snprintf(out, PASSWORD_HIDE_ROOM, "%.*s...", cut - text < 100 ? (int)(cut + 1 - text) : 100,
		text);
	return out;
}
