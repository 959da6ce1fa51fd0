/* Puts off Ctrl-C and other fatal signals while `lokt mount` tries a changed unit, so that it can undo the change. Such a signal
 * still ends the wait for a program that the command has started. */
#ifndef TOOLS_CTRL_C_H
#define TOOLS_CTRL_C_H

#include <stdbool.h>

enum interrupt_level {
	INTERRUPT_NONE,  /* no signal has come */
	INTERRUPT_ONCE,  /* after one Ctrl-C */
	INTERRUPT_FINAL, /* after a second Ctrl-C, or another signal */
};

/* Begins to catch those signals, except any that the caller of lokt ignores. */
void ctrl_c_defer(void);

/* Returns what the signals since ctrl_c_defer() ask for. */
enum interrupt_level ctrl_c_level(void);

/* Runs a program, and returns true if it succeeds. `quiet` discards its errors. After INTERRUPT_FINAL, this waits for a
 * second at most, and further signals do not end the program. */
bool ctrl_c_call(const char *const argv[], bool quiet);

/* Runs systemctl through ctrl_c_call(), with `verb`, and `unit` unless that is NULL. `user` selects the user's systemd. Ctrl-C ends
 * only systemctl, while systemd continues. So after the first Ctrl-C this waits for the outcome again. */
bool ctrl_c_systemctl(bool user, const char *verb, const char *unit, bool quiet);

/* Stops catching them. If a signal has come and the change was `undone`, that signal now ends this process. */
void ctrl_c_resume(bool undone);

#endif
