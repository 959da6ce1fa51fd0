/* See guess.h. */
#include "guess.h"

#include <stdio.h>
#include <string.h>

#include "base/output.h"
#include "client/mount/name.h"
#include "client/mount/target.h"
#include "core/base/err.h"
#include "core/base/spec.h"
#include "core/base/word.h"
#include "guard/flags.h"
#include "mount/shown_options.h"

static const struct guess {
	const char *words, *purpose;
	const char *line;    /* the right command, which gets the same arguments */
	const char *operand; /* shown in place of the arguments if the user gave none */
} guesses[] = {
	{" acquire take get grab claim hold obtain lease try trylock ",
		"take a lock until lokt unlock", "lock", "NAME"},
	{" release free drop leave give ", "release your lease", "unlock", "NAME"},
	{" await block ", "wait until a lock is free", "wait", "NAME"},
	{" exec with flock do ", "run a command under a lock", "guard", "NAME -- COMMAND"},
	{" cancel dequeue waiters ", "list the waiters, and then cancel one with --cancel PID",
		"queue", "NAME"},
	{" break kill steal force rm remove delete del clear revoke ", "break a lock",
		"unlock --force", "NAME"},
	{" extend refresh keepalive touch heartbeat ", "extend your lease", "renew", "NAME"},
	{" log logs events ", "show the events", "audit", ""},
	{" history timeline runs failed failures report summary statistics ",
		"show what ran, waited and failed", "stats", ""},
	{" job board health healthcheck healthchecks monitor dashboard overview ",
		"show whether the jobs are healthy", "jobs", ""},
	{" trouble overdue late alert alerts problems ", "show the jobs in trouble",
		"jobs --trouble", ""},
	{" crontab convert migrate ", "guard the jobs of a crontab", "cron", "FILE"},
	{" ack acknowledge ", "acknowledge a job's trouble", "jobs --ack", "NAME"},
	{" forget unwatch ", "end the watch of a job", "jobs --forget", "NAME"},
	{" tail follow watch ", "follow the events", "audit -f", ""},
	{" show info ps locks who holders state ", "show holders and waiters", "status", ""},
	{" check test held locked ", "test whether a lock is held", "exists", "NAME"},
	{" thaw resume ", "lift a freeze", "unfreeze", "NAME"},
	{" pause suspend ", "keep new holders out", "freeze", "NAME"},
	{" own chown acl restrict reserve permit allow define ", "say who may take a lock",
		"declare", ""},
	{" init start setup serve server daemon up install ", "start a lock service", "mount", ""},
	{" restart reload ",
		"restart a running lock service, use loktfs --upgrade DIR; to start a stopped one",
		"mount", ""},
	{" stop down umount shutdown quit ", "end the lock service", "unmount", ""},
	{" verify ", "check the log", "audit verify", ""},
	{" backup dump ", "save leases, freezes and files", "export", ">lokt.json"},
	{" mosaic ", "run that demo", "demo mosaic", ""},
	{" playground ", "run that demo", "demo playground", ""},
	{" restore load ", "add an export", "import", "lokt.json"},
};

/* Appends the user's arguments to `line`, quoted for a shell. If the first should be a lock name but is free text, such
 * as a git branch, it is written as $(lokt name TEXT). */
static void arguments_write(char *line, size_t room, const struct guess *guess, char *const *rest)
{
	char word[WORD_QUOTED];
	struct target meant;

	for (char *const *at = rest; *at; at++) {
		const bool odd = at == rest && strcmp(guess->operand, "NAME") == 0 && **at != '-' &&
			target_guess(&meant, *at) == TARGET_TEXT;
		const char *quoted = strcmp(guess->line, "mount") == 0 ? options_quote(*at)
								       : word_quote(word, *at);

		text_append_whole(line, room, " %s", odd ? name_advise(*at) : quoted);
	}
	if (!*rest && *guess->operand)
		text_append(line, room, " %s", guess->operand);
}

static void guess_say(const struct guess *guess, const char *word, char **rest)
{
	char why[WORD_MAX + 128], line[WORD_QUOTED] = "";
	int count = 0;

	snprintf(why, sizeof(why), "there is no command '%s'; to %s", word, guess->purpose);
	while (rest[count])
		count++;
	if (count > 0 && strcmp(guess->line, "guard") == 0) {
		guard_advise(why, count, rest);
		return;
	}
	arguments_write(line, sizeof(line), guess, rest);
	say("%s:\tlokt %s%s", why, guess->line, line);
}

static const struct guess *guess_find(const char *word)
{
	char needle[WORD_MAX + 3];

	snprintf(needle, sizeof(needle), " %.*s ", WORD_MAX, word);
	for (size_t i = 0; i < sizeof(guesses) / sizeof(guesses[0]); i++)
		if (strcasestr(guesses[i].words, needle))
			return &guesses[i];
	return NULL;
}

bool guess_is_known(const char *word)
{
	return guess_find(word) != NULL;
}

static bool is_pid(const char *word)
{
	return word && *word && !word[strspn(word, "0123456789")];
}

void guess_answer(const char *word, char **rest)
{
	const bool ends = strcasecmp(word, "kill") == 0 || strcasecmp(word, "cancel") == 0;
	const bool named = rest[0] && !is_pid(rest[0]) &&
		name_check(rest[0], strlen(rest[0])) == OK && is_pid(rest[1]);
	const char *pid = rest[named];

	if (ends && is_pid(pid))
		say("there is no command '%s'; to end a running job, use kill %s; "
		    "to cancel a waiter:\tlokt queue %s --cancel %s",
			word, pid, named ? rest[0] : "NAME", pid);
	else
		guess_say(guess_find(word), word, rest);
}
