/* Names the ways in which a state directory can lose its audit log, for the messages of loktfs and `lokt doctor`. */
#ifndef CORE_LOSS_H
#define CORE_LOSS_H

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* The name of a symbolic link in the state directory which records that the audit log was lost. Its target is
 * "WORD:TOKEN", see loss_parse(). Unlike a file, a link needs no space on a full disk. */
#define LOSS_NOTE "lost"
#define LOSS_TEXT 40 /* buffer size for the target of the link LOSS_NOTE */

/* Marks the name of a quarantined end of the log that a power failure explains. It is no sign of a bad disk. */
#define LOSS_UNSYNCED "unsynced."

enum loss {
	LOSS_NONE,
	LOSS_MISSING,
	LOSS_EMPTY,
	LOSS_OUTDATED,
	LOSS_REPLACED,
	LOSS_DAMAGED,
	LOSSES
};

/* Returns the keyword for the way in which the audit log was lost. The link LOSS_NOTE and the log line "token-jump"
 * contain it. */
static inline const char *loss_word(enum loss loss)
{
	static const char *const words[LOSSES] = {"", "state-missing", "state-empty",
		"state-outdated", "state-replaced", "state-damaged"};

	return words[loss];
}

/* Returns how the audit log was lost, as words that complete the sentence "the state directory ...". */
static inline const char *loss_cause(enum loss loss)
{
	static const char *const causes[LOSSES] = {"", "was missing", "was empty",
		"had an older log", "had another log", "had a damaged log"};

	return causes[loss];
}

/* Returns advice for the operator after the audit log was lost in this way. */
static inline const char *loss_advice(enum loss loss)
{
	if (loss == LOSS_OUTDATED)
		return "check that it is the newest copy, and mount a backup with -o restored";
	if (loss == LOSS_DAMAGED)
		return "check the disk, and repeat the lost leases, freezes and declarations";
	if (loss == LOSS_REPLACED)
		return "check that state= names the directory of this mount";
	return "check that its disk is mounted, and that it outlasts reboots and containers; "
	       "to go back to an absent disk, run lokt unmount, mount the disk, "
	       "and run lokt mount with that state=, and with --boot if you use it";
}

/* Parses "WORD:TOKEN", the target of the link LOSS_NOTE. Returns how the audit log was lost, and sets `*token` to the
 * lowest token that may still be granted. Returns LOSS_NONE if the text is invalid. */
static inline enum loss loss_parse(const char *text, uint64_t *token)
{
	char word[LOSS_TEXT];

	if (sscanf(text, "%39[a-z-]:%19" SCNu64, word, token) != 2)
		return LOSS_NONE;
	for (enum loss loss = LOSS_MISSING; loss < LOSSES; loss++)
		if (strcmp(word, loss_word(loss)) == 0)
			return loss;
	return LOSS_NONE;
}

#endif
