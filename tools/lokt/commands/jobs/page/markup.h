/* Prints the HTML templates of page.html, and fills in their {{placeholders}} with escaped text. All output of the web
 * page goes through this module. */
#ifndef TOOLS_PAGE_MARKUP_H
#define TOOLS_PAGE_MARKUP_H

#include <stddef.h>
#include <stdio.h>

struct markup {
	FILE *out;   /* where the HTML goes; NULL to only count its bytes */
	size_t size; /* the number of bytes of HTML so far */
};

/* An HTML template with its name, or a {{placeholder}} with the text to fill in. An array of these ends with a NULL
 * name. */
struct named_text {
	const char *name, *text;
};

/* The HTML templates, which embed.py extracts from page.html at build time. */
extern const struct named_text markup_parts[];

/* Prints the HTML template named `part`, and fills in its {{placeholders}} with the escaped texts from `slots`. `slots`
 * may be NULL if the template has no placeholders. */
void markup_put(struct markup *markup, const char *part, const struct named_text *slots);

/* Prints an HTML template like markup_put(), but takes each placeholder and its text as an argument:
 * MARKUP(markup, "notice", {"text", why}). */
#define MARKUP(markup, part, ...)                                                                  \
	markup_put(markup, part, (const struct named_text[]){__VA_ARGS__, {NULL, NULL}})

/* A number in decimal digits, to fill in a placeholder of an HTML template. */
struct numeral {
	char text[24];
};

/* Returns `number` in decimal digits, to fill in a placeholder of an HTML template. */
struct numeral numeral_of(size_t number);

#endif
