/* See explain.h. */
#include "explain.h"

#include <string.h>

#include "err.h"
#include "option.h"
#include "text.h"
#include "word.h"

bool name_explain(const char *text, size_t len, struct text *why)
{
	switch (name_check(text, len)) {
	case OK: return false;
	case ERR_TOO_LONG:
		text_printf(
			why, "the name has %zu bytes; at most %d are allowed", len, NAME_MAX_LEN);
		return true;
	}
	if (len == 0) {
		text_put(why, "a name is missing; write one such as db");
		return true;
	}
	text_put(why, "'");
	text_plain(why, text, len);
	text_put(why, "' is not a name; use A-Z a-z 0-9 . _ - and no leading . or -; ");
	text_put(why, "lokt name TEXT makes one of any text");
	return true;
}

/* Returns the option that was probably meant, or NULL. */
static const struct option *option_nearest(struct piece word, unsigned folder)
{
	const struct option *nearest = NULL;
	unsigned best = 3;

	for (size_t i = 0; i < OPTIONS && word.len <= WORD_MAX; i++) {
		const unsigned letters = word_distance(word.at, word.len, spec_options[i].word);

		if ((spec_options[i].folders & folder) && letters < best && letters < word.len) {
			nearest = &spec_options[i];
			best = letters;
		}
	}
	return nearest;
}

static void unknown_explain(struct piece word, bool has_value, unsigned folder, struct text *why)
{
	const struct option *nearest = option_nearest(word, folder);
	const char *before = "; options are ";

	text_put(why, "unknown option ");
	text_plain(why, word.at, word.len);
	if (nearest)
		text_printf(why, ", the nearest is %s", nearest->word);
	for (size_t i = 0; i < OPTIONS; i++) {
		const bool respelled = i > 0 && spec_options[i].parse == spec_options[i - 1].parse;

		if (!(spec_options[i].folders & folder) || (spec_options[i].sets & SETS_OUTCOME) ||
			respelled)
			continue;
		text_put(why, before);
		text_put(why, spec_options[i].word);
		before = ", ";
	}
	if (!nearest && !has_value) /* the @ may be part of a key, such as a mail address */
		text_put(why, "; a text with @ is not a name, but lokt name TEXT makes one");
}

/* Writes which of the options before this one excludes it. */
static void conflict_explain(const struct option *option, struct piece before, struct text *why)
{
	struct piece value;

	while (before.at) {
		const struct piece word = piece_cut(piece_cut(before, ',', &before), '=', &value);
		for (size_t i = 0; i < OPTIONS; i++)
			if (piece_is(word, spec_options[i].word) &&
				(spec_options[i].sets & option->sets)) {
				text_printf(why, "%s cannot be combined with %s; leave one out",
					spec_options[i].word, option->word);
				return;
			}
	}
}

/* Explains `text`, an option whose value is wrong. */
static void value_explain(
	const struct option *option, struct piece text, unsigned folder, struct text *why)
{
	text_plain(why, text.at, text.len);
	if (piece_is(text, "slots=named"))
		text_put(why, " is only for declared/; ask for such a pool without slots");
	else
		text_printf(why, " is not understood; %s takes %s", option->word, option->takes);
	if (folder == IN_DECLARED && strcmp(option->word, "slots") == 0)
		text_put(why, ", or named");
}

#define JOINERS "@&+; " /* what people put between options in place of a comma */

/* Returns true if `text` has one of JOINERS at `at`, and then the word of an option. */
static bool is_joint(struct piece text, size_t at)
{
	struct piece word = {text.at + at + 1, 0};

	if (!memchr(JOINERS, text.at[at], strlen(JOINERS)))
		return false;
	while (at + 1 + word.len < text.len && is_name_byte(word.at[word.len]))
		word.len++;
	for (size_t i = 0; i < OPTIONS; i++)
		if (piece_is(word, spec_options[i].word))
			return true;
	return false;
}

/* Returns true if `text` is several options that are joined with something other than a comma. */
static bool has_joint(struct piece text)
{
	for (size_t at = 1; at < text.len; at++)
		if (is_joint(text, at))
			return true;
	return false;
}

/* Writes what is wrong with one option; `before` are those in front of it, which set the bits `set`. Returns false if
 * nothing is. */
static bool option_explain(
	struct piece text, struct piece before, unsigned folder, unsigned *set, struct text *why)
{
	struct piece value, word = piece_cut(text, '=', &value);
	const struct option *option = NULL;
	struct spec spec = {.slots = folder != IN_DECLARED}; /* as the parsers begin */

