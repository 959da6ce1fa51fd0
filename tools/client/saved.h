/* Helps to read a saved copy of the log. Editors, Windows and other tools add bytes around its lines, or rewrite the
 * lines. */
#ifndef TOOLS_SAVED_H
#define TOOLS_SAVED_H

#include <stdbool.h>
#include <stddef.h>

/* Removes a UTF-8 byte-order mark and the white space around a terminated line, in place. No hash covers those bytes.
 * Returns the new beginning, and updates `*len`. */
char *saved_trim(char *line, size_t *len);

/* Returns true if a line begins as an event does, and lacks the end of one. */
bool saved_is_cut(const char *line, size_t len);

/* Returns why a line does not end with a hash, with the remedy if the cause is known. */
const char *saved_fault(const char *line, size_t len);

/* Returns a likely harmless cause of a wrong hash, to be appended to the message, or "". */
const char *saved_hint(const char *line);

#endif
