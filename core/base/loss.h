/* Names the ways in which a state directory can lose its audit log, for the messages of loktfs and `lokt doctor`. */
#ifndef CORE_LOSS_H
#define CORE_LOSS_H

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* A symbolic link in the state directory, to "WORD:TOKEN". A link needs no space on a full disk. */
#define LOSS_NOTE "lost"
#define LOSS_TEXT 40 /* room for its target */

enum loss { LOSS_NONE, LOSS_MISSING, LOSS_EMPTY, LOSS_OUTDATED, LOSS_REPLACED, LOSSES };

/* The word in the note, and the detail of the log's token-jump. */
static inline const char *loss_word(enum loss loss)
{
	static const char *const words[LOSSES] = {
		"", "state-missing", "state-empty", "state-outdated", "state-replaced"};

	return words[loss];
}

/* Completes "the state directory ...". */
static inline const char *loss_cause(enum loss loss)
{
	static const char *const causes[LOSSES] = {
		"", "was missing", "was empty", "had an older log", "had another log"};

	return causes[loss];
}

/* What the operator should do about it. */
static inline const char *loss_advice(enum loss loss)
{
	if (loss == LOSS_OUTDATED)
		return "check that it is the newest copy, and mount a backup with -o restored";
	if (loss == LOSS_REPLACED)
		return "check that state= names the directory of this mount";
	return "check that its disk is mounted, and that it outlasts reboots and containers";
}

/* Reads the target of the note. `token` is the least that may be granted. Returns LOSS_NONE for any other text. */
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
