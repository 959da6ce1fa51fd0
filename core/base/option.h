/* Declares the parts of the parser for specs. A spec is the text `NAME@OPTIONS` by which a user asks for a lock. Only
 * core/ uses this header. */
#ifndef CORE_OPTION_H
#define CORE_OPTION_H

#include "spec.h"

/* A substring of the text that is being parsed. It does not end with a NUL. */
struct piece {
	const char *at;
	size_t len;
};

/* Returns the part of `text` before the first `mark`. `*rest` is the part after it; its `at` is NULL if there is
 * no `mark`. */
struct piece piece_cut(struct piece text, char mark, struct piece *rest);

bool piece_is(struct piece piece, const char *word);

/* Compares the bytes of two struct piece, for qsort(3). */
int piece_compare(const void *a, const void *b);

/* Returns true if a lock's name may contain this byte. */
bool is_name_byte(char c);

/* An option that may follow the '@' in a request for a lock. Two options that share a bit of `sets` set the same thing,
 * and so exclude each other. */
struct option {
	const char *word;
	/* A description of the option's valid values, for messages; NULL if it takes no value. */
	const char *takes;
	unsigned sets;
	unsigned folders; /* the folders that allow the option: IN_LOCKS, IN_LEASES, IN_DECLARED */
	int (*parse)(struct piece value, struct spec *spec);
};

/* Parses the value of the option `token=` into `spec`. Returns OK or ERR_INVALID. */
int token_parse(struct piece value, struct spec *spec);

/* Parses `rest`, the OPTIONS of `NAME@OPTIONS`, into `spec`. `rest.at` is NULL if there are none. Accepts only the
 * options that are valid in `folder`: IN_LOCKS, IN_LEASES or IN_DECLARED. Returns OK or an error. */
int spec_options_read(struct piece rest, unsigned folder, struct spec *spec);

/* Parses a whole `NAME@OPTIONS` into `spec`. Accepts only the options that are valid in `folder`, such as IN_LOCKS.
 * Unlike spec_parse(), it does not reject options that conflict. Returns OK or an error. */
int spec_read(const char *text, size_t len, unsigned folder, const struct spec_defaults *defaults,
	struct spec *spec);

#define OPTIONS 25
/* The bit of option::sets for the options `exit=` and `signal=`. They are valid only when a lease is released with rm. */
#define SETS_OUTCOME 1024U
#define SETS_REASON 32768U /* likewise for `reason=` */
#define IN_LOCKS 1U
#define IN_LEASES 2U
#define IN_BOTH (IN_LOCKS | IN_LEASES)
#define IN_DECLARED 4U

extern const struct option spec_options[OPTIONS];

#endif
