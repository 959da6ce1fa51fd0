/* See name.h. */
#include "name.h"

#define OPENSSL_SUPPRESS_DEPRECATED
#include <openssl/sha.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "core/base/err.h"
#include "core/base/spec.h"
#include "core/base/word.h"
#include "base/output.h"
#include "base/str.h"

#define READABLE_MAX 48

_Static_assert(NAME_TEXT == NAME_MAX_LEN + 1, "room for any name");

void name_make(char name[NAME_TEXT], const char *text)
{
	unsigned char hash[SHA256_DIGEST_LENGTH];
	SHA256_CTX context;
	size_t len = 0;

	if (name_check(text, strlen(text)) == OK) {
		strcpy(name, text);
		return;
	}
	for (const char *at = text; *at && len < READABLE_MAX; at++) {
		const char c = strchr(WORD_PLAIN, *at) ? *at : '-';

		if (len > 0 ? c != '-' || name[len - 1] != '-' : c != '-' && c != '.')
			name[len++] = c;
	}
	if (len > 0 && name[len - 1] != '-')
		name[len++] = '-';
	SHA256_Init(&context);
	SHA256_Update(&context, text, strlen(text));
	SHA256_Final(hash, &context);
	for (size_t i = 0; i < NAME_HASH / 2; i++)
		snprintf(name + len + 2 * i, 3, "%02x", hash[i]);
}

bool name_is_group(const char *text)
{
	size_t len;

	do {
		len = strcspn(text, "+");
		if (name_check(text, len) != OK)
			return false;
		text += len;
	} while (*text++);
	return true;
}

bool name_is_descriptor(const char *text)
{
	const size_t len = strspn(text, "0123456789");

	return len > 0 && len <= 3 && !text[len];
}

static int spec_check(const char *text)
{
	static const struct spec_defaults none = {TIME_NONE, TIME_NONE};
	struct spec spec;

	return spec_parse(text, strlen(text), &none, &spec);
}

/* Returns true if the text begins as only paths do, ends as a lock file does, or if its first step is a folder. Whether the file
 * itself exists does not count, since the advice would then change after a job's first run. */
static bool is_path(const char *text)
{
	const char *dot = strrchr(text, '.');
	char step[NAME_MAX + 2];

	if (!strchr(text, '/') && dot && strcmp(dot, ".lock") == 0)
		return true;
	snprintf(step, sizeof(step), "%.*s", (int)strcspn(text, "/") + 1, text);
	return strchr("/.~", *text) || (strchr(text, '/') && access(step, F_OK) == 0);
}

enum misname name_classify(const char *text)
{
	if (!*text)
		return MISNAME_EMPTY;
	if (strpbrk(text, "*?["))
		return MISNAME_PATTERN;
	if (is_path(text))
		return MISNAME_PATH;
	if (strcmp(text, "@all") == 0 || (strchr(text, '@') && spec_check(text) == OK))
		return MISNAME_OPTIONS;
	return strchr(text, '+') ? MISNAME_GROUP : MISNAME_TEXT;
}

const char *name_advise(const char *text)
{
	static char words[WORD_QUOTED + 32];
	char word[WORD_QUOTED];

	if (name_classify(text) != MISNAME_TEXT)
		return NULL;
	snprintf(words, sizeof(words), "\"$(lokt name %s)\"", word_quote(word, text));
	return words;
}

const char *name_excess(const char *text)
{
	const size_t len = strlen(text);

	if (len <= NAME_MAX_LEN || text[strspn(text, WORD_PLAIN)])
		return nullptr;
	return str("it has %zu characters, and a name has at most %d", len, NAME_MAX_LEN);
}

static bool name_refuse(const char *text)
{
	static const char *const hints[] = {
		[MISNAME_TEXT] = "; to make one of it, write:",
		[MISNAME_PATH] = "",
		[MISNAME_PATTERN] = "; this takes no pattern, so name each lock",
		[MISNAME_GROUP] = "; a + joins several names, and each of them must be valid",
		[MISNAME_OPTIONS] =
			"; give options as flags instead of after an @ (only lokt freeze and wait take @all)",
		[MISNAME_EMPTY] = "",
	};
	const char *advice = name_advise(text), *fault = name_excess(text);

	if (!fault)
		fault = str(
			"a lock's name has 1 to %d of A-Z a-z 0-9 . _ -, and does not begin with . or -",
			NAME_MAX_LEN);
	say("'%s' is not a name: %s%s%s", text, fault, hints[name_classify(text)],
		advice ? offer("\t%s", advice) : "");
	return false;
}

bool name_accept(const char *text)
{
	if (name_check(text, strlen(text)) == OK)
		return true;
	if (!name_is_group(text))
		return name_refuse(text);
	say("'%s' is a group, and this takes one name; give its names one at a time", text);
	return false;
}

bool name_accept_wide(const char *text)
{
	const size_t len = strlen(text);

	if (strcmp(text, FREEZE_ALL) == 0 || pattern_check(text, len) == OK)
		return true;
	if (len > NAME_MAX_LEN && text[len - 1] == '*')
		say("'%s' is too long: a prefix has at most %d bytes", text, NAME_MAX_LEN - 1);
	else if (name_classify(text) == MISNAME_PATTERN)
		say("'%s' is not a prefix: give the beginning of a name and one *, as in 'prod-*'",
			text);
	else
		return name_accept(text);
	return false;
}

bool name_accept_group(const char *text)
{
	if (!name_is_group(text))
		return name_refuse(text);
	if (spec_check(text) != ERR_INVALID)
		return true;
	say("'%s' has the same name twice", text);
	return false;
}

bool names_use_pool(const char *names, const char *pool)
{
	char name[NAME_MAX_LEN + 1];

	while (names_next(&names, name))
		if (strcmp(name, pool) == 0 || name_is_slot(name, pool))
			return true;
	return false;
}

void name_first(char *out, size_t room, const char *names)
{
	snprintf(out, room, "%.*s", (int)strcspn(names, strchr(names, '/') ? "" : "+"), names);
}
