/* Chooses the owner label of a request for a lease. The default is the user's name, which can change while the user has a
 * lease: see system/users.h. */
#ifndef FS_LABEL_H
#define FS_LABEL_H

#include "daemon.h"

/* Returns the owner label for a request for a lease: the one in the spec, or else the user's name. If the user already
 * has a lease on these names under a former name or under its uid, returns that lease's label instead of the name. The
 * text is valid as long as a result of user_name(). */
const char *lease_label(const struct daemon *daemon, const struct spec *spec, uint32_t uid);

#endif
