/* What the system lets a process have (getrlimit(2)). */
#ifndef FS_RLIMITS_H
#define FS_RLIMITS_H

#include <stdbool.h>

/* Raises how many files may be open as far as this process may; how many these are. */
unsigned rlimits_files(void);

/* The same, and whether all of it is enough to begin with. False after a message. */
bool rlimits_suffice(void);

/* Grows the table of descriptors in advance, with a copy of `fd`. Call it before the first thread starts. While there is one, Linux
 * stops the caller for 10 ms or more each time the table grows (synchronize_rcu() in expand_fdtable()). */
void rlimits_reserve_files(int fd);

#endif
