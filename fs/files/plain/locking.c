/* See locking.h. */
#include "locking.h"

#include <errno.h>
#include <stdlib.h>

#include "core/rules/file_lock.h"
#include "core/state/lock.h"
#include "fs/files/common/daemon.h"
#include "fs/files/common/request.h"
#include "fs/files/common/wait.h"
#include "fs/files/lost/parking.h"
#include "fs/system/proc/process.h"
#include "fs/system/restart.h"
#include "lost_lock.h"
#include "plain.h"

/* The search for a holder or an opener looks at this many processes at most: the caller, and then its ancestors. */
#define FAMILY_MAX 64

struct locking {
	struct request request;
	struct parked parked;
	struct lock_call call;
	struct process_id process;
	uint64_t id;      /* the id of the request's claim */
	uint32_t wait;    /* the index of the request's carry_wait */
	uint32_t session; /* the session whose end parks the request, or 0 */
};

/* Records a granted lock's session and process in its open file. The process is kept so that the last close can
 * report how it ended. */
static void holder_note(
	struct daemon *daemon, const struct locking *locking, struct carry_file *file)
{
	if (range_is_part(locking->call.part))
		file->part_owner = locking->call.owner;
	file->session = daemon->carry.head->membership.ordinal;
	if (file->holder && process_same(process_id(file->holder), locking->process))
		return;
	process_put(file->holder);
	file->holder = process_revive(locking->process);
}

/* Replies to a request and frees it. */
static void locking_end(struct daemon *daemon, struct locking *locking, enum err err)
{
	const struct lock_call *call = &locking->call;
	const struct handle *handle = handle_find(daemon, call->fh);
	fuse_req_t req = request_take(&locking->request);

	if (err == ERR_INTERRUPTED) {
		part_pause(&daemon->carry, fuse_req_ctx(req)->pid, locking->wait, call->part);
		wait_pause(daemon, locking->wait, call->inode,
			call->type == F_RDLCK ? MODE_SHARED : MODE_EXCLUSIVE, req);
	}
	if (handle && err == OK) {
		note_add(daemon, call, fuse_req_ctx(req)->uid, locking->process);
		holder_note(daemon, locking, handle->file);
	}
	if (err == OK)
		fuse_reply_err(req, 0);
	else
		call_refuse(daemon, req, err, call);
	carry_wait_remove(&daemon->carry, locking->wait);
	free(locking);
}

/* Parks a request, so that it waits on this host outside the engine. Fails it instead if it may not wait or was
 * interrupted. */
static void locking_park(struct daemon *daemon, struct locking *locking)
{
	daemon->carry.waits[locking->wait].since_ns = locking->parked.since_ns | CARRY_ON_FILE;
	if (!locking->call.waits || locking->request.interrupted)
		locking_end(
			daemon, locking, locking->call.waits ? ERR_INTERRUPTED : ERR_WOULD_WAIT);
	else
		parked_add(daemon, &locking->parked, NEVER);
}

static bool is_blocked(const struct daemon *daemon, const struct locking *locking)
{
	struct lock_note lost;

	return lost_lock_find(daemon, &locking->call, &lost);
}

/* Unlocks the bytes of a call in the engine. */
static void grant_return(struct daemon *daemon, const struct lock_call *call)
{
	const struct handle *handle = handle_find(daemon, call->fh);

	if (!handle)
		return;
	struct event event = lock_event(daemon, call, handle->file);

	event.kind = EVENT_UNLOCK;
	host_step(&daemon->host, &event);
}

static void locking_done(struct daemon *daemon, struct request *request, enum err err)
{
	struct locking *locking = container_of(request, struct locking, request);

	if (err == ERR_NO_MEMORY && daemon->revival)
		server_restart();
	if (err != OK) /* flock(2) releases a lock that it cannot upgrade at once */
		note_check(daemon, &locking->call);
	if (err == OK && lost_lock_bars(daemon, &locking->call)) {
		grant_return(daemon, &locking->call);
		locking_end(daemon, locking, ERR_FENCED);
	} else if (err == OK && is_blocked(daemon, locking)) {
		/* A lost lock conflicts with this grant. That happens if a non-blocking request was sent in an
		 * earlier session. */
		grant_return(daemon, &locking->call);
		locking_park(daemon, locking);
	} else if ((err == ERR_FENCED || err == ERR_LOG) && locking->session &&
		locking->session != host_session(&daemon->host)) {
		daemon->parking.due = true;
		locking_park(daemon, locking);
	} else {
		locking_end(daemon, locking, err);
	}
}

static void locking_interrupt(struct daemon *daemon, struct request *request)
{
	struct locking *locking = container_of(request, struct locking, request);

	if (list_empty(&locking->parked.link))
		host_step(
			&daemon->host, &(struct event){.kind = EVENT_INTERRUPT, .id = locking->id});
	else
		parked_end(daemon, &locking->parked, ERR_INTERRUPTED);
}

static uint64_t locking_unique(const struct daemon *daemon, const struct request *request)
{
	return daemon->carry.waits[container_of(request, const struct locking, request)->wait]
		.unique;
}

static const struct request_type lock_type = {
	.done = locking_done, .unique = locking_unique, .interrupt = locking_interrupt};

/* Returns true if a reader of a file may have to wait behind a writer. In a cluster, a writer's request may
 * not have reached this host's engine yet. */
static bool may_be_contended(const struct daemon *daemon, uint64_t file)
{
	if (!daemon->host.backend->commits_later)
		return file_contended(daemon->host.engine, file);
	return lock_of_file(daemon->host.engine, file) || host_standing(&daemon->host).loading;
}

