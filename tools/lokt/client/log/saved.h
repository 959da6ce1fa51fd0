/* Helps to verify a saved copy of the audit log, which an editor may have given CRLF line ends or a byte-order mark. */
#ifndef TOOLS_SAVED_H
#define TOOLS_SAVED_H

#include <stdbool.h>
#include <stddef.h>

/* Trims a final CR and a UTF-8 byte-order mark from a NUL-terminated line of the audit log, in place. The line's hash does
 * not cover those bytes. Returns the new start of the line, and updates `*len`. */
char *saved_trim(char *line, size_t *len);

/* Returns true if a line of the audit log looks truncated: it begins with '{' but does not end with '}'. */
bool saved_is_cut(const char *line, size_t len);

#endif
