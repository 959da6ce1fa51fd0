/* Specs: what is accepted keeps the contract's rules, and says the same when it is written anew. */
#include <stdlib.h>
#include <string.h>

#include "core/base/duration.h"
#include "core/base/err.h"
#include "core/base/explain.h"
#include "core/base/outcome.h"
#include "core/base/spec.h"
#include "core/base/text.h"
#include "fuzz.h"

#define TOKENS_MOST 9999999999999999999ULL /* nineteen digits */

/* The names are names, sorted, each once. */
static void names_check(const char *names)
{
	char last[NAME_MAX_LEN + 1] = "", name[NAME_MAX_LEN + 1];
	const char *rest = names;

	CHECK(names_ok(names));
	while (names_next(&rest, name)) {
		CHECK(name_check(name, strlen(name)) == OK);
		CHECK(strcmp(last, name) < 0);
		strcpy(last, name);
	}
	CHECK(*rest == '\0' && last[0]);
}

static void spec_check(const struct spec *spec)
{
	names_check(spec->names);
	CHECK(strspn(spec->owner,
		      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._:-") ==
		strlen(spec->owner));
	CHECK(strlen(spec->owner) <= OWNER_MAX);
	CHECK(spec->ttl_ms == TIME_NONE || (spec->ttl_ms > 0 && spec->ttl_ms <= DURATION_MAX_MS));
	CHECK(spec->timeout_ms == TIME_NONE || spec->timeout_ms <= DURATION_MAX_MS);
	CHECK(spec->slots >= 1 && (spec->slots == 1 || spec->mode == MODE_EXCLUSIVE));
	/* Without `slots` and `shared`, a name may have named slots. */
	CHECK(spec->take <= spec->slots || (spec->slots == 1 && spec->mode == MODE_EXCLUSIVE));
	CHECK(spec->take >= 1 && !spec->named && spec->outcome <= OUTCOME_MAX);
	CHECK(spec->token <= TOKENS_MOST && (spec->token || !spec->cooldown));
	CHECK(spec->overdue_ms <= OVERDUE_MAX_MS);
	CHECK(spec->every_ms <= DURATION_MAX_MS && !(spec->latest && spec->timeout_ms == 0));
}

/* Writes `,word=VALUE`, or `@word=VALUE` as the first. */
static char *option_write(char *at, bool *first, const char *word, const char *value)
{
	at += sprintf(at, "%c%s%s", *first ? '@' : ',', word, value);
	*first = false;
	return at;
}

static char *time_write(char *at, bool *first, const char *word, uint64_t ms)
{
	char value[32] = "none";

	if (ms != TIME_NONE)
		sprintf(value, "%llums", (unsigned long long)ms);
	return option_write(at, first, word, value);
}

/* Writes how many slots a spec takes, and its outcome. */
static char *job_write(char *at, const struct spec *spec)
{
	at += sprintf(at, ",take=%u", spec->take);
	if (spec->outcome != OUTCOME_NONE)
		at += sprintf(
			at, ",%s=%u", outcome_word(spec->outcome), outcome_number(spec->outcome));
	return at;
}

/* The longest way to say a spec: the names backwards, and every option that has a value. */
static size_t spec_write(const struct spec *spec, bool lease, char *text)
{
	char name[NAME_MAX_LEN + 1], value[32], names[SPEC_MAX + 2] = "";
	const char *rest = spec->names;
	bool first = true;
	char *at = text;

	while (names_next(&rest, name)) {
		char before[SPEC_MAX + 2];

		strcpy(before, names);
		sprintf(names, "%s%s%s", name, *before ? "+" : "", before);
	}
	at += sprintf(at, "%s", names);
	if (spec->token) {
		sprintf(value, "%llu", (unsigned long long)spec->token);
		return (size_t)(option_write(at, &first,
					spec->cooldown ? "cooldown=" : "token=", value) -
			text);
	}
	if (!lease || spec->ttl_ms != TIME_NONE)
		at = time_write(at, &first, "ttl=", spec->ttl_ms);
	at = time_write(at, &first, "timeout=", spec->timeout_ms);
	sprintf(value, "%u", spec->slots);
	at = option_write(at, &first, spec->mode == MODE_SHARED ? "shared" : "slots=",
		spec->mode == MODE_SHARED ? "" : value);
	if (spec->owner[0])
		at = option_write(at, &first, "owner=", spec->owner);
	if (spec->ignore[0])
		at = option_write(at, &first, "ignore=", spec->ignore);
	if (spec->frozen_wait)
		at = option_write(at, &first, "frozen=", "wait");
	if (spec->every_ms)
		at = time_write(at, &first, "every=", spec->every_ms);
	if (spec->retry_ms)
		at = time_write(at, &first, "retry=", spec->retry_ms);
	if (spec->overdue_ms)
		at = time_write(at, &first, "overdue=", spec->overdue_ms);
	if (spec->latest)
		at = option_write(at, &first, "latest", "");
	if (spec->reenter)
		at = option_write(at, &first, "reenter", "");
	if (!lease)
		at = option_write(at, &first, "bind=", spec->bind == BIND_PID ? "pid" : "fd");
	return (size_t)(job_write(at, spec) - text);
}

static void same_check(const struct spec *a, const struct spec *b)
{
	CHECK(strcmp(a->names, b->names) == 0 && strcmp(a->owner, b->owner) == 0);
	CHECK(a->mode == b->mode && a->slots == b->slots && a->bind == b->bind);
	CHECK(a->token == b->token && a->frozen_wait == b->frozen_wait);
	CHECK(a->every_ms == b->every_ms && a->cooldown == b->cooldown);
	CHECK(a->retry_ms == b->retry_ms && (a->every_ms || !a->retry_ms));
	CHECK(a->overdue_ms == b->overdue_ms && strcmp(a->ignore, b->ignore) == 0);
	CHECK(a->take == b->take && a->outcome == b->outcome);
	CHECK(a->latest == b->latest && a->reenter == b->reenter);
	CHECK(a->token || (a->ttl_ms == b->ttl_ms && a->timeout_ms == b->timeout_ms));
}

/* What every spec and every lease's name are: names of the right bytes, no NUL, not too long. */
static void accepted_check(const char *text, size_t len, bool lease, const struct spec *spec)
{
	static const struct spec_defaults others = {7, 9};
	char again[1024];
	struct spec read;
	size_t again_len;

	CHECK(len <= SPEC_MAX && !memchr(text, '\0', len));
	spec_check(spec);
	again_len = spec_write(spec, lease, again);
	if (again_len > SPEC_MAX)
		return;
	CHECK((lease ? lease_parse(again, again_len, &read)
		     : spec_parse(again, again_len, &others, &read)) == OK);
	same_check(spec, &read);
}

/* A spec has an explanation exactly if it is refused. */
static void explanation_check(const char *text, size_t len, bool lease, int err)
{
	struct text why = {0};

	CHECK(spec_explain(text, len, lease, &why) == (err != OK));
	CHECK((why.len > 0) == (err != OK));
	text_finish(&why);
}

/* The name of a declaration is explained exactly if it is refused. Without a '*' it is a spec with the same terms,
 * unless it has `slots=named`. */
static void terms_check(const char *text, size_t len)
{
	static const struct spec_defaults none = {TIME_NONE, TIME_NONE};
	struct text why = {0};
	struct terms terms;
	struct spec spec;
	const int err = terms_parse(text, len, &terms);

	CHECK(terms_explain(text, len, &why) == (err != OK) && (why.len > 0) == (err != OK));
	text_finish(&why);
	if (err != OK)
		return;
	CHECK(pattern_check(terms.pattern, strlen(terms.pattern)) == OK);
	CHECK(pattern_matches(terms.pattern, terms.pattern));
	CHECK(terms.named == (memmem(text, len, "slots=named", strlen("slots=named")) != NULL));
	if (pattern_is_prefix(terms.pattern)) {
		CHECK(terms.overdue_ms == 0 && !terms.named);
	} else if (terms.named) {
		CHECK(terms.slots == 0 && spec_parse(text, len, &none, &spec) != OK);
	} else if (len <= SPEC_MAX) {
		CHECK(spec_parse(text, len, &none, &spec) == OK);
		CHECK(strcmp(spec.names, terms.pattern) == 0 &&
			spec.overdue_ms == terms.overdue_ms);
		CHECK(spec.slots == (terms.slots ? terms.slots : 1));
	}
}

/* The key of a freeze is explained exactly if it is refused, and is written as it was read. */
static void key_check(const char *data, size_t len)
{
	char text[SPEC_MAX + 1] = "", again[SPEC_MAX + 1];
	struct freeze_key key;
	struct text why = {0};

	memcpy(text, data, len < SPEC_MAX ? len : SPEC_MAX);
	const int err = freeze_key_parse(text, &key);

	CHECK(strchr(text, '/') || freeze_key_explain(text, &why) == (err != OK));
	text_finish(&why);
	if (err != OK)
		return;
	freeze_key_write(&key, again);
	CHECK(strcmp(again, text) == 0);
}

/* The key of a job is a name, perhaps with the digits of a user. */
static void job_key_check(const char *data, size_t len)
{
	char text[SPEC_MAX + 1] = "";
	struct job_key key;

	memcpy(text, data, len < SPEC_MAX ? len : SPEC_MAX);
	const int err = job_key_parse(text, &key);

	CHECK(err == OK || name_check(text, strlen(text)) != OK);
	if (err != OK)
		return;
	const char *rest = text + strlen(key.name);

	CHECK(name_check(key.name, strlen(key.name)) == OK &&
		strncmp(text, key.name, strlen(key.name)) == 0);
	CHECK(key.has_uid == (*rest != '\0'));
	if (!key.has_uid)
		return;
	CHECK(strncmp(rest, "@uid=", 5) == 0 && rest[5] &&
		strspn(rest + 5, "0123456789") == strlen(rest + 5));
	CHECK(strtoull(rest + 5, NULL, 10) == key.uid);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const struct spec_defaults defaults = {
		size % 3 ? TIME_NONE : 5000, size % 5 ? TIME_NONE : 6000};
	const char *text = (const char *)data;
	struct spec spec, lease;
	int err = spec_parse(text, size, &defaults, &spec), lease_err;

	CHECK(err == OK || err == ERR_INVALID || err == ERR_TOO_LONG);
	if (err == OK)
		accepted_check(text, size, false, &spec);
	explanation_check(text, size, false, err);
	lease_err = lease_parse(text, size, &lease);
	explanation_check(text, size, true, lease_err);
	if (lease_err ==
		OK) { /* without `reenter` or an outcome, a lease's spec is also that of a lock */
		accepted_check(text, size, true, &lease);
		CHECK((err == OK) == (!lease.reenter && !lease.outcome) && lease.token == 0 &&
			lease.bind == BIND_FD);
		CHECK(!lease.frozen_wait || lease.timeout_ms > 0);
	}
	if (name_check(text, size) == OK)
		CHECK(lease_err == OK && size <= NAME_MAX_LEN && strlen(lease.names) == size);
	terms_check(text, size);
	key_check(text, size);
	job_key_check(text, size);
	return 0;
}
