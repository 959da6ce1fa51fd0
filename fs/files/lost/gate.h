/* Holds back opens of locks/ and requests for leases that conflict with a hold which was lost with the host's session
 * (lost_hold.h). A request that may not wait fails. Any other is parked: it waits on this host, outside the engine's
 * queues.
 *
 * A request with `latest` is also parked while its host cannot commit, and fails if that lasts.
 *
 * Each request is checked before it goes to the engine, and again at its grant. The session may have ended in between,
 * and only the grant says which slots the request gets. On a single host every request passes. */
#ifndef FS_GATE_H
#define FS_GATE_H

#include "fs/files/common/daemon.h"
#include "fs/files/common/refusal.h"
#include "fs/files/common/request.h"

/* A request at the gate. request_type::done gets the error if the gate fails it. */
struct entrant {
	struct request *request;
	const struct spec *spec;
	uint32_t wait; /* its entry, see carry_wait; 0: a lease that cannot wait */
	bool lease;
	/* Sends it to the engine, for the first time or again. The spec has the rest of its timeout. */
	void (*ask)(struct daemon *daemon, struct request *request, const struct spec *spec);
};

/* Makes the index in daemon::parking. */
void gates_init(struct daemon *daemon);

/* Sends a new request to the engine, parks it, or fails it. */
void gate_enter(struct daemon *daemon, const struct entrant *entrant);

/* Returns true if gate_retake() may want an answer. That saves reading the spec again. */
bool gate_may_retake(const struct daemon *daemon, const struct request *request, enum err err);

/* Takes back a waiter whose session has ended, or a request whose grant conflicts with a lost hold. It then ends that grant, and
 * parks or fails the request. Returns false if the answer stands. */
bool gate_retake(struct daemon *daemon, const struct entrant *entrant, enum err err);

/* Interrupts a request, whether it is parked or has the claim `id`. */
void gate_interrupt(struct daemon *daemon, const struct request *request, uint64_t id);

/* Refuses an open as refuse() does, and names the lost hold that was in its way, if any. */
void gate_refuse(struct daemon *daemon, fuse_req_t req, int error, struct asked asked);

#endif
