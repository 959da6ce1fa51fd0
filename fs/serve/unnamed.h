/* Requests that wait until their user's name has been looked up, since that name becomes the owner label of what they
 * take. Other requests are served meanwhile. */
#ifndef FS_UNNAMED_H
#define FS_UNNAMED_H

#include <stdbool.h>
#include <stddef.h>

struct daemon;
struct wire;

/* Keeps a copy of a request that has to wait, and takes out one that `wire` interrupts. Returns false if the request
 * is to be handled now. */
bool unnamed_keep(struct daemon *daemon, const struct wire *wire, const void *data, size_t len);

/* Handles the requests whose user's name has become known, in order of arrival. */
void unnamed_handle(struct daemon *daemon);

#endif
