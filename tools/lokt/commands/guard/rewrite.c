/* See rewrite.h. */
#include "rewrite.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/args.h"
#include "base/duration.h"
#include "base/output.h"
#include "base/system.h"
#include "client/mount/name.h"
#include "core/base/duration.h"
#include "core/base/err.h"
#include "flags.h"

#define PLAIN "sexnoFq" /* the letters of the flags that take no value */

/* The state of a scan of the user's arguments. `at` is the index of the current argument, and the members after it
 * record what the scan has found so far. */
struct reading {
	const struct args *args;
	char **argv;
	int argc, at;
	int name;    /* the lock name's index in the new arguments, or -1 */
	int timeout; /* the index of -w or --timeout in the new arguments, or -1 */
	int string;  /* the index of -c or --command in the new arguments, or -1 */
	bool try, help;
};

static bool is(const char *word, const char *text)
{
	return word && strcmp(word, text) == 0;
}

static bool is_duration(const char *text)
{
	uint64_t ms;

	return text && duration_parse(text, strlen(text), &ms) == OK;
}

/* Returns true if the group of short flags `word`, such as -nw5, contains the flag `letter`. The search ends at the
 * first letter that is not in PLAIN, since the rest may be that flag's value. */
static bool has_letter(const char *word, char letter)
{
	const size_t len = strspn(word + 1, PLAIN);

	return memchr(word + 1, letter, len + 1) != NULL;
}

static void word_add(struct rewrite *rewrite, const char *word)
{
	rewrite->argv[rewrite->argc++] = (char *)word;
}

static void change_note(struct rewrite *rewrite, const char *why)
{
	if (!rewrite->why)
		rewrite->why = why;
}

/* Returns the argument after the current one, which may be a flag's value. Returns NULL if there is none, or if it is
 * `--`. */
static const char *value_peek(const struct reading *old)
{
	const char *next = old->at + 1 < old->argc ? old->argv[old->at + 1] : NULL;

	return is(next, "--") ? NULL : next;
}

/* Returns true if the present argument is flock's `--wait SECONDS`. In `--wait 10 -- COMMAND` the 10 is the name. */
static bool wait_has_value(const struct reading *old)
{
	const int rest = old->at + 2;

	return is(old->argv[old->at], "--wait") && is_duration(value_peek(old)) &&
		(old->name >= 0 ||
			args_find_command(old->args, old->argc - rest + 1, old->argv + rest - 1) >
				0);
}

/* Appends a timeout flag and its value to the new arguments. A value such as .5, which flock(1) accepts, becomes 0.5. */
static void timeout_add(
	struct rewrite *rewrite, struct reading *old, const char *flag, const char *value)
{
	old->timeout = rewrite->argc;
	word_add(rewrite, flag);
	snprintf(rewrite->fraction, sizeof(rewrite->fraction), "0%s", value);
	if (*value == '.' && is_duration(rewrite->fraction)) {
		change_note(rewrite, "guard: a duration begins with a digit");
		value = rewrite->fraction;
	}
	word_add(rewrite, value);
}

/* Splits a group of short flags that has -w, such as -nw5 or -nw, and appends each flag to the new arguments. */
static void cluster_add(struct rewrite *rewrite, struct reading *old, const char *word)
{
	static const char *const flags[] = {"-s", "-e", "-x", "-n", "-o", "-F", "-q"};
	const char *value = strchr(word, 'w') + 1;

	for (size_t i = 0; PLAIN[i]; i++)
		if (has_letter(word, PLAIN[i]))
			word_add(rewrite, flags[i]);
	timeout_add(rewrite, old, "-w", *value ? value : old->argv[++old->at]);
}

