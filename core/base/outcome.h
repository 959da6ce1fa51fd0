/* How a job ended, as its holder reports it. An outcome is one number, so a crash cannot leave it half written. */
#ifndef CORE_OUTCOME_H
#define CORE_OUTCOME_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* The carry and the batches of a cluster store these numbers, so they never change. */
#define OUTCOME_NONE 0U
#define OUTCOME_EXIT 1U     /* plus the exit code, 0 to 255 */
#define OUTCOME_SIGNAL 256U /* plus the signal, 1 to 64 */
#define OUTCOME_MAX (OUTCOME_SIGNAL + 64)

/* Returns true if a job was ended by a signal. */
static inline bool outcome_is_signal(uint32_t outcome)
{
	return outcome > OUTCOME_SIGNAL;
}

/* Return "exit" or "signal", and the number that goes with it. The outcome must not be OUTCOME_NONE. */
static inline const char *outcome_word(uint32_t outcome)
{
	return outcome_is_signal(outcome) ? "signal" : "exit";
}
static inline uint32_t outcome_number(uint32_t outcome)
{
	return outcome - (outcome_is_signal(outcome) ? OUTCOME_SIGNAL : OUTCOME_EXIT);
}

/* Reads `exit N` or `signal N`, with or without blanks around it. Returns OUTCOME_NONE for any other text. */
uint32_t outcome_parse(const char *text, size_t len);

/* Does the same for `outcome exit N` and `outcome signal N`, which are logged at once. */
uint32_t outcome_parse_early(const char *text, size_t len);

#endif
