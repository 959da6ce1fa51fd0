/* The grammar of a spec, for the files of core/ that read one or explain what is wrong with one. */
#ifndef CORE_OPTION_H
#define CORE_OPTION_H

#include "spec.h"

/* A part of a text that is being read. It is not terminated. */
struct piece {
	const char *at;
	size_t len;
};

/* Returns the part of `text` before the first `mark`. `*rest` is the part after it; its `at` is NULL if there is
 * no `mark`. */
struct piece piece_cut(struct piece text, char mark, struct piece *rest);

bool piece_is(struct piece piece, const char *word);

/* Orders pieces by their bytes, for qsort(3). */
int piece_compare(const void *a, const void *b);

/* Whether a name may contain this byte. */
bool is_name_byte(char c);

/* An option of a spec. Options that set the same thing share a bit of `sets`, and exclude each other. */
struct option {
	const char *word;
	const char *takes; /* what its value looks like; NULL: it takes none */
	unsigned sets;
	unsigned folders; /* that allow it */
	int (*parse)(struct piece value, struct spec *spec);
};

/* Reads the value of `token=`. Returns OK or ERR_INVALID. */
int token_parse(struct piece value, struct spec *spec);

/* Reads the options after the '@' for one of the folders below. `rest.at` is NULL if there are none. */
int spec_options_read(struct piece rest, unsigned folder, struct spec *spec);

/* Reads a spec for one of the folders below. Unlike spec_parse(), it accepts options that conflict. */
int spec_read(const char *text, size_t len, unsigned folder, const struct spec_defaults *defaults,
	struct spec *spec);

#define OPTIONS 20
#define SETS_OUTCOME 1024U /* in option::sets of each option that is only for rm */
#define IN_LOCKS 1U
#define IN_LEASES 2U
#define IN_BOTH (IN_LOCKS | IN_LEASES)
#define IN_DECLARED 4U

extern const struct option spec_options[OPTIONS];

#endif