/* Copies or rewrites the present flag, and moves on to its value if it has one. */
static void flag_read(struct rewrite *rewrite, struct reading *old)
{
	const char *word = old->argv[old->at];
	const bool joined = strncmp(word, "--wait=", 7) == 0;

	old->help |= is(word, "--help") || has_letter(word, 'h');
	old->try |= is(word, "--nonblock") || is(word, "--nonblocking") || is(word, "--nb") ||
		has_letter(word, 'n');
	if (is(word, "--command") || strncmp(word, "--command=", 10) == 0 || has_letter(word, 'c'))
		old->string = rewrite->argc;
	if (is(word, "--verbose")) {
		change_note(rewrite, "guard: there is no flag '--verbose'; leave it out");
	} else if (joined || wait_has_value(old)) {
		change_note(rewrite, "guard: --wait takes no value; to limit the wait use -w");
		timeout_add(rewrite, old, "-w", joined ? word + 7 : old->argv[++old->at]);
	} else if (has_letter(word, 'w') && (strchr(word, 'w')[1] || value_peek(old))) {
		cluster_add(rewrite, old, word);
	} else if (strncmp(word, "--timeout=", 10) == 0) {
		timeout_add(rewrite, old, "--timeout", word + 10);
	} else if (is(word, "--timeout") && value_peek(old)) {
		timeout_add(rewrite, old, word, old->argv[++old->at]);
	} else {
		word_add(rewrite, word);
		if (args_wants_value(old->args, word) && value_peek(old))
			word_add(rewrite, old->argv[++old->at]);
	}
}

/* Returns true if the current operand, which follows the lock name, begins the command. It must be a path or a runnable
 * program. Returns false for `NAME NAME --`, because guard_check() has a better message for that mistake. */
static bool command_begins(const struct reading *old, const char *name)
{
	const char *word = old->argv[old->at];
	const bool last = old->at + 1 < old->argc && is(old->argv[old->at + 1], "--");
	const bool two_names = last && name_is_group(name) && name_is_group(word);

	return !two_names && (strchr(word, '/') || program_is_runnable(word));
}

/* Returns true if the current `--` is followed by the file to lock, as in `flock -- FILE COMMAND`. A word counts as
 * that file if it is a path or ends in .lock, and is not a runnable program. */
static bool file_follows(const struct reading *old)
{
	const char *word = old->name < 0 && old->at + 2 < old->argc ? old->argv[old->at + 1] : "";

	if (program_is_runnable(word))
		return false;
	return *word != '-' && (strchr(word, '/') || is(strrchr(word, '.'), ".lock"));
}

/* Returns true if the first operand is the command, as in `guard ./backup.sh`, and not a file that flock(1) would lock.
 * It returns false if another command follows, since a script may lock its own file, as in `flock "$0" COMMAND`. */
static bool operand_is_job(const struct reading *old)
{
	const char *word = old->argv[old->at];
	const char *next = old->at + 1 < old->argc ? old->argv[old->at + 1] : "";

	for (int i = old->at; i < old->argc; i++)
		if (is(old->argv[i], "--") || is(old->argv[i], "-c"))
			return false;
	if (!strchr(word, '/') || program_is_runnable(next))
		return false;
	return program_is_runnable(word) || is(strrchr(word, '.'), ".sh");
}

/* Reads the flags and the name. Returns false if an operand is neither the name nor the command, or if an argument
 * follows the string of -c. */
static bool flags_read(struct rewrite *rewrite, struct reading *old)
{
	for (; old->at < old->argc; old->at++) {
		const char *word = old->argv[old->at];

		if (old->string >= 0)
			return false;
		if (is(word, "--")) {
			if (!file_follows(old))
				break;
			change_note(rewrite, "guard: put -- before the command");
		} else if (word[0] == '-' && word[1]) {
			flag_read(rewrite, old);
		} else if (old->name >= 0) {
			change_note(rewrite, "guard: put -- before the command");
			return command_begins(old, rewrite->argv[old->name]);
		} else if (operand_is_job(old)) {
			break;
		} else {
			old->name = rewrite->argc;
			word_add(rewrite, word);
		}
	}
	return true;
}

