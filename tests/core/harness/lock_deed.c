/* See lock_deed.h. */
#include "lock_deed.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "deed.h"
#include "teller.h"

static struct location place_of(const struct world *world, const char *path)
{
	struct location at = {.folder = *path == 'r' ? NODE_RUN : NODE_FILES};

	for (;;) {
		path = strchr(path, '/') + 1;
		snprintf(at.name, sizeof(at.name), "%.*s", (int)strcspn(path, "/"), path);
		if (!strchr(path, '/'))
			return at;
		at.folder = entry_find(node_find(world->engine, at.folder), at.name)->node->number;
	}
}

static void changes(struct world *world, enum record_kind kind, struct change change)
{
	char owner[OWNER_MAX + 1];
	struct event event = {.kind = EVENT_CHANGE,
		.record = kind,
		.change = &change,
		.who = actor_of("root", owner)};

	event.id = request_add(world, &event, "root", "file");
	world_step(world, &event);
}

uint64_t creates(struct world *world, const char *path, enum node_type type)
{
	const uint64_t number = node_next(world->engine);

	changes(world, RECORD_CREATE, (struct change){.type = type, .at = place_of(world, path)});
	return number;
}

struct world *world_with_file(void)
{
	struct world *world = world_suspicious();

	creates(world, "run/x", NODE_FILE);
	return world;
}

void moves(struct world *world, const char *from, const char *to)
{
	tell(world, "root > rename %s %s", from, to);
	changes(world, RECORD_RENAME,
		(struct change){.at = place_of(world, from), .to = place_of(world, to)});
}

void exchanges(struct world *world, const char *from, const char *to)
{
	tell(world, "root > exchange %s %s", from, to);
	changes(world, RECORD_RENAME,
		(struct change){
			.at = place_of(world, from), .to = place_of(world, to), .exchange = 1});
}

void links(struct world *world, uint64_t file, const char *path)
{
	tell(world, "root > link %s", path);
	changes(world, RECORD_LINK, (struct change){.node = file, .at = place_of(world, path)});
}

void unlinks(struct world *world, const char *path)
{
	tell(world, "root > remove %s", path);
	changes(world, RECORD_REMOVE, (struct change){.at = place_of(world, path), .open = 1});
}

static struct event event_of(struct opened fd, enum hold_kind kind, char owner[OWNER_MAX + 1])
{
	const struct actor who = actor_of(fd.who, owner);

	if (kind != HOLD_FCNTL)
		fd.start = fd.tail = 0;
	return (struct event){.who = who,
		.hold = kind,
		.locker = {fd.file, fd.handle, who.uid, fd.start, fd.tail}};
}

void locker_fill(const struct request *request, struct event *event, struct spec *spec)
{
	if (!hold_is_on_file(request->hold))
		return;
	event->hold = request->hold;
	event->locker = request->locker;
	strcpy(spec->names, OTHER_NAME);
}

uint64_t locks(struct world *world, struct opened fd, enum hold_kind kind, const char *how)
{
	char owner[OWNER_MAX + 1], parent[OWNER_MAX + 1];
	struct event event = event_of(fd, kind, owner);
	const struct process_id family = actor_of(fd.parent ? fd.parent : fd.who, parent).process;
	const bool shared = strstr(how, "shared");
	struct request *request;
	struct spec spec;

	event.id = request_add(world, &event, fd.who, "file");
	request = &world->requests[event.id - 1];
	request->hold = kind;
	request->locker = event.locker;
	snprintf(request->spec, sizeof(request->spec), "file%" PRIu64 "@frozen=wait%s%s", fd.file,
		shared ? ",shared" : "", strstr(how, "try") ? ",try" : "");
	comes_back(world, fd.who, request->spec, 0);
	event.spec = spec_of(request->spec, &spec);
	event.family = &family;
	event.relatives = shared;
	locker_fill(request, &event, &spec);
	tell(world, "%s > %s %s%s", fd.who, hold_word(kind), how, bytes_told(&event.locker));
	world_step(world, &event);
	return event.id;
}

/* Sends an EVENT_UNLOCK. The daemon skips it unless file_has_locks(), so that must predict whether a hold ends. */
static void unlock_send(
	struct world *world, struct opened fd, enum hold_kind kind, enum unlock unlock, int signal)
{
	char owner[OWNER_MAX + 1];
	struct event event = event_of(fd, kind, owner);
	const size_t records = world->fx.n_records;
	const bool batching = world->batching;
	/* Another step function may move the caller to another host, and leftovers have records of their own. */
	const bool predictable = world->step == engine_step && engine_deadline(world->engine) != 0;
	bool ends;

	event.kind = EVENT_UNLOCK;
	event.unlock = unlock;
	event.reason = signal ? REASON_KILLED : REASON_NONE;
	event.signal = signal;
	if (unlock != UNLOCK_RELEASE)
		event.id = request_add(world, &event, fd.who, "file");
	ends = file_has_locks(world->engine, &event);
	world_begin(world);
	world_step(world, &event);
	if (predictable && ends != (world->fx.n_records > records)) /* it was refused or ignored */
		CHECK(ends && (fd.start || fd.tail) &&
			(world->fx.answers[world->fx.n_answers - 1].err != OK ||
				world->settings.rules == 1));
	if (!batching)
		world_commit(world);
}

void unlocks(struct world *world, struct opened fd, enum hold_kind kind)
{
	tell(world, "%s > %s unlock%s", fd.who, hold_word(kind),
		bytes_told(&(struct locker){.start = fd.start, .tail = fd.tail}));
	unlock_send(world, fd, kind, UNLOCK_CALL, 0);
}

void closes_one(struct world *world, struct opened fd)
{
	tell(world, "%s > close a descriptor", fd.who);
	fd.start = fd.tail = 0;
	fd.handle = 0; /* the daemon names only the owner */
	unlock_send(world, fd, HOLD_FCNTL, UNLOCK_FLUSH, 0);
}

void closes_last(struct world *world, struct opened fd, int signal)
{
	tell(world, "%s > close the last descriptor", fd.who);
	unlock_send(world, fd, HOLD_OPEN, UNLOCK_RELEASE, signal);
}

bool fenced(const struct world *world, struct opened fd)
{
	return file_fenced(
		world->engine, 0, &(struct locker){.file = fd.file, .handle = fd.handle});
}

uint64_t blocker(const struct world *world, struct opened fd, enum mode mode)
{
	char owner[OWNER_MAX + 1];
	const struct spec spec = {.mode = mode};
	struct event event = event_of(fd, HOLD_FCNTL, owner);

	event.spec = &spec;
	return file_blocker(world->engine, &event);
}
