/* Chooses the owner label of a request for a lease. The default is the user's name, which can change while the user has a
 * lease: see system/users.h. If a new server cannot look the name up, it does not find a lease with that label, and the user
 * has to give the name with --owner. */
#ifndef FS_LABEL_H
#define FS_LABEL_H

#include "daemon.h"

/* Returns the owner label for a request for a lease: the label in `spec`, or else the user's name. If the user already
 * has this lease under a former user name or its numeric uid, that label is used in place of the name. The string is
 * valid as long as a result of user_name(). */
const char *lease_label(const struct daemon *daemon, const struct spec *spec, uint32_t uid);

#endif