/* Adds a placeholder for the name, if the user gave only a command. */
static void name_supply(struct rewrite *rewrite, struct reading *old)
{
	const bool has_dashes = old->at < old->argc && is(old->argv[old->at], "--");
	const char *program =
		old->at + has_dashes < old->argc ? old->argv[old->at + has_dashes] : NULL;

	if (old->name >= 0 || (!program && old->string < 0) ||
		(program && is(strrchr(program, '.'), ".lock")))
		return;
	change_note(rewrite,
		"guard: the name is missing; choose a NAME for the lock, and put it before the command");
	memmove(rewrite->argv + 1, rewrite->argv, (size_t)rewrite->argc++ * sizeof(*rewrite->argv));
	rewrite->argv[0] = (char *)"NAME";
	old->name = 0;
	old->timeout += old->timeout >= 0;
	old->string += old->string >= 0;
}

/* Puts "./" before the lock name at index `at` if the user clearly meant a file, as flock(1) would assume. The file
 * must exist, and either end in .lock or be in the mount's run/ or files/. */
static void file_spell(struct rewrite *rewrite, int at)
{
	const char *word = rewrite->argv[at], *dot = strrchr(word, '.');

	if (strchr(word, '/') || access(word, F_OK) != 0)
		return;
	snprintf(rewrite->file, sizeof(rewrite->file), "./%s", word);
	if (is(dot, ".lock") || target_guess(&rewrite->target, rewrite->file) == TARGET_FILE)
		rewrite->argv[at] = rewrite->file;
}

/* Adds --mount to the new arguments. It goes before -c, because nothing may follow that flag's string. */
static void mount_add(struct rewrite *rewrite, const struct reading *old, char *root)
{
	const int at = old->string >= 0 ? old->string : rewrite->argc;
	char **const place = rewrite->argv + at;

	memmove(place + 2, place, (size_t)(rewrite->argc - at) * sizeof(*place));
	place[0] = (char *)"--mount";
	place[1] = root;
	rewrite->argc += 2;
}

/* If the user gave a path or other text that is not a valid lock name, replaces it with a suggested name. For a path in
 * a mount's locks/, it also adds --mount. */
static void name_replace(struct rewrite *rewrite, const struct reading *old)
{
	rewrite->kind = target_guess(&rewrite->target, rewrite->argv[old->name]);
	if (rewrite->kind == TARGET_NONE)
		return;
	rewrite->operand = rewrite->argv[old->name];
	rewrite->argv[old->name] = rewrite->target.name;
	if (rewrite->kind == TARGET_LOCK && *rewrite->target.mount.root)
		mount_add(rewrite, old, rewrite->target.mount.root);
}

/* Removes the timeout flag at index `at`, and its value. flock(1) ignores -w if -n is given, but guard refuses that
 * combination. */
static void timeout_drop(struct rewrite *rewrite, int at)
{
	rewrite->argc -= 2;
	for (int i = at; i < rewrite->argc; i++)
		rewrite->argv[i] = rewrite->argv[i + 2];
}

/* Appends `--` and the command, or the placeholder COMMAND if there is none. If no arguments are left, it appends
 * nothing in two cases: -c has given the command, or the lock name is a descriptor number, for which
 * command_choose() has its own message. */
static void command_add(struct rewrite *rewrite, const struct reading *old, bool descriptor)
{
	const bool dashes = old->at < old->argc && is(old->argv[old->at], "--");

	if (old->at == old->argc && (old->string >= 0 || descriptor))
		return;
	word_add(rewrite, "--");
	for (int i = old->at + dashes; i < old->argc; i++)
		word_add(rewrite, old->argv[i]);
	if (old->at + dashes == old->argc)
		word_add(rewrite, "COMMAND");
}

/* Writes rewrite::line. A command that is too long for a message becomes a placeholder. */
static void line_write(struct rewrite *rewrite, const char *name)
{
	*rewrite->line = '\0';
	if (!text_append_words(rewrite->line, sizeof(rewrite->line), rewrite->argv))
		snprintf(rewrite->line, sizeof(rewrite->line), " %s -- COMMAND", name);
}

bool rewrite_make(
	struct rewrite *rewrite, const struct args *args, int argc, char **argv, const char *why)
{
	struct reading old = {
		.args = args, .argv = argv, .argc = argc, .name = -1, .timeout = -1, .string = -1};
	const int room = ((int)strlen(PLAIN) + 2) * argc + 6;
	char **words = calloc((size_t)room + 1, sizeof(*words));

