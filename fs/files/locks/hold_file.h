/* An open of a lock: a request while it waits, a handle once it is granted. */
#ifndef FS_HOLD_FILE_H
#define FS_HOLD_FILE_H

#include <stdbool.h>
#include <stdint.h>

#include "fs/files/common/handle.h"
#include "fs/files/common/request.h"

struct hold_more;
struct process;

/* A waiter is one of these, one claim and libfuse's request, so it is kept small. */
struct hold {
	struct handle handle;
	union {
		/* Until the open is answered; the engine knows the hold by its address. */
		struct request request;
		struct list same; /* otherwise: inode::holds, or alone */
	};
	uint64_t id; /* of the claim */
	struct process *process;
	struct hold_more *more; /* owned; NULL until it is needed */
};

/* Makes a hold that may be asked for, and ends one in whatever state. */
void hold_init(struct hold *hold);
void hold_free(struct hold *hold);

/* Adds a granted hold to those of the file that it was opened by. */
void hold_enlist(struct daemon *daemon, struct hold *hold, uint64_t number);

/* Binds the hold that is asked for to its process. False if that cannot be seen. */
bool hold_bind(struct daemon *daemon, struct hold *hold);

/* Goes on watching the process of a hold from before the restart, which may end with it. `outcome` is what it has reported. */
void hold_rewatch(struct daemon *daemon, struct hold *hold, uint32_t outcome);

/* The hold that an open file is, or NULL; and the file that it was opened by, which says its spec. */
const struct hold *hold_of(const struct handle *handle);
uint64_t hold_inode(const struct hold *hold);

/* Watches the processes of the holds from before the restart again, once the engine has those holds. */
void holds_rewatch(struct daemon *daemon);

/* Keeps the place of somebody who was interrupted before the restart. */
void hold_repause(struct daemon *daemon, const struct carry_pause *pause);

/* Wakes those who sleep in poll(2) on a hold that is lost, or that others wait for by now. */
void holds_notify(struct daemon *daemon);

/* host::notice: does that for one hold. */
void hold_notify(void *context, void *request);

/* Handles the close of one descriptor of an open file by the thread `tid`, which still waits for the reply. If that is a hold
 * with carry_file::takes_exit, it takes the exit code of its opener, or takes a success back. `handle` may be NULL. */
void hold_flush(struct daemon *daemon, struct handle *handle, int32_t tid);

/* Takes the holds that are bound to a process which has ended. */
void holds_unbind(struct daemon *daemon);

/* Parses the command `renew` or `renew DUR`. Without DUR, `ttl_ms` is TIME_NONE. Returns false for any other text. */
bool renew_parse(const char *data, size_t size, uint64_t *ttl_ms);

/* Answers a command of `size` bytes that needed no step of the engine. It came as a write or as an ioctl. */
void command_confirm(const struct daemon *daemon, fuse_req_t req, size_t size);

/* Makes daemon::bound. */
void holds_init(struct daemon *daemon);

#endif
