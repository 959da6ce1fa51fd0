/* See name.h. */
#include "name.h"

#define OPENSSL_SUPPRESS_DEPRECATED
#include <openssl/sha.h>
#include <stdio.h>
#include <string.h>

#include "core/base/err.h"
#include "core/base/spec.h"
#include "core/base/word.h"
#include "base/output.h"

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

const char *name_advise(const char *text)
{
	static char words[WORD_QUOTED + 32];
	char word[WORD_QUOTED];

	snprintf(words, sizeof(words), "\"$(lokt name %s)\"", word_quote(word, text));
	return words;
}

static bool name_refuse(const char *text)
{
	say("'%s' is not a name: 1 to %d of A-Z a-z 0-9 . _ -, and no . or - in front%s%s", text,
		NAME_MAX_LEN, *text ? "; to make one of it, write: " : "",
		*text ? name_advise(text) : "");
	return false;
}

bool name_accept(const char *text)
{
	if (name_check(text, strlen(text)) == OK)
		return true;
	if (!strchr(text, '+'))
		return name_refuse(text);
	say("'%s' is a group, and this takes one name; give one of its names, or to make one of "
	    "it, write: %s",
		text, name_advise(text));
	return false;
}

bool name_accept_group(const char *text)
{
	static const struct spec_defaults none = {TIME_NONE, TIME_NONE};
	const char *at = text;
	struct spec spec;
	size_t len;

	do {
		len = strcspn(at, "+");
		if (name_check(at, len) != OK)
			return name_refuse(text);
		at += len;
	} while (*at++);
	if (spec_parse(text, strlen(text), &none, &spec) != ERR_INVALID)
		return true;
	say("'%s' has the same name twice", text);
	return false;
}

void name_first(char *out, size_t room, const char *names)
{
	snprintf(out, room, "%.*s", (int)strcspn(names, strchr(names, '/') ? "" : "+"), names);
}
