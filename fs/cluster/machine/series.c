/* Decides when the next incremental checkpoint (delta) is due, which files it includes, and which older deltas stay in
 * etcd. See series.h. */
#include <stdlib.h>
#include <sys/param.h>

#include "core/state/node.h"
#include "machine.h"

/* The basic distance between two deltas is machine::checkpoint_work / DELTAS. */
#define DELTAS 4
#define FILE_COST 256 /* estimated bytes of a file in a delta, without its contents */
#define JOB_COST 512  /* more than the bytes of a job's record in a delta */
/* Storing a file's attributes takes about as long as storing this many bytes. */
#define FILE_WORK 512
/* Each claim delays the next delta by this many bytes of log, because every delta contains all claims. */
#define CLAIM_WORK 512
/* Reading one more delta in a load costs as much as machine::checkpoint_work / DELTA_PART bytes. */
#define DELTA_PART 64
/* Each session beyond this number delays the next delta as much as a claim does. */
#define CROWD 64
#define COMPACT_NS (60000 * MS)
#define REACH_NS (300000 * MS)

static uint64_t used_of(const struct machine *machine, enum limit limit)
{
	const struct room room = change_room(machine->engine, 0, limit);

	return room.total - room.free + room.excused;
}

uint64_t files_cost(const struct machine *machine)
{
	return used_of(machine, LIMIT_FILES) * FILE_COST + used_of(machine, LIMIT_SPACE) * 1024;
}

static struct stamp stamp_now(const struct machine *machine)
{
	return (struct stamp){machine->count, machine->series.cost};
}

static void range_add(struct machine *machine, struct dirty range)
{
	array_add(&machine->series.ranges, range);
	machine->starved |= machine->series.ranges.failed;
}

void series_touch(struct machine *machine, uint64_t number, uint64_t from, uint64_t to)
{
	const struct file_delta_span *span = file_delta_span_find(&machine->series, number);

	if (span && span->summed && from < span->summed->len)
		span->summed->len = 0;
	if (rules_of(machine)->deltas)
		range_add(machine, (struct dirty){number, from, to});
}

/* Marks a file's attributes and names as changed. Skips the fixed folders such as run/ and files/, since every delta
 * has their times anyway. */
static void attributes_touch(struct machine *machine, uint64_t number)
{
	if (number >= NODE_FIRST)
		range_add(machine, (struct dirty){.number = number});
}

static void location_touch(struct machine *machine, const struct location *place)
{
	const struct node *folder = node_find(machine->engine, place->folder);
	const struct dentry *entry = folder ? entry_find(folder, place->name) : NULL;

	if (folder)
		attributes_touch(machine, folder->number);
	if (entry)
		attributes_touch(machine, entry->node->number);
}

void series_note(struct machine *machine, const struct record *record)
{
	const struct change *change = &record->change;

	if (!rules_of(machine)->deltas)
		return;
	machine->checkpoint.work += FILE_WORK;
	attributes_touch(machine, change->node);
	location_touch(machine, &change->at);
	location_touch(machine, &change->to);
	if (record->kind != RECORD_CREATE)
		return;
	range_add(machine, (struct dirty){change->node, 0, change->size});
	machine->starved |=
		!file_delta_span_stamp(&machine->series, change->node, stamp_now(machine));
}

/* Returns by how many bytes of log the session table delays the next delta. Every delta contains all sessions, and
 * files may keep thousands of ended ones in the table. */
static uint64_t sessions_work(const struct machine *machine)
{
	const size_t count = machine->sessions.count;

	return count > CROWD ? (count - CROWD) * CLAIM_WORK : 0;
}

/* Returns by how many bytes of log the records of jobs delay the next delta, which has to contain them all. The result
 * is capped, so that the log between two deltas stays within etcd's quota. */
static uint64_t jobs_work(const struct machine *machine)
{
	const uint64_t count = MIN(used_of(machine, LIMIT_JOBS), 2 * JOBS_OF_ALL);

	return machine->checkpoint_work * count / JOBS_OF_ALL;
}