/* Adds the caller's ancestors to `event` in the two cases that need them. A request for a shared lock goes first if
 * an ancestor has a shared lock. And the holder of a flock(2) lock is the process that opened the file: after `exec
 * 9>file; flock 9` that is the shell. */
static void family_fill(const struct daemon *daemon, const struct carry_file *file,
	struct event *event, struct process_id family[FAMILY_MAX])
{
	const bool inherited = event->hold == HOLD_FLOCK && file->kind == CARRY_NODE &&
		file->tid != event->who.tid && file->tid != event->who.process.pid;
	const bool reads =
		event->spec->mode == MODE_SHARED && may_be_contended(daemon, event->locker.file);

	if (!inherited && !reads)
		return;
	event->family = family;
	event->relatives = process_family(event->who.tid, family, FAMILY_MAX);
	for (size_t i = 0; inherited && i < event->relatives; i++)
		if (family[i].pid == file->tid)
			event->who.process = family[i];
}

/* Sends a request to the engine. A waiter is tied to `session`, and locking_done() parks it if that session ends. A
 * waiter that converts an existing lock fails instead, since that lock is lost with the session. */
static void locking_ask(struct daemon *daemon, struct locking *locking, uint32_t session)
{
	const struct lock_call *call = &locking->call;
	struct carry_file *file = carry_file_find(&daemon->carry, call->fh);
	struct event event = lock_event(daemon, call, file);
	const uint32_t relies = lock_session(daemon, file);
	const bool converts =
		inode_is_node(call->inode) ? note_is_current(daemon, call) : relies == session;
	struct process_id family[FAMILY_MAX];
	struct process *process;
	struct spec spec;

	lock_spec(daemon, call, &spec);
	locking->session = call->waits && !converts ? session : 0;
	daemon->host.call.unique = locking_unique(daemon, &locking->request);
	daemon->host.call.relies = call->waits ? session : relies;
	event.id = locking->id;
	event.spec = &spec;
	event.request = &locking->request;
	event.who = request_actor(locking->request.req, &process);
	family_fill(daemon, file, &event, family);
	locking->process = event.who.process;
	wait_ask(daemon, locking->wait, call->inode, &event);
	process_put(process);
}

static bool parked_is_blocked(struct daemon *daemon, struct parked *parked)
{
	const struct locking *locking = container_of(parked, struct locking, parked);

	return handle_find(daemon, locking->call.fh) && is_blocked(daemon, locking);
}

static bool parked_wants(const struct parked *parked, uint64_t file)
{
	const uint64_t inode = container_of(parked, const struct locking, parked)->call.inode;

	return inode_is_node(inode) && plain_number(inode) == file;
}

static void parked_ask(struct daemon *daemon, struct parked *parked, uint32_t session)
{
	struct locking *locking = container_of(parked, struct locking, parked);

	if (handle_find(daemon, locking->call.fh))
		locking_ask(daemon, locking, session);
	else
		locking_end(daemon, locking, ERR_LOST);
}

static void parked_fail(struct daemon *daemon, struct parked *parked, enum err err)
{
	locking_end(daemon, container_of(parked, struct locking, parked), err);
}

static const struct parked_type parked_type = {
	parked_is_blocked, parked_wants, parked_ask, parked_fail};

/* Returns when the wait of a request began. A thread that comes back after a signal keeps its place. */
static uint64_t since_of(const struct daemon *daemon, fuse_req_t req, uint64_t inode)
{
	const int32_t tid = fuse_req_ctx(req)->pid;
	const uint64_t now_ns = clock_mono();

	if (daemon->carry.head->paused_until_ns > now_ns) {
		const struct carry_pause *pause = carry_pause_of(&daemon->carry, tid);

		if (pause->tid == tid && pause->inode == inode && pause->until_ns > now_ns)
			return pause->since_ns & ~CARRY_MARKS;
	}
	return now_ns & ~CARRY_MARKS;
}

/* Allocates the state of a lock request. Replies with ENOLCK and returns NULL if there is no memory or there are too
 * many waiters. */
static struct locking *locking_create(
	struct daemon *daemon, fuse_req_t req, const struct lock_call *call)
{
	const uint32_t wait = wait_enter(daemon);
	struct locking *locking = wait ? malloc(sizeof(*locking)) : NULL;

	/* A request that is handled again after a restart must not fail for lack of memory, so restart again. */
	if (!locking && wait && daemon->revival)
		server_restart();
	if (!locking) {
		carry_wait_remove(&daemon->carry, wait);
		fuse_reply_err(req, ENOLCK);
		return NULL;
	}
	*locking = (struct locking){.call = *call, .id = daemon_claim(daemon), .wait = wait};
	parked_init(&locking->parked, &parked_type, since_of(daemon, req, call->inode));
	request_init(&locking->request, req, &lock_type);
	return locking;
}

void locking_begin(struct daemon *daemon, fuse_req_t req, const struct lock_call *call)
{
	struct locking *locking = locking_create(daemon, req, call);
	const struct standing standing = host_standing(&daemon->host);

	if (!locking)
		return;
	refusal_outdate(req, NULL);
	/* flock(2) releases a lock that it cannot upgrade at once. Otherwise two readers would wait for each other. */
	if (call->kind == HOLD_FLOCK && is_blocked(daemon, locking)) {
		if (note_is_current(daemon, call))
			grant_return(daemon, call);
		notes_unlock(daemon, call);
	}
	parking_resume(daemon); /* earlier waiters go first */
	if (lost_lock_bars(daemon, &locking->call)) {
		locking_end(daemon, locking, ERR_FENCED);
	} else if (is_blocked(daemon, locking) || (call->waits && standing.joining)) {
		locking_park(daemon, locking);
	} else {
		locking_ask(daemon, locking, standing.session);
	}
}
