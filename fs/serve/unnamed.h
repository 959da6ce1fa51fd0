/* Delays a request that needs its user's name until that name has been looked up. The name is the default owner label
 * of any lock that the request takes. Other requests are served meanwhile. */
#ifndef FS_UNNAMED_H
#define FS_UNNAMED_H

#include <stdbool.h>
#include <stddef.h>

struct daemon;
struct wire;

/* Puts a request aside if its user's name has not been looked up yet. Also handles a FUSE INTERRUPT for a request that
 * was put aside. Returns false if the caller must handle the request now. */
bool unnamed_keep(struct daemon *daemon, const struct wire *wire, const void *data, size_t len);

/* Resumes each request that unnamed_keep() has put aside, if its user's name is known by now. Requests are handled in
 * order of arrival. */
void unnamed_handle(struct daemon *daemon);

#endif
