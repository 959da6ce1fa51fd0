/* Represents an open of a file in leases/, both while the open waits for the engine's answer and afterwards. */
#ifndef FS_LEASE_FILE_H
#define FS_LEASE_FILE_H

#include <stdbool.h>
#include <stdint.h>

#include "core/base/text.h"
#include "fs/files/common/handle.h"
#include "fs/files/common/request.h"

struct process;

/* One open of a file in leases/. It is a pending request until the engine has answered, and an open file after that. */
struct lease_file {
	struct handle handle;
	struct request request;
	uint64_t unique; /* FUSE id of the kernel's open request */
	/* Id of the claim that the open asks for, or that a write renews; 0 if the opener may not renew the lease. */
	uint64_t id;
	/* The file's inode number. It is 0 if the request is a FUSE CREATE, whose reply must also have the new
	 * directory entry. */
	uint64_t inode;
	struct process_id script; /* from script_asks() */
	uint32_t wait;   /* index of the open's carry_wait, if the open may wait; otherwise 0 */
	unsigned writes; /* number of renewals by write(2) that the engine has not answered yet */
	/* True if this open takes the lease or has taken it. A refused write to the file then releases the lease again. */
	bool taking;
	/* True if the spec has the option `reenter`, and the opener already had the lease before this open. */
	bool reenters;
	bool readable;
	bool words;   /* true if `line` is what the option `read` asks for */
	bool unshown; /* true if a new server has not had the cluster's state to write `line` from */
	/* The text that a read returns, which describes the lease as it was at the open. */
	struct text line;
	char text[]; /* the file's name */
};

/* Allocates the state for an open of leases/`text`. Returns NULL if there is no memory. */
struct lease_file *lease_file_create(const char *text, uint64_t inode);

/* Frees the memory of a lease_file. The lease itself is not released. */
void lease_file_free(struct lease_file *file);

/* Writes into lease_file::line the text that a read returns. With `own` the text shows the opener's own lease, and is
 * empty once that has ended. Otherwise it shows every lease that the file's spec matches. Returns false if there is no
 * memory. */
bool lease_show(const struct daemon *daemon, struct lease_file *file, bool own);

/* Releases the lease if this open of the file has taken it. Otherwise does nothing. */
void lease_give_back(struct daemon *daemon, const struct lease_file *file);

/* Fills in event::spec, event::request and event::who for a request about a lease. Returns the sender's process. The
 * caller releases it with process_put() once the engine has handled the event. */
struct process *lease_actor(struct event *event, const struct spec *spec, struct request *request);

#endif
