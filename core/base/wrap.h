/* Lays a message out for a terminal that is too narrow for it. lokt and loktfs both use this.
 *
 * A message is written as one line, because that is what pipes, mail and syslog get. To offer a command, end a clause with a
 * colon and put the command after it, quoted for a shell: "x is still held; to release it: lokt unlock x". The command lasts
 * to the end of the message, or to a ';' or '(' that is not quoted. */
#ifndef CORE_WRAP_H
#define CORE_WRAP_H

#include <stddef.h>

struct text;

/* Appends `message` and a newline to `out`. The message stays one line if it fits into `columns`, or if `columns` is 0.
 *
 * Otherwise it is broken between words, preferably where a clause ends, and each command that it offers gets an indented line of
 * its own. Commands and quoted words are never broken, so a line can be longer than `columns`.
 *
 * `indent` is the number of columns that the caller has already printed on the first line. The other lines begin there too. */
void message_wrap(struct text *out, const char *message, size_t columns, size_t indent);

#endif
