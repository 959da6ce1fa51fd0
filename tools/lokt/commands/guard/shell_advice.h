/* Advises -c if the command after guard's `--` cannot be run because it was meant for a shell. */
#ifndef TOOLS_GUARD_SHELL_ADVICE_H
#define TOOLS_GUARD_SHELL_ADVICE_H

/* Remembers guard's name and flags, which the advice repeats. Call it before args_parse(), which overwrites `argv`. */
void shell_advice_prepare(int argc, char **argv);

/* Returns advice to append to the error message after `command` has failed to execute, such as "; use -c instead of --: ...".
 * Returns "" unless the command looks as if it was meant for a shell. */
const char *shell_advice(char *const *command);

#endif