/* While the last delta is not stored yet, the distance grows with that delta's size. Without this, each delta could
 * become due before the previous one is stored. Growth of the files adds to the distance too, because a delta would
 * only copy data that the log already has, and much of that data is soon deleted again. */
uint64_t series_distance(const struct machine *machine)
{
	const uint64_t pending = machine->series.pending;
	const uint64_t claims = used_of(machine, LIMIT_HOLDS) + used_of(machine, LIMIT_WAITERS) +
		used_of(machine, LIMIT_LEASES) + used_of(machine, LIMIT_FREEZES);
	const uint64_t files = files_cost(machine), before = machine->series.files;
	const uint64_t grown = files > before ? files - before : 0;

	return claims * CLAIM_WORK + sessions_work(machine) + jobs_work(machine) +
		2 * MIN(grown, machine->checkpoint_work) +
		(pending ? machine->checkpoint_work + 2 * pending
			 : machine->checkpoint_work / DELTAS);
}

static int range_compare(const void *left, const void *right)
{
	const struct dirty *a = left, *b = right;

	if (a->number != b->number)
		return a->number < b->number ? -1 : 1;
	return a->from < b->from ? -1 : a->from > b->from;
}

/* Cuts a range off at the end of its file. Drops the delta span of a file that is gone. */
static void range_clip(struct machine *machine, struct dirty *range)
{
	const struct node *node = node_find(machine->engine, range->number);

	if (!node)
		file_delta_span_drop(&machine->series, range->number);
	if (node && range->to > node->size)
		range->to = node->size;
	if (!node || range->from >= range->to)
		range->from = range->to = 0;
}

/* Sorts the changed ranges, and merges those that overlap or touch. Sets series::sealed to their number, and
 * series::pending to the estimated size of the delta. */
static void ranges_merge(struct machine *machine)
{
	struct series *series = &machine->series;
	const size_t count = series->ranges.count;
	struct dirty *ranges = series->ranges.at, *last = NULL;

	series->sealed = 0;
	series->pending = 1;
	if (count == 0)
		return;
	qsort(ranges, count, sizeof(*ranges), range_compare);
	for (size_t i = 0; i < count; i++) {
		const struct dirty range = ranges[i];

		if (!last || last->number != range.number || last->to < range.from)
			*(last = &ranges[series->sealed++]) = range;
		else if (last->to < range.to)
			last->to = range.to;
	}
	series->ranges.count = series->sealed;
	for (size_t i = 0; i < series->sealed; i++)
		series->pending += ranges[i].to - ranges[i].from +
			(i && ranges[i - 1].number == ranges[i].number ? 0 : FILE_COST);
}

static void all_take(struct machine *machine)
{
	machine->series.moving.number = 0;
	for (const struct node *node = node_after(machine->engine, NODE_ROOTS); node;
		node = node_after(machine->engine, node->number)) {
		range_add(machine, (struct dirty){node->number, 0, node->size});
		machine->starved |=
			!file_delta_span_stamp(&machine->series, node->number, stamp_now(machine));
	}
}

/* Adds up to `most` bytes of an old file to the next delta, and returns the cost in bytes. A large file is spread over
 * several deltas, starting from its end, since anything appended later counts as changed anyway. */
static uint64_t file_take(struct machine *machine, const struct node *node, uint64_t most)
{
	struct series *series = &machine->series;

	if (series->moving.number != node->number) {
		series->moving.number = node->number;
		series->moving.left = node->size;
		series->moving.began = stamp_now(machine);
	}
	const uint64_t to = series->moving.left < node->size ? series->moving.left : node->size;
	const uint64_t from = series->moving.left = to > most ? to - most : 0;

	range_add(machine, (struct dirty){node->number, from, to});
	if (from == 0) {
		file_delta_span_stamp(series, node->number, series->moving.began);
		series->moving.number = 0;
	}
	return to - from + FILE_WORK;
}

/* Returns how many more bytes of old files a delta takes along because it has the records of jobs. A quiet cluster does
 * little work between two deltas, so it would otherwise keep hundreds of them, each with megabytes of records. */
