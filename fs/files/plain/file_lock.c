/* See file_lock.h. */
#include "file_lock.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include "core/rules/file_lock.h"
#include "core/state/lock.h"
#include "core/base/path.h"
#include "fs/files/common/daemon.h"
#include "fs/files/common/errors.h"
#include "fs/system/process.h"
#include "fs/system/restart.h"
#include "plain.h"
#include "fs/files/common/refusal.h"
#include "fs/files/common/request.h"
#include "fs/files/common/wait.h"

#define FAMILY_MAX 64 /* generations that are searched for a holder or an opener */

/* A request that locks or unlocks. */
struct locking {
	struct request request;
	uint64_t id; /* of the claim */
	uint64_t inode, fh;
	struct process_id process;
	uint32_t wait; /* its entry, see carry_wait; 0: it unlocks */
	enum mode mode;
};

/* Returns locker::file. A text has a new inode with each look-up, and all of them share one lock. */
static uint64_t file_of(const struct daemon *daemon, uint64_t number)
{
	const struct inode *inode;

	if (inode_is_node(number))
		return plain_number(number);
	return (inode = inode_find(&daemon->inodes, number)) ? inode_shown(inode) : number;
}

/* Holds outlive their mount, so the number of an open file includes what tells this mount from those before. */
struct locker locker_of(const struct daemon *daemon, const struct carry_file *file)
{
	return (struct locker){
		file->locked, daemon->carry.head->first_token << 32 | file->generation};
}

/* Writes the name of a lock whose file has no path in run/ or files/. */
static void name_fill(const struct daemon *daemon, uint64_t number, char *name)
{
	char path[PATH_ROOM];

	if (inode_is_node(number)) {
		strcpy(name, "./(deleted)");
		return;
	}
	const struct inode *inode = inode_find(&daemon->inodes, number);
	const char *folder = inode ? inode_fixed_name(inode->dir) : NULL;
	const char *text = inode ? inode->text : inode_fixed_name(number);

	snprintf(path, sizeof(path), "%s/%s%s", folder ? folder : ".", text ? text : "",
		inode && inode->dir == INODE_STATUS ? STATUS_SUFFIX : "");
	path_shorten(path, name);
}

static void spec_fill(const struct daemon *daemon, const struct lock_call *call, struct spec *spec)
{
	*spec = (struct spec){.mode = call->type == F_RDLCK ? MODE_SHARED : MODE_EXCLUSIVE,
		.slots = 1,
		.ttl_ms = TIME_NONE,
		.timeout_ms = call->waits ? TIME_NONE : 0,
		.frozen_wait = true};
	name_fill(daemon, call->inode, spec->names);
}

void lock_refuse(struct daemon *daemon, fuse_req_t req, int error, enum deed deed, uint64_t inode)
{
	char name[NAME_MAX_LEN + 1];

	name_fill(daemon, inode, name);
	if (inode_is_node(inode))
		node_lock_name(inode_node(daemon, inode), name);
	refuse(req, error, &(struct asked){deed, DIR_FILES, name});
}

/* Returns the event that ends all locks through an open file. */
static struct event release_of(const struct daemon *daemon, const struct carry_file *file)
{
	return (struct event){.kind = EVENT_UNLOCK,
		.unlock = UNLOCK_RELEASE,
		.locker = locker_of(daemon, file),
		.who.process.host = host_number(&daemon->host)};
}

/* Returns true if the session may have locks that the engine does not show. A new server may not have the state yet. */
static bool locks_are_unknown(const struct daemon *daemon)
{
	const struct standing standing = host_standing(&daemon->host);

	return !standing.number && standing.session;
}

/* Returns false if an EVENT_UNLOCK is sure to end nothing. */
static bool may_unlock(const struct daemon *daemon, const struct event *event)
{
	return locks_are_unknown(daemon) || file_has_locks(daemon->host.engine, event);
}

/* Returns carry_file::session, after clearing it if the file's locks have ended within that session. */
static uint32_t session_of(const struct daemon *daemon, struct carry_file *file)
{
	if (file->session && file->session == host_session(&daemon->host)) {
		const struct event release = release_of(daemon, file);

		if (!may_unlock(daemon, &release))
			file->session = 0;
	}
	return file->session;
}

/* Keeps the process of a new hold, to tell at the last close how it ended. */
static void holder_note(
	struct daemon *daemon, const struct locking *locking, struct carry_file *file)
{
	file->session = daemon->carry.head->membership.ordinal;
	if (file->holder && process_same(process_id(file->holder), locking->process))
		return;
	process_put(file->holder);
	file->holder = process_revive(locking->process);
}

