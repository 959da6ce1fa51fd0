/* See ctrl_c.h. */
#include "ctrl_c.h"

#include <signal.h>
#include <stddef.h>

static const int numbers[] = {SIGINT, SIGTERM, SIGHUP};
#define NUMBERS (sizeof(numbers) / sizeof(*numbers))

static struct sigaction before[NUMBERS];
static volatile sig_atomic_t patience, last_signal;

static void signal_note(int number)
{
	patience = number == SIGINT && !last_signal ? PATIENCE_SHORT : PATIENCE_OVER;
	last_signal = number;
}

void ctrl_c_defer(void)
{
	const struct sigaction action = {.sa_handler = signal_note}; /* without SA_RESTART */

	patience = PATIENCE_WHOLE;
	last_signal = 0;
	for (size_t i = 0; i < NUMBERS; i++)
		if (sigaction(numbers[i], NULL, &before[i]) == 0 && before[i].sa_handler != SIG_IGN)
			sigaction(numbers[i], &action, NULL);
}

enum patience ctrl_c_patience(void)
{
	return (enum patience)patience;
}

void ctrl_c_resume(bool undone)
{
	for (size_t i = 0; i < NUMBERS; i++)
		sigaction(numbers[i], &before[i], NULL);
	if (undone && last_signal)
		raise(last_signal);
}
