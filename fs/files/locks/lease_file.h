/* An open of a lease: a request until the engine has answered, and a handle after that. */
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
	/* The file's inode; 0 for a create, whose reply must also have the new entry. */
	uint64_t inode;
	uint32_t wait;   /* index of the open's carry_wait, if the open may wait; otherwise 0 */
	unsigned writes; /* number of renewals by write(2) that the engine has not answered yet */
	/* This open takes or took the lease, so a refused write gives the lease back. */
	bool taking;
	/* The spec has `reenter`, and the opener already had the lease when the engine was asked. */
	bool reenters;
	bool readable;
	struct text line; /* what a reader sees: the lease as it was at the open */
	char text[];      /* the file's name */
};

/* Creates the file for an open of this name. Returns NULL if there is no memory. */
struct lease_file *lease_file_create(const char *text, uint64_t inode);

/* Frees a file that the kernel has not been given. */
void lease_file_free(struct lease_file *file);

/* Writes into lease_file::line the text that a read returns. With `own` the text shows the opener's own lease, and is
 * empty once that has ended. Otherwise it shows every lease that the file's spec matches. Returns false if there is no
 * memory. */
bool lease_show(const struct daemon *daemon, struct lease_file *file, bool own);

/* Ends the lease if this file has taken it. */
void lease_give_back(struct daemon *daemon, const struct lease_file *file);

/* Sets the spec, the request and the sender of an event about a lease. The sender's owner label comes from lease_label().
 * Returns the sender's process, which the caller passes to process_put() after the step. */
struct process *lease_actor(struct event *event, const struct spec *spec, struct request *request);

#endif