static void locking_done(struct daemon *daemon, struct request *request, enum err err)
{
	struct locking *locking = container_of(request, struct locking, request);
	const struct handle *handle = handle_find(daemon, locking->fh);
	fuse_req_t req = request_take(request);

	if (err == ERR_NO_MEMORY && daemon->revival)
		server_restart();
	if (err == ERR_INTERRUPTED)
		wait_pause(daemon, locking->wait, locking->inode, locking->mode, req);
	if (handle && err == OK && locking->wait)
		holder_note(daemon, locking, handle->file);
	if (handle && !locking->wait &&
		session_of(daemon, handle->file) != host_session(&daemon->host))
		handle->file->session = 0; /* an unlock lifts the fence of a lost session */
	if (err == OK)
		fuse_reply_err(req, 0);
	else
		lock_refuse(daemon, req, errno_of(err), DEED_LOCK, locking->inode);
	carry_wait_remove(&daemon->carry, locking->wait);
	free(locking);
}

static void locking_interrupt(struct daemon *daemon, struct request *request)
{
	struct event event = {
		.kind = EVENT_INTERRUPT, .id = container_of(request, struct locking, request)->id};

	host_step(&daemon->host, &event);
}

static uint64_t locking_unique(const struct daemon *daemon, const struct request *request)
{
	return daemon->carry.waits[container_of(request, const struct locking, request)->wait]
		.unique;
}

static const struct request_type lock_type = {
	.done = locking_done, .unique = locking_unique, .interrupt = locking_interrupt};
static const struct request_type unlock_type = {.done = locking_done};

/* Adds the caller's ancestors where they matter. A reader goes first if one of them reads. And the holder of a flock(2)
 * lock is the one that opened the file: after `exec 9>file; flock 9` that is the shell. */
static void family_fill(const struct daemon *daemon, const struct carry_file *file,
	struct event *event, struct process_id family[FAMILY_MAX])
{
	const bool inherited = event->hold == HOLD_FLOCK && file->kind == CARRY_NODE &&
		file->tid != event->who.tid && file->tid != event->who.process.pid;
	const bool reads = event->spec->mode == MODE_SHARED &&
		(daemon->host.backend->commits_later
				? lock_of_file(daemon->host.engine, event->locker.file) !=
					NULL /* a writer may be on its way */
				: file_contended(daemon->host.engine, event->locker.file));

	if (!inherited && !reads)
		return;
	event->family = family;
	event->relatives = process_family(event->who.tid, family, FAMILY_MAX);
	for (size_t i = 0; inherited && i < event->relatives; i++)
		if (family[i].pid == file->tid)
			event->who.process = family[i];
}

static void lock_ask(struct daemon *daemon, fuse_req_t req, const struct lock_call *call,
	struct carry_file *file, struct event event)
{
	const uint32_t wait = wait_enter(daemon);
	struct locking *locking = wait ? malloc(sizeof(*locking)) : NULL;
	struct process_id family[FAMILY_MAX];
	struct process *process;
	struct spec spec;

	if (!locking && wait && daemon->revival) /* a waiter must not notice */
		server_restart();
	if (!locking) {
		carry_wait_remove(&daemon->carry, wait);
		fuse_reply_err(req, ENOLCK);
		return;
	}
	spec_fill(daemon, call, &spec);
	daemon->host.call.relies = session_of(daemon, file);
	event.id = daemon_claim(daemon);
	event.spec = &spec;
	event.request = &locking->request;
	event.who = request_actor(req, &process);
	family_fill(daemon, file, &event, family);
	*locking = (struct locking){.id = event.id,
		.inode = call->inode,
		.fh = call->fh,
		.process = event.who.process,
		.wait = wait,
		.mode = spec.mode};
	request_init(&locking->request, req, &lock_type);
	wait_ask(daemon, wait, call->inode, &event);
	process_put(process);
}

/* Sends an EVENT_UNLOCK. It cannot fail: without memory the reply does not wait for the batch, but ends it. */
static void unlock_ask(struct daemon *daemon, fuse_req_t req, uint64_t fh, struct event *event)
{
	struct locking *locking = req ? malloc(sizeof(*locking)) : NULL;

	if (locking) {
		*locking = (struct locking){.fh = fh};
		request_init(&locking->request, req, &unlock_type);
		event->request = &locking->request;
	}
	host_step(&daemon->host, event);
	if (req && !locking) {
		host_flush(&daemon->host);
		fuse_reply_err(req, 0);
	}
}

/* Returns the event of a call without its kind, and marks the open file as one that may have locks. */
static struct event event_of(
	const struct daemon *daemon, const struct lock_call *call, struct carry_file *file)
{
	struct event event = {.hold = call->kind, .who.process.host = host_number(&daemon->host)};

	if (!file->locked)
		file->locked = file_of(daemon, call->inode);
	event.locker = locker_of(daemon, file);
	event.locker.owner = call->owner;
	return event;
}

void file_lock_unset(struct daemon *daemon, fuse_req_t req, const struct lock_call *call,
	struct carry_file *file)
{
	struct event event = event_of(daemon, call, file);

	event.kind = EVENT_UNLOCK;
	unlock_ask(daemon, req, call->fh, &event);
}