	for (size_t i = 0; i < OPTIONS && !option; i++)
		if (piece_is(word, spec_options[i].word))
			option = &spec_options[i];
	if (!option && (*set & SETS_REASON))
		text_put(why, "a comma ends the reason; write %2C for a comma in its text");
	else if (!(option && option->sets == SETS_REASON) && has_joint(text))
		text_put(why, "options are joined with commas; only the first follows an @");
	else if (text.len == 0)
		text_put(why,
			"an option is missing after an @ or a comma; add one, or leave that out");
	else if (!option)
		unknown_explain(word, word.len < text.len, folder, why);
	else if (!(option->folders & folder) && folder == IN_DECLARED)
		text_printf(why, "%s cannot be declared; the terms are slots, fair and overdue",
			option->word);
	else if (option->folders == IN_DECLARED && folder != IN_DECLARED)
		text_printf(why, "%s is only for declared/; leave it out", option->word);
	else if (!(option->folders & folder))
		text_printf(why, "%s is only for %s/; leave it out", option->word,
			folder == IN_LOCKS ? "leases" : "locks");
	else if (option->sets & *set)
		conflict_explain(option, before, why);
	else if (!option->takes && value.at)
		text_printf(why, "%s takes no value; write %s alone", option->word, option->word);
	else if (option->takes && !value.at)
		text_printf(why, "%s has no value; write %s= and %s", option->word, option->word,
			option->takes);
	else if (option->parse(value, &spec) != OK)
		value_explain(option, text, folder, why);
	else {
		*set |= option->sets;
		return false;
	}
	return true;
}

static bool names_explain(struct piece names, struct text *why)
{
	struct piece rest = names, name, later, other;

	while (rest.at) {
		name = piece_cut(rest, '+', &rest);
		if (name_explain(name.at, name.len, why)) {
			if (memchr(name.at, ',', name.len) || memchr(name.at, '?', name.len))
				text_put(why,
					"; options follow an @, and + joins names, as in a+b@try");
			return true;
		}
		for (later = rest; later.at;) {
			other = piece_cut(later, '+', &later);
			if (piece_compare(&name, &other) != 0)
				continue;
			text_add(why, name.at, name.len);
			text_put(why, " is there twice; write each name once");
			return true;
		}
	}
	return false;
}

/* Explains a spec whose options are each right. Returns false if they also fit together. */
static bool whole_explain(const char *text, size_t len, bool lease, struct text *why)
{
	const struct spec_defaults defaults = {.timeout_ms = lease ? 0 : TIME_NONE};
	const char *conflict;
	struct spec spec;

	spec_read(text, len, lease ? IN_LEASES : IN_LOCKS, &defaults, &spec);
	conflict = lease && spec.ttl_ms == TIME_NONE
		? "a lease needs a TTL; write a time such as ttl=10m"
		: spec_conflict(&spec, lease);
	if (conflict)
		text_put(why, conflict);
	return conflict != NULL;
}

static bool options_explain(struct piece rest, unsigned folder, struct text *why)
{
	const char *start = rest.at;
	unsigned set = 0;

	while (rest.at) {
		const struct piece option = piece_cut(rest, ',', &rest);

		if (option_explain(option, (struct piece){start, (size_t)(option.at - start)},
			    folder, &set, why))
			return true;
	}
	return false;
}

bool pattern_explain(const char *text, size_t len, struct text *why)
{
	const char *star = memchr(text, '*', len);

	if (pattern_check(text, len) == OK)
		return false;
	if (star && star != text + len - 1)
		text_put(why, "a * stands only at the end; write a prefix such as prod-*");
	else if (!name_explain(text, star ? len - 1 : len, why))
		text_printf(why, "a prefix has at most %d bytes", NAME_MAX_LEN - 1);
	return true;
}

bool terms_explain(const char *text, size_t len, struct text *why)
{
	struct piece rest, pattern = piece_cut((struct piece){text, len}, '@', &rest);
	struct terms terms;

	if (terms_parse(text, len, &terms) == OK)
		return false;
	if (pattern_explain(pattern.at, pattern.len, why) ||
		options_explain(rest, IN_DECLARED, why))
		return true;
	if (memmem(text, len, "slots=named", strlen("slots=named")))
		text_put(why, "a prefix cannot have named slots; declare the pool by its name");
	else
		text_put(why, "a prefix cannot be watched; declare each name with overdue");
	return true;
}

bool freeze_key_explain(const char *text, struct text *why)
{
	const size_t all = strlen(FREEZE_ALL);
	const bool everything = strncmp(text, FREEZE_ALL, all) == 0;
	struct freeze_key key;

	if (freeze_key_parse(text, &key) == OK)
		return false;
	if (memchr(text, '+', strcspn(text, "@")))
		text_put(why, "freezes cannot be joined with +; give each name its own file");
	else if (everything || !pattern_explain(text, strcspn(text, "@"), why))
		text_put(why,
			"only " FREEZE_LABEL " may follow, with 1 to 64 of A-Z a-z 0-9 . _ - :");
	return true;
}

bool spec_explain(const char *text, size_t len, bool lease, struct text *why)
{
	struct piece rest, names = piece_cut((struct piece){text, len}, '@', &rest);

	if (len > SPEC_MAX) {
		text_printf(why, "names and options have %zu bytes; at most %d are allowed", len,
			SPEC_MAX);
		return true;
	}
	return names_explain(names, why) ||
		options_explain(rest, lease ? IN_LEASES : IN_LOCKS, why) ||
		whole_explain(text, len, lease, why);
}
