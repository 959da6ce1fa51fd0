/* Handles case and white space in UTF-8 text, independently of the process's locale. */
#ifndef ITEMS_UNICODE_H
#define ITEMS_UNICODE_H

#include <stdbool.h>
#include <wchar.h>

/* Returns true if `text` has nothing but white space. */
bool unicode_is_blank(const char *text);

/* Returns a copy of `text` for searching: in lower case, with each white space character replaced by a space. The caller
 * frees it. */
wchar_t *unicode_fold(const char *text);

#endif