void file_lock_set(struct daemon *daemon, fuse_req_t req, const struct lock_call *call)
{
	const struct handle *handle = call->inode ? handle_find(daemon, call->fh) : NULL;
	const bool part = call->part && inode_is_node(call->inode);

	if (!handle || daemon->stopping) {
		fuse_reply_err(req, handle ? ESHUTDOWN : ESTALE);
		carry_wait_remove(&daemon->carry, daemon->call.requeued);
	} else if (handle->file->kind == CARRY_HOLD || (part && call->type == F_UNLCK)) {
		/* An open of locks/NAME holds already. After a part is unlocked, the rest still keeps others out. */
		fuse_reply_err(req, 0);
	} else if (part) {
		lock_refuse(daemon, req, ENOLCK, DEED_LOCK_PART, call->inode);
	} else if (call->type == F_UNLCK) {
		file_lock_unset(daemon, req, call, handle->file);
	} else {
		lock_ask(daemon, req, call, handle->file, event_of(daemon, call, handle->file));
	}
}

void file_lock_get(struct daemon *daemon, fuse_req_t req, const struct lock_call *call)
{
	const struct handle *handle = handle_find(daemon, call->fh);
	const struct engine *engine = daemon->host.engine;
	struct flock found = {.l_type = F_UNLCK};
	struct record hold;
	struct spec spec;

	if (handle && handle->file->kind != CARRY_HOLD) {
		struct event event = event_of(daemon, call, handle->file);

		spec_fill(daemon, call, &spec);
		event.spec = &spec;
		if (engine_hold(engine, file_blocker(engine, &event), &hold))
			found = (struct flock){
				.l_type = hold.mode == MODE_SHARED ? F_RDLCK : F_WRLCK,
				.l_pid = hold.host == event.who.process.host ? hold.pid : 0};
	}
	fuse_reply_lock(req, &found);
}

/* Fills in how the process of a lock ended. To exit is the usual way to release a lock file, as flock(1) does. */
static void end_fill(struct process *process, struct event *event)
{
	event->reason = process_end(process, &event->signal);
	if (event->reason == REASON_EXITED)
		event->reason = REASON_NONE;
}

void file_lock_flush(struct daemon *daemon, fuse_req_t req, uint64_t inode, uint64_t owner)
{
	struct event event = {.kind = EVENT_UNLOCK,
		.unlock = UNLOCK_FLUSH,
		.hold = HOLD_FCNTL,
		.who.process.host = host_number(&daemon->host),
		.locker = {.file = file_of(daemon, inode), .owner = owner}};
	struct process *process;

	if (daemon->stopping || !may_unlock(daemon, &event)) {
		if (req)
			fuse_reply_err(req, 0);
		return;
	}
	if (req && (process = process_get(fuse_req_ctx(req)->pid))) {
		end_fill(process, &event);
		process_put(process);
	}
	/* Without the cluster's state, every close of every file would wait for etcd here. */
	if (req && locks_are_unknown(daemon)) {
		fuse_reply_err(req, 0);
		req = NULL;
	}
	unlock_ask(daemon, req, 0, &event);
}

void file_lock_release(struct daemon *daemon, struct carry_file *file)
{
	struct event event = release_of(daemon, file);

	if (!daemon->stopping && may_unlock(daemon, &event)) {
		if (file->holder)
			end_fill(file->holder, &event);
		else if (file->tid > 0) /* the holder could be seen, and has ended unwatched */
			event.reason = REASON_UNKNOWN;
		host_step(&daemon->host, &event);
	}
	process_put(file->holder);
	file->holder = NULL;
}

bool file_lock_fences(struct daemon *daemon, fuse_req_t req, const struct handle *handle)
{
	if (!handle || !handle->file->locked)
		return false;
	const struct locker locker = locker_of(daemon, handle->file);
	const uint32_t session = daemon->host.call.relies = session_of(daemon, handle->file);

	if (daemon->host.backend->logs_writes && !plain_removed(handle))
		return false;
	if (!file_fenced(daemon->host.engine, host_number(&daemon->host), &locker) &&
		(!session || session == host_session(&daemon->host)))
		return false;
	lock_refuse(daemon, req, EIO, DEED_WRITE, handle->file->inode);
	return true;
}

void file_lock_revive(struct daemon *daemon, struct carry_file *file)
{
	const struct locker locker = locker_of(daemon, file);

	file->holder = process_revive(
		file_adopt(daemon->host.engine, host_number(&daemon->host), &locker));
	if (daemon->host.backend->adopt_locks)
		daemon->host.backend->adopt_locks(&daemon->host, locker.handle, file->session);
}

void file_lock_repause(struct daemon *daemon, const struct carry_pause *pause)
{
	const struct lock_call call = {
		.inode = pause->inode, .type = pause->shared ? F_RDLCK : F_WRLCK, .waits = true};
	struct event event = wait_paused_event(daemon, pause);
	struct spec spec;

	spec_fill(daemon, &call, &spec);
	event.spec = &spec;
	event.hold = HOLD_FLOCK;
	event.locker.file = file_of(daemon, pause->inode);
	host_step(&daemon->host, &event);
}
