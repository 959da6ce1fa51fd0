/* See refusal.h. Refused requests come in loops, so only numbers and short texts are kept, in an entry that the
 * thread's number chooses. Whoever comes to the same entry later takes it over. */
#include "refusal.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "core/base/path.h"
#include "core/state/range.h"
#include "daemon.h"
#include "fs/system/clock.h"
#include "fs/system/process.h"

#define REFUSALS 256
#define KEEP_NS 600000000000 /* ten minutes */
#define FAMILY_MAX 64        /* generations that a reader is asked about */

/* The entry of this thread; NULL if it cannot be seen or there is no memory. */
static struct refusal *refusal_of(struct daemon *daemon, int32_t tid)
{
	if (tid > 0 && !daemon->refusals)
		daemon->refusals = calloc(REFUSALS, sizeof(struct refusal));
	return tid > 0 && daemon->refusals ? &daemon->refusals[tid % REFUSALS] : NULL;
}

/* Notes the process of this thread and its ancestors, unless the last refusal here was of the same. */
static void kin_note(struct refusal *refusal, int32_t tid)
{
	struct process *process = process_get(tid);
	const struct process_id id = process ? process_id(process) : (struct process_id){0};

	process_put(process);
	if (process_same(refusal->kin[0], id))
		return;
	memset(refusal->kin, 0, sizeof(refusal->kin));
	process_family(tid, refusal->kin, KIN);
}

/* Copies as much as there is room for, and a NUL. */
static void text_keep(char *to, size_t room, const char *text, size_t len)
{
	if (len >= room)
		len = room - 1;
	if (len > 0)
		memcpy(to, text, len);
	to[len] = '\0';
}

static void limit_note(const struct engine *engine, struct refusal *refusal, const char *names,
	const struct spec *spec)
{
	static const enum limit of_lock[] = {LIMIT_NAMES, LIMIT_HOLDS, LIMIT_WAITERS, LIMITS},
				of_every[] = {LIMIT_NAMES, LIMIT_HOLDS, LIMIT_WAITERS, LIMIT_LEASES,
					LIMITS},
				of_lease[] = {LIMIT_NAMES, LIMIT_LEASES, LIMITS},
				of_waiting_lease[] = {LIMIT_NAMES, LIMIT_WAITERS, LIMIT_LEASES,
					LIMITS},
				of_part[] = {LIMIT_NAMES, LIMIT_WAITERS, LIMIT_HOLDS, LIMITS},
				of_freeze[] = {LIMIT_FREEZES, LIMITS},
				of_log[] = {LIMIT_READERS, LIMITS},
				of_view[] = {LIMIT_VIEWS, LIMITS};
	const enum limit *limits = of_view;
	uint32_t count = 1;

	if (range_is_part(refusal->range)) /* a split can need room for two */
		limits = of_part;
	else if (refusal->dir == INODE_LOCKS || refusal->deed == DEED_LOCK)
		limits = spec->every_ms ? of_every : of_lock;
	else if (refusal->dir == INODE_LEASES)
		limits = spec->timeout_ms ? of_waiting_lease : of_lease;
	else if (refusal->dir == INODE_FREEZES)
		limits = of_freeze;
	else if (refusal->dir == INODE_ROOT && strncmp(refusal->name, "audit", 5) == 0)
		limits = of_log;
	for (; *names; names++)
		count += *names == '+';
	obstacle_limit(engine, refusal->uid, limits, count, &refusal->obstacle);
}

static void old_host_note(const struct host *host, struct refusal *refusal)
{
	const char *name = host->backend->oldest_host ? host->backend->oldest_host(host) : "";

	text_keep(refusal->said, SAID_MAX, name, strlen(name));
}

/* Finds what was in the way: it may be gone when somebody asks. */
static void obstacle_note(const struct daemon *daemon, struct refusal *refusal)
{
	const struct engine *engine = daemon->host.engine;
	struct obstacle *found = &refusal->obstacle;
	char names[SPEC_MAX + 1];
	struct spec spec;
	const bool valid = (refusal->dir == INODE_LOCKS || refusal->dir == INODE_LEASES) &&
		refusal->name_len <= SPEC_MAX &&
		daemon_spec(daemon, refusal->dir, refusal->name, &spec) == OK;

	if (!valid)
		spec = (struct spec){0};
	found->kind = OBSTACLE_NONE;
	strcpy(names, refusal->dir == INODE_ROOT ? refusal->said : refusal->name); /* "renew" */
	if (refusal->dir == INODE_ROOT || !name_is_path(names))
		names[strcspn(names, "@ \n")] = '\0';
	switch (refusal->error) {
	case EINVAL:
		if (valid)
			obstacle_slots(engine, &spec, found);
		break;
	case EBUSY:
	case EAGAIN:
	case ETIMEDOUT:
		if (refusal->deed != DEED_REMOVE && obstacle_freeze(engine, names, found))
			break;
		/* fall through */
	case EEXIST:
	case EPERM:
		if ((refusal->deed == DEED_OPEN && refusal->error != EPERM ? !spec.every_ms
									   : !spec.cooldown) ||
			!obstacle_cooldown(engine, names, found))
			obstacle_user(engine, names, found);
		break;
	case ENOLCK: limit_note(engine, refusal, names, &spec); break;
	case EOPNOTSUPP: old_host_note(&daemon->host, refusal); break;
	case EDEADLK: {
		const char *circle = engine_circle(engine);

		text_keep(refusal->said, SAID_MAX, circle, strlen(circle));
		break;
	}
	}
}

