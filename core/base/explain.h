/* Explains in words why a lock's name or options are invalid. The parsers of spec.c are faster, but give no explanation. */
#ifndef CORE_EXPLAIN_H
#define CORE_EXPLAIN_H

#include <stdbool.h>
#include <stddef.h>

struct text;

/* Writes into `why` which part of `text[0..len)` name_check() refuses, and what is allowed. Returns false, with nothing
 * written, if the text is a valid name. */
bool name_explain(const char *text, size_t len, struct text *why);

/* Writes into `why` what is wrong with the `NAME@OPTIONS` of a lock, or of a lease if `lease` is true. Returns false,
 * with nothing written, if the text is valid. */
bool spec_explain(const char *text, size_t len, bool lease, struct text *why);

/* Writes into `why` what is wrong with a name or `PREFIX*`. Returns false if pattern_check() accepts the text. */
bool pattern_explain(const char *text, size_t len, struct text *why);

/* Writes into `why` what is wrong with the name of a file in declared/. Returns false if terms_parse() accepts the
 * text. */
bool terms_explain(const char *text, size_t len, struct text *why);

/* Writes into `why` what is wrong with the name of a file in freezes/. Returns false if freeze_key_parse() accepts the
 * text. The text must not be a path. */
bool freeze_key_explain(const char *text, struct text *why);

#endif
