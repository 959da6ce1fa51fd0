/* Describes the byte ranges of a lock on a file in words. The returned strings last until str_release(). */
#ifndef TOOLS_RANGES_H
#define TOOLS_RANGES_H

#include "client/view/view.h"

/* Describes the byte ranges of a holder or waiter: "bytes 0-9 and byte 20 (shared)". It lists up to three ranges and counts
 * the rest. A range's mode is shown only if it differs from the mode of `claim`. Returns "" for a lock on a whole file. */
const char *ranges_text(const struct party *claim);

#endif