static uint64_t jobs_cost(const struct machine *machine)
{
	return rules_of(machine)->more_watches ? used_of(machine, LIMIT_JOBS) * JOB_COST : 0;
}

/* Stores the oldest files again in the next delta, so that a load needs fewer old deltas. Does so only while the deltas
 * to load are more than twice the size of the files plus machine::checkpoint_work, and adds only about as many bytes as
 * the work since the last checkpoint, plus jobs_cost() (rule "floor" in ../README.md). */
static void oldest_take(struct machine *machine)
{
	const uint64_t allowed = 2 * files_cost(machine) + machine->checkpoint_work;
	const uint64_t most = machine->checkpoint.work + jobs_cost(machine);
	const struct series *series = &machine->series;
	const struct file_delta_span *span;

	for (uint64_t taken = 0; taken < most && (span = file_delta_span_oldest(series)) &&
		series->cost - span->stamp.cost > allowed;)
		taken += file_take(machine, node_find(machine->engine, span->number), most - taken);
}

/* A delta normally has the changed ranges of files, plus some of the oldest files. The first delta has no base, so it
 * has all files (rule "delta" in ../README.md). */
void series_seal(struct machine *machine, bool whole)
{
	struct series *series = &machine->series;

	array_each(range, &series->ranges)
		range_clip(machine, range);
	if (whole || !series->floor)
		all_take(machine);
	else
		oldest_take(machine);
	ranges_merge(machine);
	series->floor = file_delta_span_oldest(series) ? file_delta_span_oldest(series)->stamp.count
						       : machine->count;
	series->work += machine->checkpoint.work;
	series->files = files_cost(machine);
}

/* The stored delta becomes the base of the next one, so its ranges no longer count as changed (rule "delta"
 * in ../README.md). */
void series_store(struct machine *machine, const struct checkpoint_ref *mark)
{
	struct series *series = &machine->series;
	const struct stored stored = {
		*mark, series->floor, series->work, machine->checkpoint.time_ns};
	const struct stored *kept;

	if (!series->pending || mark->count != machine->checkpoint.count)
		return;
	array_shift(&series->ranges, series->sealed);
	series->sealed = series->pending = 0;
	series->cost += mark->size + machine->checkpoint_work / DELTA_PART;
	array_add(&series->stored, stored);
	machine->starved |= series->stored.failed;
	if ((kept = series_behind(machine, REACH_KEPT)))
		array_shift(&series->stored, (size_t)(kept - series->stored.at));
}

const struct stored *series_base(const struct series *series)
{
	const size_t count = series->stored.count;

	return count ? &series->stored.at[count - 1] : NULL;
}

/* The distance grows with the size of the files. Large files take long to load, and the batches after the checkpoint
 * must still be in etcd afterwards (rule "floor" in ../README.md). */
const struct stored *series_behind(const struct machine *machine, enum reach reach)
{
	const struct series *series = &machine->series;
	const uint64_t work = reach * (machine->checkpoint_work + files_cost(machine) / 2);

	for (size_t i = series->stored.count; i-- > 0;) {
		const struct stored *stored = &series->stored.at[i];

		if (series->work - stored->work >= work ||
			machine->checkpoint.time_ns - stored->time_ns >= reach * REACH_NS)
			return stored;
	}
	return NULL;
}

/* A compaction is due each time the cluster's time passes a multiple of COMPACT_NS, or series::work passes a multiple
 * of `work`. `work` grows with the size of the files, because a compaction reads all keys of etcd, and large files need
 * many keys (rule "confirmed-checkpoint" in ../README.md). */
bool series_compacts(const struct machine *machine)
{
	const struct stored *base = series_base(&machine->series);
	const uint64_t work = 1 + machine->checkpoint_work + files_cost(machine) / 4;

	return !base || base->work / work != machine->series.work / work ||
		base->time_ns / COMPACT_NS != machine->checkpoint.time_ns / COMPACT_NS;
}
