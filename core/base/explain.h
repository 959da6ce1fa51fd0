/* Explains in words what is wrong with a refused name or spec. Reading them is spec.c's job; this is slower. */
#ifndef CORE_EXPLAIN_H
#define CORE_EXPLAIN_H

#include <stdbool.h>
#include <stddef.h>

struct text;

/* Writes what name_check() refuses about `text[0..len)`: the part that is wrong, and what is allowed. Returns false,
 * with nothing written, if it is a name. */
bool name_explain(const char *text, size_t len, struct text *why);

/* The same for spec_parse(), and with `lease` for lease_parse(). */
bool spec_explain(const char *text, size_t len, bool lease, struct text *why);

/* The same for pattern_check(), and for terms_parse(). */
bool pattern_explain(const char *text, size_t len, struct text *why);
bool terms_explain(const char *text, size_t len, struct text *why);

/* The same for freeze_key_parse(), if the text is no path. */
bool freeze_key_explain(const char *text, struct text *why);

/* Appends untrusted bytes to a line that people read. Invalid UTF-8 and each character that is not safe for a terminal become
 * '?'. See letter_is_safe(). */
void text_plain(struct text *text, const char *data, size_t len);

#endif
