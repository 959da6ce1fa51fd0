/* Delays each request until its user's name has been looked up, since that name becomes the owner label of any lock
 * that the request takes. Other requests are served meanwhile. */
#ifndef FS_UNNAMED_H
#define FS_UNNAMED_H

#include <stdbool.h>
#include <stddef.h>

struct daemon;
struct wire;

/* Puts a request aside if its user's name has not been looked up yet. Also handles a FUSE INTERRUPT for a request that
 * was put aside. Returns false if the caller must handle the request now. */
bool unnamed_keep(struct daemon *daemon, const struct wire *wire, const void *data, size_t len);

/* Handles the requests that were waiting for the look-up of a user's name which is now known, in order of arrival. */
void unnamed_handle(struct daemon *daemon);

#endif
