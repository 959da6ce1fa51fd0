/* See path.h. */
#include "path.h"

#include <strings.h>

#include "chain.h"
#include "err.h"
#include "option.h"
#include "utf8.h"

#define HASH_DIGITS 16

/* Returns how many bytes of a path fit into `room` bytes once they are escaped. */
static size_t path_fits(const char *path, size_t room)
{
	size_t len = 0;

	for (size_t used = 0; path[len]; len++)
		if ((used += path[len] == '/' || path[len] == '%' ? 3 : 1) > room)
			break;
	return len;
}

void path_shorten(const char *path, char name[NAME_MAX_LEN + 1])
{
	static const char no_key[CHAIN_KEY];
	char hash[CHAIN_HEX + 1];
	size_t len;

	if (!path[path_fits(path, NAME_MAX_LEN)]) {
		strcpy(name, path);
		return;
	}
	len = path_fits(path, NAME_MAX_LEN - 1 - HASH_DIGITS);
	for (int i = 0; i < 3 && utf8_continues(path[len]); i++) /* keep letters of UTF-8 whole */
		len--;
	chain_sum(no_key, path, strlen(path), hash);
	hash[HASH_DIGITS] = '\0';
	memcpy(name, path, len);
	name[len] = '~';
	strcpy(name + len + 1, hash);
}

bool path_is_short(const char *name)
{
	const char *mark = strrchr(name, '~');

	return mark && strlen(mark + 1) == HASH_DIGITS;
}

bool path_name(const char *path, char name[NAME_MAX_LEN + 1])
{
	struct piece rest, part = piece_cut((struct piece){path, strlen(path)}, '/', &rest);

	if (!rest.at || !(piece_is(part, "run") || piece_is(part, "files")))
		return false;
	while (rest.at) {
		part = piece_cut(rest, '/', &rest);
		if (part.len == 0 || piece_is(part, ".") || piece_is(part, ".."))
			return false;
	}
	path_shorten(path, name);
	return true;
}

void path_escape(const char *name, char file[NAME_MAX_LEN + 1])
{
	for (const char *end = name + path_fits(name, NAME_MAX_LEN); name < end; name++)
		if (*name == '/' || *name == '%')
			file = stpcpy(file, *name == '/' ? "%2F" : "%25");
		else
			*file++ = *name;
	*file = '\0';
}

int path_unescape(const char *file, size_t len, char name[NAME_MAX_LEN + 1])
{
	char path[SPEC_MAX + 1], *at = path;

	if (len > SPEC_MAX)
		return ERR_TOO_LONG;
	for (size_t i = 0; i < len; i++) {
		const bool slash = len - i >= 3 && strncasecmp(file + i, "%2F", 3) == 0;

		*at++ = slash ? '/' : file[i];
		if (slash || (len - i >= 3 && memcmp(file + i, "%25", 3) == 0))
			i += 2;
	}
	*at = '\0';
	return path_name(path, name) ? OK : ERR_INVALID;
}

int path_grant_parse(const char *text, size_t len, struct spec *spec)
{
	struct piece value, option = {text, len}, rest = option;

	if (len > SPEC_MAX)
		return ERR_TOO_LONG;
	while (rest.at) /* the path may have an '@' too */
		option = piece_cut(rest, '@', &rest);
	*spec = (struct spec){0};
	if (option.at == text || !piece_is(piece_cut(option, '=', &value), "token") ||
		token_parse(value, spec) != OK)
		return ERR_INVALID;
	return path_unescape(text, len - option.len - 1, spec->names);
}
