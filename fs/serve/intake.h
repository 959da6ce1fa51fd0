/* What is noted of the kernel's requests as they come, for the server that may have to go on. */
#ifndef FS_INTAKE_H
#define FS_INTAKE_H

#include <stddef.h>

struct daemon;
struct wire;

/* Notes a request before it is handled; `wire` is what stands in it. */
void intake_note(struct daemon *daemon, const struct wire *wire, const void *data, size_t len);

/* Ends a batch. Each of its requests is answered, or has a copy in the spool. */
void intake_done(struct daemon *daemon);

#endif
