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
	/* A description of the option's valid values, for messages; NULL if it takes no value. */
	const char *takes;
	unsigned sets;
	unsigned folders; /* the folders that allow the option: IN_LOCKS, IN_LEASES, IN_DECLARED */
	int (*parse)(struct piece value, struct spec *spec);
};

/* Reads the value of `token=`. Returns OK or ERR_INVALID. */
int token_parse(struct piece value, struct spec *spec);

/* Parses `rest`, the options after a spec's '@', into `spec`. `rest.at` is NULL if there are no options. `folder` says
 * whose options are allowed: IN_LOCKS, IN_LEASES or IN_DECLARED. Returns OK or an error. */
int spec_options_read(struct piece rest, unsigned folder, struct spec *spec);

/* Parses a whole spec, with the options that `folder` allows, such as IN_LOCKS or IN_LEASES. Returns OK or an error.
 * Unlike spec_parse(), it accepts options that conflict. */
int spec_read(const char *text, size_t len, unsigned folder, const struct spec_defaults *defaults,
	struct spec *spec);

#define OPTIONS 20
/* The bit in option::sets of `exit=` and `signal=`, which are only for the rm of a lease. */
#define SETS_OUTCOME 1024U
#define IN_LOCKS 1U
#define IN_LEASES 2U
#define IN_BOTH (IN_LOCKS | IN_LEASES)
#define IN_DECLARED 4U

extern const struct option spec_options[OPTIONS];

#endif
