/* Prints the parts of page.html. This is the only way into the page, and it escapes every text. */
#ifndef TOOLS_PAGE_MARKUP_H
#define TOOLS_PAGE_MARKUP_H

#include <stddef.h>
#include <stdio.h>

struct markup {
	FILE *out;   /* NULL: only count the bytes */
	size_t size; /* bytes so far */
};

/* A part of the page, or the text for a {{slot}} in it. A list of them ends with NULL. */
struct named_text {
	const char *name, *text;
};

/* The parts, which embed.py makes. */
extern const struct named_text markup_parts[];

/* Prints a part. `slots` has a text of any bytes for each of its slots, and may be NULL if it has none. */
void markup_put(struct markup *markup, const char *part, const struct named_text *slots);

/* Prints a part of page.html like markup_put(), with the slots as arguments: MARKUP(markup, "notice", {"text", why}). */
#define MARKUP(markup, part, ...)                                                                  \
	markup_put(markup, part, (const struct named_text[]){__VA_ARGS__, {NULL, NULL}})

/* A number as the text for a slot. */
struct numeral {
	char text[24];
};

/* Returns `number` in decimal digits, as the text for a slot. */
struct numeral numeral_of(size_t number);

#endif
