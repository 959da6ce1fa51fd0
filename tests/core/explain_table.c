/* Tests the error messages for an invalid spec, which is a lock name with options. Every refused spec must have an
 * explanation, and no valid spec may have one. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "harness/check.h"
#include "core/base/err.h"
#include "core/base/explain.h"
#include "core/base/spec.h"
#include "core/base/text.h"

#define X64 "xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx"
#define AT_SIGN "; a text with @ is not a name, but lokt name TEXT makes one"
#define OPTIONS                                                                                    \
	"options are ttl, timeout, try, shared, slots, take, owner, frozen, ignore, bind, every, " \
	"retry, overdue, latest, idle, reason, read"
#define LABEL "only @label= may follow, with 1 to 64 of A-Z a-z 0-9 . _ - :"
#define NAMES                                                                                      \
	"is not a name; use A-Z a-z 0-9 . _ - and no leading . or -; lokt name TEXT makes one of any text"

static const struct spec_defaults none = {TIME_NONE, TIME_NONE};

static const struct {
	const char *text, *why;
} locks[] =
	{
		{"db@tll=30s", "unknown option tll, the nearest is ttl; " OPTIONS},
		{"db@TTL=30s", "unknown option TTL, the nearest is ttl; " OPTIONS},
		{"db@ttl=1,tyr", "unknown option tyr, the nearest is try; " OPTIONS},
		{"db@patience=1", "unknown option patience; " OPTIONS},
		{"ada@example.org", "unknown option example.org; " OPTIONS AT_SIGN},
		{"db@", "an option is missing after an @ or a comma; add one, or leave that out"},
		{"db@try@ttl=1m", "options are joined with commas; only the first follows an @"},
		{"db@shared,try@ttl=1m",
			"options are joined with commas; only the first follows an @"},
		{"db@ttl=1m&try shared",
			"options are joined with commas; only the first follows an @"},
		{"db@try@", "unknown option try@, the nearest is try; " OPTIONS},
		{"db,try",
			"'db,try' " NAMES
			"; options follow an @, and + joins names, as in a+b@try"},
		{"db@\033[1m", "unknown option ?[1m; " OPTIONS AT_SIGN},
		{"db@\302\2331m\233\303\274", "unknown option ?1m?\303\274; " OPTIONS AT_SIGN},
		{"db@\342\200\256ab\342\200", "unknown option ?ab?; " OPTIONS AT_SIGN},
		{"db@ttl", "ttl has no value; write ttl= and a time such as 30s or 10m, or none"},
		{"db@ttl=soon",
			"ttl=soon is not understood; ttl takes a time such as 30s or 10m, or none"},
		{"db@slots=0", "slots=0 is not understood; slots takes a number from 1"},
		{"db@slots=named",
			"slots=named is only for declared/; ask for such a pool without slots"},
		{"db@take=0",
			"take=0 is not understood; take takes a number from 1 to that of slots"},
		{"db@slots=2,take=3",
			"take is more than the pool has; give slots, with at least that number"},
		{"db@shared,take=2",
			"take is more than the pool has; give slots, with at least that number"},
		{"db@ignore=", "ignore= is not understood; ignore takes the label of a freeze"},
		{"db@exit=1", "exit is only for leases/; leave it out"},
		{"db@try=1", "try takes no value; write try alone"},
		{"db@try,ttl=1,timeout=1", "try cannot be combined with timeout; leave one out"},
		{"db@ttl=1,ttl=1", "ttl cannot be combined with ttl; leave one out"},
		{"db@ttl=1,token=1", "ttl cannot be combined with token; leave one out"},
		{"db@every=0", "every=0 is not understood; every takes a time such as 30s or 10m"},
		{"db@reenter", "reenter is only for leases/; leave it out"},
		{"db@latest,try", "latest is for waiters; let it wait, or leave latest out"},
		{"db@cooldown=1,token=1", "cooldown cannot be combined with token; leave one out"},
		{"my db", "'my db' " NAMES},
		{"a+.b\n", "'.b?' " NAMES},
		{"a+", "a name is missing; write one such as db"},
		{"a+b+a", "a is there twice; write each name once"},
		{X64 X64 "x", "the name has 129 bytes; at most 128 are allowed"},
		{"a@owner=" X64 "x",
			"owner=" X64
			"x is not understood; owner takes 1 to 64 of A-Z a-z 0-9 . _ - :"},
		{"a@owner=" X64 X64 X64 X64,
			"names and options have 264 bytes; at most 255 are allowed"},
},
  leases[] = {
	  {"db@bind=pid", "bind is only for locks/; leave it out"},
	  {"db@ownr=1",
		  "unknown option ownr, the nearest is owner; options are ttl, timeout, try, "
		  "shared, slots, take, owner, frozen, ignore, every, retry, overdue, latest, "
		  "reenter, reason, read"},
	  {"db@fair", "fair is only for declared/; leave it out"},
	  {"db@reason=one try, and more",
		  "a comma ends the reason; write %2C for a comma in its text"},
	  {"db@exit=256", "exit=256 is not understood; exit takes a number from 0 to 255"},
	  {"db@signal=0", "signal=0 is not understood; signal takes a number from 1 to 64"},
	  {"db@exit=0,signal=1", "exit cannot be combined with signal; leave one out"},
	  {"db@ttl=none", "a lease needs a TTL; write a time such as ttl=10m"},
	  {"db@latest", "latest is for waiters; add timeout=10m, or leave it out"},
	  {"db@frozen=wait", "frozen=wait is for waiters; add timeout=10m, or leave it out"},
};

/* Explains a copy that ends where it ends, so that a sanitizer sees one byte too many. */
static void explained(const char *text, size_t len, bool lease, const char *why)
{
	char *copy = malloc(len ? len : 1);
	struct text said = {0};

	CHECK(copy);
	memcpy(copy, text, len);
	CHECK_EQUAL(spec_explain(copy, len, lease, &said), *why != '\0');
	text_add(&said, "", 1);
	CHECK_STRING(said.data, why);
	text_finish(&said);
	free(copy);
}

