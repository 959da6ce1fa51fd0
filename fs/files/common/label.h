/* The label of a request for a lease. A user's name can change while it has a lease: see system/users.h. */
#ifndef FS_LABEL_H
#define FS_LABEL_H

#include "daemon.h"

/* Returns the spec's label, or else the user's name. If the user has its lease on these names under its former name or its
 * number, it returns that instead. The text is valid as long as that of user_name(). */
const char *lease_label(const struct daemon *daemon, const struct spec *spec, uint32_t uid);

#endif
