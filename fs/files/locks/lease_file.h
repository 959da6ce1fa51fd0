/* An open of a lease: a request until the engine has answered, and a handle after that. */
#ifndef FS_LEASE_FILE_H
#define FS_LEASE_FILE_H

#include <stdbool.h>
#include <stdint.h>

#include "core/base/text.h"
#include "fs/files/common/handle.h"
#include "fs/files/common/request.h"

struct process;

/* An open of a lease; while the engine is asked, a request. */
struct lease_file {
	struct handle handle;
	struct request request;
	uint64_t unique; /* of the kernel's request */
	uint64_t id;     /* of the claim that it asks for, or that writing renews; 0: it may not */
	uint64_t inode;  /* 0: the kernel waits for an entry too */
	uint32_t wait;   /* the entry of a request that may wait, see carry_wait; else 0 */
	unsigned writes; /* that are on their way */
	bool taking;   /* this descriptor took the lease: a command that is refused gives it back */
	bool reenters; /* it has `reenter`, and its lease was there when the engine was asked */
	bool readable;
	struct text line; /* what a reader sees: the lease as it was at the open */
	char text[];      /* the file's name */
};

/* Creates the file for an open of this name. Returns NULL if there is no memory. */
struct lease_file *lease_file_create(const char *text, uint64_t inode);

/* Frees a file that the kernel has not been given. */
void lease_file_free(struct lease_file *file);

/* Makes the text that a reader sees. With `own` that is its own lease, or nothing once that has ended. Otherwise it is every
 * lease that its spec means. Returns false if there is no memory. */
bool lease_show(const struct daemon *daemon, struct lease_file *file, bool own);

/* Ends the lease if this file has taken it. */
void lease_give_back(struct daemon *daemon, const struct lease_file *file);

/* Fills in the sender of an event about a lease, with the label of `spec`. The caller puts the process after the step. */
struct process *lease_actor(struct event *event, const struct spec *spec, struct request *request);

#endif
