/* Answers for a server that there is not: EIO to whatever is asked. */
#ifndef FS_REFUSE_H
#define FS_REFUSE_H

#include <stdbool.h>

struct kept;

/* Refuses the requests that the last server left. If some are not in the spool and `resend` is set, the kernel resends them. */
void refuse_begin(const struct kept *kept, bool resend);

/* Refuses all that the kernel has. False: it is unmounted. */
bool refuse_all(const struct kept *kept);

#endif
