/* Parses the list of mount options after -o. option_def.h has Lokt's own options, and foreign.h the others. */
#ifndef FS_MOUNT_OPTIONS_H
#define FS_MOUNT_OPTIONS_H

#include <stdbool.h>

struct options;

/* Parses a list of options, separated by commas, into `options`. Returns 0, or an exit code after a message. */
int mount_options_parse(struct options *options, const char *list);

/* Returns true if `text` begins with one of Lokt's own options, and has a "=" exactly if that option takes a value. */
bool mount_option_is(const char *text);

/* Returns true if the argument `word` was meant as a part of the options. `list` is the value of the -o just before it, which has
 * been parsed, or NULL. Only SOURCE is checked this way: an existing directory in the last place is always the mount point, even
 * if its name looks like an option. */
bool mount_options_continue(const char *list, const char *word);

#endif
