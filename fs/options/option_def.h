/* Declares the table of mount options. Each row gives one option's parser, its default and its line in --help. */
#ifndef FS_OPTION_DEF_H
#define FS_OPTION_DEF_H

#include "options.h"

struct option_def {
	const char *word;   /* the option's name; NULL in a row that only adds text to --help */
	const char *help;   /* the option's text in --help; NULL if it has no line of its own */
	const char *value;  /* name of the value in the help; NULL if the option takes none */
	const char *preset; /* the default, as a user would write it; the help shows it */
	/* Stores `value`, which is NULL without a "=". Returns false if the value is invalid. */
	bool (*parse)(const struct option_def *def, const char *value, struct options *options);
	size_t at;         /* offset of the option's member in struct options */
	uint64_t least;    /* smallest size allowed, in bytes */
	enum limit limit;  /* the limit that the option sets, if it sets one */
	bool none, zero;   /* true if a duration may be `none`, and if it may be 0 */
	bool owned;        /* the member is a string that options_finish() frees */
	bool path;         /* the member is a file name, and is made absolute */
	bool cluster_only; /* the option is refused without cluster= */
	bool forgotten;    /* the option is not noted for the next mount, see comeback.h */
};

/* The table of all mount options, in the order of --help, and its end. */
extern const struct option_def option_defs[], *const option_defs_end;

static inline void *option_def_member(const struct option_def *def, struct options *options)
{
	return (char *)options + def->at;
}

/* Returns the option whose word is `word[0..len)`, or NULL. */
const struct option_def *option_def_find(const char *word, size_t len);

#endif
