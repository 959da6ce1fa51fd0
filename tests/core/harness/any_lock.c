/* Generates random flock(2) and fcntl(2) operations. A few processes share a few open files, so that all kinds of lock
 * conflict with each other. See any_lock.h. */
#include "any_lock.h"

#include "lock_deed.h"

#define NEWEST 300 /* requests that are searched for one to end */
#define HANDLES 3
#define ANY(array, seed) (array)[check_random(seed) % (sizeof(array) / sizeof((array)[0]))]

static const char *const paths[] = {"run/a", "run/b+\"c\" %@\xff\n"};
static const char *const threads[] = {"u6", "u6/2", "u9", "u9/2", "u7", "v7"};
static const char *const hows[] = {"exclusive", "exclusive,try", "shared", "shared", "shared,try"};
static const enum hold_kind kinds[] = {HOLD_FLOCK, HOLD_FCNTL};

/* Returns a copy of the oldest recent request on a file that passes a test. Its id is 0 if there is none. */
static struct request oldest(const struct world *w, bool (*test)(const struct engine *, uint64_t))
{
	for (size_t i = w->n_requests > NEWEST ? w->n_requests - NEWEST : 0; i < w->n_requests; i++)
		if (hold_is_on_file(w->requests[i].hold) && test(w->engine, w->requests[i].id))
			return w->requests[i];
	return (struct request){0};
}

/* Ends a wait or a hold. This also reaches the files that were removed. */
static void ends_any(struct world *w, uint64_t dice)
{
	const struct request request = oldest(w, dice % 4 < 2 ? engine_waits : engine_holds);
	struct record hold;

	if (!request.id)
		return;
	if (!engine_hold(w->engine, request.id, &hold))
		interrupted_id(w, request.id);
	else if (dice % 2)
		breaks(w, "root", hold.names, hold.token);
	else
		closes_last(w,
			(struct opened){.who = request.who,
				.file = hold.locker.file,
				.handle = hold.locker.handle},
			9);
}

static void path_changes_any(struct world *w, uint64_t file, uint64_t seed)
{
	const char *path = ANY(paths, &seed), *other = ANY(paths, &seed);

	switch (check_random(&seed) % 12) {
	case 0: moves(w, path, other); break;
	case 1: unlinks(w, path); break;
	case 2:
	case 3: exchanges(w, path, other); break;
	case 4:
	case 5: links(w, file, path); break;
	case 6: freezes(w, "root", path, "100ms"); break;
	case 7: unfreezes(w, "root", path); break;
	default: creates(w, path, NODE_FILE);
	}
}

static struct opened part_any(struct opened fd, uint64_t dice)
{
	const uint64_t first = dice % ANY_BYTES, last = first + dice / 100 % 3;

	return part(fd, first, last < ANY_BYTES - 1 ? last : INT64_MAX);
}

void locks_any(struct world *w, uint64_t seed)
{
	const struct node *node = node_at(w->engine, ANY(paths, &seed));
	const enum hold_kind kind = ANY(kinds, &seed);
	const uint64_t dice = check_random(&seed) % 20;
	struct opened fd = {.who = ANY(threads, &seed), .file = node ? node->number : OTHER_FILE};

	fd.handle = 1 + check_random(&seed) % HANDLES;
	fd.parent = ANY(threads, &seed);
	if (kind == HOLD_FCNTL && check_random(&seed) % 2)
		fd = part_any(fd, check_random(&seed));
	if (dice < 9)
		locks(w, fd, kind, ANY(hows, &seed));
	else if (dice < 11)
		unlocks(w, fd, kind);
	else if (dice < 12)
		closes_one(w, fd);
	else if (dice < 14)
		closes_last(w, fd, 0);
	else if (dice < 19)
		ends_any(w, check_random(&seed));
	else if (!w->batching) /* a change takes effect only when its batch is logged */
		path_changes_any(w, fd.file, seed);
}