static void refused_specs(void)
{
	struct spec spec;

	for (size_t i = 0; i < sizeof(locks) / sizeof(locks[0]); i++) {
		CHECK(spec_parse(locks[i].text, strlen(locks[i].text), &none, &spec) != OK);
		explained(locks[i].text, strlen(locks[i].text), false, locks[i].why);
	}
	for (size_t i = 0; i < sizeof(leases) / sizeof(leases[0]); i++) {
		CHECK(lease_parse(leases[i].text, strlen(leases[i].text), &spec) != OK);
		explained(leases[i].text, strlen(leases[i].text), true, leases[i].why);
	}
}

static void refused_declarations(void)
{
	static const char *const files[][2] = {
		{"a*@slots=2", ""},
		{"a*b", "a * stands only at the end; write a prefix such as prod-*"},
		{"my db*", "'my db' " NAMES},
		{X64 X64 "*", "a prefix has at most 127 bytes"},
		{"@slots=2", "a name is missing; write one such as db"},
		{"a@try", "try cannot be declared; the terms are slots, fair and overdue"},
		{"a@slot=2",
			"unknown option slot, the nearest is slots; options are slots, overdue, fair"},
		{"a@slots=0", "slots=0 is not understood; slots takes a number from 1, or named"},
		{"a@slots=named", ""},
		{"a*@slots=named",
			"a prefix cannot have named slots; declare the pool by its name"},
		{"*@overdue=1h", "a prefix cannot be watched; declare each name with overdue"},
	};

	for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++) {
		struct text said = {0};

		CHECK_EQUAL(terms_explain(files[i][0], strlen(files[i][0]), &said),
			*files[i][1] != '\0');
		text_add(&said, "", 1);
		CHECK_STRING(said.data, files[i][1]);
		text_finish(&said);
	}
}

static void refused_freezes(void)
{
	static const char *const files[][2] = {
		{"a*@label=x:1", ""},
		{"@all@label=" X64, ""},
		{"a*b@label=x", "a * stands only at the end; write a prefix such as prod-*"},
		{"@label=x", "a name is missing; write one such as db"},
		{"a+b@label=x", "freezes cannot be joined with +; give each name its own file"},
		{"a@label=", LABEL},
		{"a@label=x" X64, LABEL},
		{"a@label=x@label=y", LABEL},
		{"@all@try", LABEL},
	};

	for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++) {
		struct text said = {0};

		CHECK_EQUAL(freeze_key_explain(files[i][0], &said), *files[i][1] != '\0');
		text_add(&said, "", 1);
		CHECK_STRING(said.data, files[i][1]);
		text_finish(&said);
	}
}

/* Whatever is refused is explained, and nothing else. */
static void random_specs(void)
{
	static const char *const parts[] = {"a", "b", "+", "@", ",", "=", "ttl", "timeout", "try",
		"1", "30s", "none", "owner", "frozen", "wait", "bind", "pid", "token", "slots",
		"shared", ".", " ", "-", X64};
	uint64_t seed = 1;

	for (int i = 0; i < 200000; i++) {
		char text[12 * sizeof(X64)] = "a";
		struct text why = {0};
		struct spec spec;

		for (uint64_t n = check_random(&seed) % 12; n > 0; n--)
			strcat(text, parts[check_random(&seed) % 24]);
		const size_t len = strlen(text);

		CHECK_EQUAL(spec_explain(text, len, false, &why),
			spec_parse(text, len, &none, &spec) != OK);
		CHECK_EQUAL(
			spec_explain(text, len, true, &why), lease_parse(text, len, &spec) != OK);
		text_finish(&why);
	}
}

int main(void)
{
	static const struct check_case cases[] = {
		{"a refused spec has its explanation", refused_specs},
		{"so has a refused declaration", refused_declarations},
		{"and a refused freeze", refused_freezes},
		{"exactly the refused specs have one", random_specs},
	};

	return CHECK_RUN(cases);
}
