/* What the command tells its user: one choke point for text, so no raw control byte gets out. */
#ifndef TOOLS_OUTPUT_H
#define TOOLS_OUTPUT_H

#include <stdbool.h>
#include <stdio.h>

/* The command's exit codes, as the contract has them. */
enum code {
	CODE_OK = 0,
	CODE_ERROR = 1,
	CODE_HELD = 2, /* held, frozen or timed out */
	CODE_NOT_FOUND = 3,
	CODE_NOT_YOURS = 4,
	CODE_USAGE = 64,
};

/* Replaces in place each character that could steer a terminal with one '?': C0 controls, DEL, C1 controls (also as
 * UTF-8), overrides of the direction, and bytes that are not UTF-8. The text never grows. */
void text_clean(char *text);

/* Appends the formatted text to `text`, which has `room` bytes, cutting it where they end. */
void text_append(char *text, size_t room, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

/* Appends all of the formatted text or none of it. Use it for a suggested command, which may do harm if it is cut.
 * Returns false if the text does not fit. */
bool text_append_whole(char *text, size_t room, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

/* Appends the NULL-terminated `words` as a shell reads them, each after a blank. Returns false if they do not all fit. */
bool text_append_words(char *text, size_t room, char *const *words);

/* Prints a line that is safe to print, and a newline, as message_wrap() in core/base/wrap.h lays it out. Its only marks are those
 * of offer() in str.h. */
void wrapped_print(FILE *stream, const char *line, size_t width, size_t used, size_t indent);

/* Prints as wrapped_print() does, for the width of `stream` if that is a terminal. The caller has printed `indent` columns. */
void message_print(FILE *stream, size_t indent, const char *message);

/* Cleans a message, and prints it after "lokt: " to standard error. A narrow terminal gets it wrapped. To offer a command, mark
 * it in `format` as core/base/wrap.h explains, or pass the result of offer() as an argument. */
void say(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* Cleans a sentence that reports what a command has done, and prints it to standard output. It stays one line even on a narrow
 * terminal, because a script under `ssh -tt` may pick values out of it. */
void say_result(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* Makes say() print its marks, in a child process whose parent gives each line to offer_keep() and prints it. */
void output_keep_marks(void);

/* Notes the flag --json. The command then gives no hints on a terminal, because `ssh -tt` and
 * `docker exec -t` mix standard error into the JSON that a script reads. */
void output_set_json(void);

/* Returns true if standard error is a terminal, and --json was not given. A command that succeeds prints guesses and hints only
 * then, since cron mails all that a job prints. */
bool hints_are_wanted(void);

/* Notes the value of --mount, which suggested commands must repeat. */
void advice_set_mount(const char *mount);

/* Returns the first words of a suggested command: "lokt", or "lokt --mount DIR". */
const char *advice_lokt(void);

/* Copies advice, with those words for the first "lokt " that begins a word. They are left out if they do not fit. */
void advice_copy(char *out, size_t room, const char *advice);

/* Ends a command whose work is to print: the exit code, or CODE_ERROR, having said so, if standard
 * output did not take it all. */
int output_end(int code);

/* Flushes standard output, and keeps the cause of a failure for output_end(). */
void output_flush(void);

/* Reports lost output that output_end() has not reported, unless the reader of a pipe or terminal has left. */
void output_warn(void);

/* Whether `stream` is a terminal that wants colour (see no-color.org). */
bool output_colour(FILE *stream);

/* Returns the columns of the terminal that standard output is, or 0 if it is none or --json was given. A terminal that
 * does not know its size has those of COLUMNS, or else 80. */
size_t output_width(void);

/* Returns true if the user's locale is UTF-8, so that marks beyond ASCII can be shown. It ignores setlocale(3). */
bool output_is_utf8(void);

#endif
