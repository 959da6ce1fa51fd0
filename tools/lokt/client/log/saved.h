/* Helps to verify a saved copy of the audit log that an editor or another tool has changed. It trims the bytes that such
 * tools add around a line, and explains why a line fails its check. */
#ifndef TOOLS_SAVED_H
#define TOOLS_SAVED_H

#include <stdbool.h>
#include <stddef.h>

/* Trims white space and a UTF-8 byte-order mark from a NUL-terminated line of the audit log, in place. The line's hash does
 * not cover those bytes. Returns the new start of the line, and updates `*len`. */
char *saved_trim(char *line, size_t *len);

/* Returns true if a line of the audit log looks truncated: it begins with '{' but does not end with '}'. */
bool saved_is_cut(const char *line, size_t len);

/* Returns a message that explains why a line of a saved audit log does not end with its hash. The message includes the
 * remedy if the cause is known. */
const char *saved_fault(const char *line, size_t len);

/* Guesses a harmless reason why a line of a saved audit log has the wrong hash, such as a changed encoding. Returns text to
 * append to the error message, or "". */
const char *saved_hint(const char *line);

#endif