	if (!words) {
		say("out of memory");
		exit(CODE_ERROR);
	}
	words[0] = argv[-1];
	rewrite->argv = words + 1;
	rewrite->argc = 0;
	rewrite->why = why;
	rewrite->operand = NULL;
	rewrite->kind = TARGET_NONE;
	const bool complete = flags_read(rewrite, &old);

	name_supply(rewrite, &old);
	const bool understood = complete && old.name >= 0 && !old.help;

	if (old.try && old.timeout >= 0)
		change_note(rewrite, "guard: -n does not wait; leave out -w");
	if (understood && (old.string >= 0 || rewrite->why)) /* the line has flock's form */
		file_spell(rewrite, old.name);
	if (understood)
		name_replace(rewrite, &old);
	if (!understood || (!rewrite->why && !rewrite->operand)) {
		rewrite_free(rewrite);
		return false;
	}
	const char *name = rewrite->argv[old.name];

	if (old.try && old.timeout >= 0)
		timeout_drop(rewrite, old.timeout);
	command_add(rewrite, &old, name_is_descriptor(name));
	assert(rewrite->argc < room);
	rewrite->argv[rewrite->argc] = NULL;
	line_write(rewrite, name);
	return true;
}

/* Advises the user to run flock(1) instead, and prints the equivalent command. The operand is a file, and a named lock
 * would not keep out other programs that lock that file. */
static void flock_say(struct rewrite *rewrite, const struct guard *guard)
{
	const struct request *request = &guard->request;
	char *const line = rewrite->line, word[WORD_QUOTED];
	const size_t room = sizeof(rewrite->line);

	if (target_find(&rewrite->target, rewrite->operand, spelling_is_path, guard->where))
		return;
	snprintf(line, room, "%s%s%s%s", request->shared ? " -s" : "", request->try ? " -n" : "",
		guard->duty.close ? " -o" : "", guard->no_fork ? " -F" : "");
	if (request->timeout_ms != DURATION_UNSET && request->timeout_ms != DURATION_NONE)
		text_append(line, room, " -w %.10g", (double)request->timeout_ms / 1000);
	if (guard->refused != CODE_HELD)
		text_append(line, room, " -E %" PRIu64, guard->refused);
	text_append(line, room, " %s", word_quote(word, rewrite->target.path));
	const size_t len = strlen(line);

	if (!text_append_words(line, room, guard->duty.argv))
		snprintf(line + len, room - len, " COMMAND");
	say("cannot guard %s: guard takes a name, not a file; "
	    "flock locks files, and knows guard's -s, -n, -w, -E, -o and -F, so use that:\tflock%s",
		rewrite->target.name, line);
}

void rewrite_say(struct rewrite *rewrite, const struct guard *guard)
{
	static const char *const hints[] = {
		[TARGET_TEXT] =
			"a name has only A-Z a-z 0-9 . _ -, so use the one that lokt name makes of it",
		[TARGET_LOCK] = "give the name of the lock at that path",
		[TARGET_FOREIGN] =
			"guard does not lock files, so it cannot keep out a job that uses flock on that file; switch all those jobs to one name",
	};

	if (rewrite->kind == TARGET_FILE)
		flock_say(rewrite, guard);
	else if (rewrite->kind == TARGET_TEXT && rewrite->operand && name_excess(rewrite->operand))
		say("'%s' is not a name; %s, so use the one that lokt name makes of it:\tlokt guard%s",
			rewrite->operand, name_excess(rewrite->operand), rewrite->line);
	else if (rewrite->operand)
		say("'%s' is not a name; %s:\tlokt guard%s", rewrite->operand, hints[rewrite->kind],
			rewrite->line);
	else
		say("%s:\tlokt guard%s", rewrite->why, rewrite->line);
}

void rewrite_free(struct rewrite *rewrite)
{
	free(rewrite->argv - 1);
}