/* The first holder of a file may have other bytes than the request wants. */
static void blocker_note(const struct record *hold, struct obstacle *found)
{
	found->pid = hold->pid;
	found->host = hold->host;
	found->token = hold->token;
	text_keep(found->owner, sizeof(found->owner), hold->owner, strlen(hold->owner));
}

/* Adds the name of its host to the owner of an obstacle. */
static void host_note(const struct daemon *daemon, struct obstacle *found)
{
	const size_t len = strlen(found->owner);
	bool local;

	snprintf(found->owner + len, sizeof(found->owner) - len, " on %s",
		daemon->host.backend->host_name(&daemon->host, found->host, &local));
}

static void refusal_note(
	struct daemon *daemon, const struct fuse_ctx *ctx, int error, const struct asked *asked)
{
	struct refusal *refusal = refusal_of(daemon, ctx->pid);
	const uint64_t now_ns = clock_mono(); /* of two refusals, the later one counts */

	if (!refusal)
		return;
	kin_note(refusal, ctx->pid);
	refusal->tid = ctx->pid;
	refusal->uid = ctx->uid;
	refusal->at_ns = now_ns;
	refusal->waited_ms = asked->since_ns && asked->since_ns < now_ns
		? (now_ns - asked->since_ns) / 1000000
		: 0;
	refusal->error = error;
	refusal->log_error = daemon->host.journal.write_err;
	refusal->backend = daemon->host.backend;
	refusal->deed = asked->deed;
	refusal->dir = asked->dir;
	refusal->lost = asked->lost;
	refusal->lost_by = asked->lost_by;
	refusal->name_len = asked->name ? strlen(asked->name) : 0;
	text_keep(refusal->name, sizeof(refusal->name), asked->name, refusal->name_len);
	text_keep(refusal->said, SAID_MAX, asked->said, asked->said ? asked->size : 0);
	refusal->range = asked->range;
	obstacle_note(daemon, refusal);
	if (asked->blocker && refusal->obstacle.kind == OBSTACLE_HOLD)
		blocker_note(asked->blocker, &refusal->obstacle);
	if (daemon->host.backend->host_name &&
		(refusal->obstacle.kind == OBSTACLE_HOLD ||
			refusal->obstacle.kind == OBSTACLE_WAITER ||
			refusal->obstacle.kind == OBSTACLE_COOLDOWN))
		host_note(daemon, &refusal->obstacle);
}

void refuse(fuse_req_t req, int error, const struct asked *asked)
{
	if (error) /* before the reply: the process may end with it */
		refusal_note(fuse_req_userdata(req), fuse_req_ctx(req), error, asked);
	fuse_reply_err(req, error);
}

void refuse_inode(fuse_req_t req, int error, enum deed deed, uint64_t number)
{
	const struct daemon *daemon = fuse_req_userdata(req);
	const struct inode *inode =
		number >= INODE_FIRST ? inode_find(&daemon->inodes, number) : NULL;
	const struct asked asked = {.deed = deed,
		.dir = inode ? inode->dir : INODE_ROOT,
		.name = inode ? inode->text : inode_fixed_name(number)};

	refuse(req, error, &asked);
}

void refusal_forget(fuse_req_t req)
{
	const struct daemon *daemon = fuse_req_userdata(req);
	const int32_t tid = fuse_req_ctx(req)->pid;

	if (tid > 0 && daemon->refusals && daemon->refusals[tid % REFUSALS].tid == tid)
		daemon->refusals[tid % REFUSALS].at_ns = 0;
}

/* The asking process and its ancestors. The first `near` of them are in its session. */
struct reader {
	struct process_id family[FAMILY_MAX];
	size_t count, near;
};

static void reader_init(struct reader *reader, int32_t tid)
{
	const pid_t session = tid > 0 ? getsid(tid) : -1;

	reader->count = process_family(tid, reader->family, FAMILY_MAX);
	reader->near = 0;
	while (reader->near < reader->count && session > 0 &&
		getsid(reader->family[reader->near].pid) == session)
		reader->near++;
}

/* Returns how far the refusal is from the reader, in generations; `count` if it does not concern it. */
static size_t refusal_distance(const struct refusal *refusal, const struct reader *reader)
{
	for (size_t i = 0; i < reader->count; i++)
		for (size_t j = 0; j < (i < reader->near ? KIN : 1); j++)
			if (process_same(reader->family[i], refusal->kin[j]))
				return i;
	return reader->count;
}

const struct refusal *refusal_find(fuse_req_t req)
{
	const struct daemon *daemon = fuse_req_userdata(req);
	const struct fuse_ctx *ctx = fuse_req_ctx(req);
	const struct refusal *found = NULL;
	const uint64_t now_ns = clock_mono();
	struct reader reader;

	reader_init(&reader, ctx->pid);
	for (size_t i = 0, nearest = reader.count; daemon->refusals && i < REFUSALS; i++) {
		const struct refusal *refusal = &daemon->refusals[i];
		size_t distance;

		if (!refusal->at_ns || refusal->uid != ctx->uid ||
			now_ns - refusal->at_ns > KEEP_NS)
			continue;
		distance = refusal_distance(refusal, &reader);
		if (distance == 0 && refusal->tid == ctx->pid)
			return refusal;
		if (distance < nearest ||
			(found && distance == nearest && refusal->at_ns > found->at_ns)) {
			found = refusal;
			nearest = distance;
		}
	}
	return found;
}
