/* See guess.h. */
#include "guess.h"

#include <stdio.h>
#include <string.h>

#include "base/output.h"
#include "core/base/word.h"

/* In a line, %s stands for the name of a lock. */
static const struct guess {
	const char *words, *purpose, *line;
	bool if_named; /* without a name the next line applies */
} guesses[] = {
	{" acquire take get grab claim hold obtain lease try trylock ",
		"take a lock until lokt unlock", "lock %s", false},
	{" release free drop leave give ", "release your lease", "unlock %s", false},
	{" wait await block ", "wait until a lock is free", "guard %s -- true", false},
	{" exec with flock do ", "run a command under a lock", "guard %s -- COMMAND", false},
	{" break kill steal force rm remove delete del clear revoke ", "break a lock",
		"unlock --force %s", false},
	{" extend refresh keepalive touch heartbeat ", "extend your lease", "renew %s", false},
	{" log logs history events ", "show the events", "audit %s", true},
	{" log logs history events ", "show the events", "audit", false},
	{" tail follow watch ", "follow the events", "audit -f %s", true},
	{" tail follow watch ", "follow the events", "audit -f", false},
	{" show info ps locks who holders state ", "show holders and waiters", "status %s",
		true},
	{" show info ps locks who holders state ", "show holders and waiters", "status",
		false},
	{" check test held locked ", "test whether a lock is held", "exists %s", false},
	{" thaw resume ", "lift a freeze", "unfreeze %s", false},
	{" pause suspend ", "keep new holders out", "freeze %s", false},
	{" init start setup serve server daemon up install create new ", "start a lock service",
		"mount", false},
	{" stop down umount shutdown quit ", "end the lock service", "unmount", false},
	{" verify ", "check the log", "audit verify", false},
	{" backup dump ", "save leases, freezes and files", "export >lokt.json", false},
	{" restore load ", "add an export", "import lokt.json", false},
};

bool guess_answer(const char *word, const char *next)
{
	const bool named = next && *next != '-' && strlen(next) <= NAME_MAX;
	char needle[WORD_MAX + 3], name[WORD_QUOTED];

	snprintf(needle, sizeof(needle), " %.*s ", WORD_MAX, word);
	word_quote(name, named ? next : "NAME");
	for (size_t i = 0; i < sizeof(guesses) / sizeof(guesses[0]); i++) {
		const char *line = guesses[i].line, *mark = strstr(line, "%s");

		if (!strcasestr(guesses[i].words, needle) || (guesses[i].if_named && !named))
			continue;
		say("there is no command '%s'; to %s: lokt %.*s%s%s", word, guesses[i].purpose,
			(int)(mark ? (size_t)(mark - line) : strlen(line)), line, mark ? name : "",
			mark ? mark + 2 : "");
		return true;
	}
	return false;
}
