/* See ctrl_c.h. */
#include "ctrl_c.h"

#include <signal.h>
#include <string.h>
#include <unistd.h>

#include "base/output.h"
#include "base/system.h"

/* The signals that ctrl_c_defer() catches. SIGPIPE can follow a Ctrl-C that has ended the program reading our messages.
 * SIGALRM ends the one-second wait in ctrl_c_call(). */
static const int numbers[] = {SIGINT, SIGQUIT, SIGTERM, SIGHUP, SIGPIPE, SIGALRM};
#define NUMBERS (sizeof(numbers) / sizeof(*numbers))

static struct sigaction before[NUMBERS];
static volatile sig_atomic_t level, first_signal;

static void signal_note(int number)
{
	level = number == SIGINT && !first_signal ? INTERRUPT_ONCE : INTERRUPT_FINAL;
	if (!first_signal)
		first_signal = number;
}

void ctrl_c_defer(void)
{
	const struct sigaction action = {.sa_handler = signal_note}; /* without SA_RESTART */

	level = INTERRUPT_NONE;
	first_signal = 0;
	for (size_t i = 0; i < NUMBERS; i++)
		if (sigaction(numbers[i], NULL, &before[i]) == 0 && before[i].sa_handler != SIG_IGN)
			sigaction(numbers[i], &action, NULL);
}

enum interrupt_level ctrl_c_level(void)
{
	return (enum interrupt_level)level;
}

/* Ignores the deferred signals except SIGALRM, so that the programs started from now on ignore them too. timeout(1) or
 * a closed terminal sends a second signal to the whole process group, which would kill the program that undoes our
 * change. */
static void signals_ignore(void)
{
	for (size_t i = 0; i < NUMBERS; i++)
		if (numbers[i] != SIGALRM)
			signal(numbers[i], SIG_IGN);
}

bool ctrl_c_call(const char *const argv[], bool quiet)
{
	if (level == INTERRUPT_FINAL) {
		signals_ignore();
		alarm(1);
	}
	const int code = program_call(argv, NULL, 0, quiet);

	alarm(0);
	return code == 0;
}

static bool systemctl_call(bool user, const char *verb, const char *unit, bool quiet)
{
	const char *manner = level == INTERRUPT_FINAL ? "--no-block" : "-q";

	return ctrl_c_call(
		ARGV("systemctl", user ? "--user" : "--system", manner, verb, unit), quiet);
}

bool ctrl_c_systemctl(bool user, const char *verb, const char *unit, bool quiet)
{
	const bool was_uninterrupted = level == INTERRUPT_NONE;

	if (systemctl_call(user, verb, unit, quiet))
		return true;
	if (!was_uninterrupted || level != INTERRUPT_ONCE)
		return false;
	if (strcmp(verb, "restart") == 0) {
		say("still waiting for the unit to start; press Ctrl-C again to give up, and to leave the unit as it was");
		verb = "start"; /* waits for the restart that systemd has begun */
	}
	return level == INTERRUPT_ONCE && systemctl_call(user, verb, unit, quiet);
}

void ctrl_c_resume(bool undone)
{
	for (size_t i = 0; i < NUMBERS; i++)
		sigaction(numbers[i], &before[i], NULL);
	if (undone && first_signal)
		raise(first_signal);
}
