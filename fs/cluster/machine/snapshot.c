/* Decides when a checkpoint is due, and encodes and decodes the replicated state as a checkpoint. See machine.h.
 *
 * The encoding is that of pack.h. The fields come in this order, as in machine_pack():
 *
 *	since version 2 of the rules: the files that changed, see delta.c
 *	the position in the log, the number and hash of the last audit line, the time and the epoch
 *	the sessions with their requests' results, and the pending breaks of holds
 *	the engine as bytes, see core/restore/replica.c
 *	version 1: the contents of all files
 *	the files that await deletion
 *	since version 2: the corrections of the wall clocks, the series of checkpoints, and the tombstones
 *	since version 3: machine::dated
 *	since version 5: machine::unmeasured */
#include <stdlib.h>

#include "core/state/node.h"
#include "machine.h"

/* Under version 1 of the rules, each file adds this many bytes to the distance between checkpoints. */
#define WORK_FILE 1024
#define CHECKPOINT_NS (600000 * MS)
/* A checkpoint is also due after this many revisions of etcd, including those of other programs. */
#define CHECKPOINT_REVISIONS 100000

/* Returns how many bytes of log make a checkpoint due under version 1 of the rules. The distance grows with the files,
 * so that a checkpoint is due when replaying the log costs more than loading a checkpoint. */
static uint64_t whole_distance(const struct machine *machine)
{
	const struct room files = change_room(machine->engine, 0, LIMIT_FILES);
	const struct room space = change_room(machine->engine, 0, LIMIT_SPACE);

	return machine->checkpoint_work + (uint64_t)(files.total - files.free) * WORK_FILE +
		(uint64_t)(space.total - space.free) * 1024;
}

static bool checkpoint_is_due(const struct machine *machine)
{
	return machine->checkpoint.work >=
		(rules_of(machine)->deltas ? series_distance(machine) : whole_distance(machine)) ||
		machine->now.mono_ns - machine->checkpoint.time_ns >= CHECKPOINT_NS ||
		machine->revision - machine->checkpoint.revision >= CHECKPOINT_REVISIONS;
}

void checkpoint_set(struct machine *machine, bool whole)
{
	if (rules_of(machine)->deltas && !machine->starved)
		series_seal(machine, whole);
	machine->checkpoint.count = machine->count;
	machine->checkpoint.time_ns = machine->now.mono_ns;
	machine->checkpoint.revision = machine->revision;
	machine->checkpoint.work = 0;
}

/* The sender of the batch that makes a checkpoint due has to store that checkpoint. A BATCH_STORED has no sender, so it
 * never makes a checkpoint due. */
void checkpoint_decide(struct machine *machine, const struct batch *batch)
{
	const bool asked = batch->kind == BATCH_ASK || batch->asks;

	if (batch->kind == BATCH_STORED)
		series_store(machine, &batch->stored);
	else if (asked || checkpoint_is_due(machine))
		checkpoint_set(machine, asked);
}

/* Writes or reads a number of items. Each item takes at least a byte, so a reader rejects a number above the bytes that
 * are left. */
static size_t count_pack(struct pack *pack, size_t count)
{
	return pack_number(pack, count, (size_t)(pack->end - pack->at));
}

/* Writes or reads the length of an array. When reading, also allocates that many items and zeroes them. */
#define array_pack(pack, array)                                                                    \
	do {                                                                                       \
		const size_t count_ = count_pack(pack, (array)->count);                            \
		if ((pack)->out || count_ == 0)                                                    \
			break;                                                                     \
		if (array_reserve(array, count_))                                                  \
			memset((array)->at, 0, ((array)->count = count_) * sizeof(*(array)->at));  \
		else                                                                               \
			(pack)->bad = true;                                                        \
	} while (0)

static void pins_pack(struct pack *pack, struct text *pins)
{
	const size_t len = count_pack(pack, pins->len);

	if (!pack->out && len && text_reserve(pins, len))
		memset(pins->data, 0, pins->len = len);
	pack->bad |= pins->len != len;
	for (size_t i = 0; i < pins->len; i++)
		PACK(pack, ((unsigned char *)pins->data)[i]);
}

static void session_pack(struct pack *pack, struct session *session)
{
	session_id_pack(pack, &session->id);
	card_pack(pack, &session->card);
	report_pack(pack, &session->report);
	PACK(pack, session->number);
	PACK(pack, session->serial);
	PACK(pack, session->joined);
	PACK(pack, session->last);
	PACK(pack, session->ended);
	PACK(pack, session->last_ns);
	PACK(pack, session->wall_lead_ms);
	pack->bad |= session->wall_lead_ms < -LEAD_MAX || session->wall_lead_ms > LEAD_MAX;
	pins_pack(pack, &session->pins);
	array_pack(pack, &session->outcomes);
	array_each(outcome, &session->outcomes) {
		PACK(pack, outcome->ticket);
		PACK(pack, outcome->count);
		PACK_UP_TO(pack, outcome->err, ERR_CANCELLED);
		PACK(pack, outcome->value);
	}
}

static void pending_break_pack(struct pack *pack, struct pending_break *pending)
{
	PACK(pack, pending->claim);
	PACK(pack, pending->uid);
	PACK(pack, pending->host);
	PACK(pack, pending->pid);
}

/* Writes or reads the lock engine's state. If `delta` is true, leaves out the files, which a delta stores
 * separately. */
static void engine_pack(struct pack *pack, struct machine *machine, bool delta)
{
	struct text saved = {0};
	struct bytes bytes;

	if (pack->out && text_reserve(&saved, 1))
		(delta ? engine_save_rest : engine_save)(machine->engine, &saved);
	bytes = (struct bytes){saved.data, saved.len};
	pack_bytes(pack, &bytes);
	pack->bad |= saved.failed;
	text_finish(&saved);
	if (!pack->out && !pack->bad)
		pack->bad = !engine_load_rest(machine->engine, bytes.data, bytes.len);
}

static void contents_pack(struct pack *pack, struct node *node)
{
	struct bytes bytes = {node->contents, node->size};

	pack_bytes(pack, &bytes);
	if (pack->out || node->size == 0)
		return;
	if (bytes.len == node->size && (node->contents = malloc(bytes.len)))
		memcpy(node->contents, bytes.data, bytes.len);
	else
		pack->bad = true;
}

static void files_pack(struct pack *pack, struct machine *machine, bool delta)
{
	const uint64_t last = delta ? NODE_ROOTS : NODE_LAST;

	for (struct node *node = NULL;
		(node = node_after(machine->engine, node ? node->number : 0)) &&
		node->number <= last;) {
		if (node->number == NODE_DECLARED && !rules_of(machine)->declarations)
			continue;
		contents_pack(pack, node);
		if (node->number < NODE_FIRST) /* the engine does not save the roots themselves */
			node->ctime_ns = PACK(pack, node->mtime_ns);
	}
	array_pack(pack, &machine->delete_pending);
	for (size_t i = 0; i < machine->delete_pending.count && !pack->bad; i++) {
		struct node **node = &machine->delete_pending.at[i];

		*node = node_find(
			machine->engine, pack_number(pack, *node ? (*node)->number : 0, NODE_LAST));
		pack->bad |= !*node || (*node)->number < NODE_FIRST ||
			(!pack->out && (*node)->delete_pending);
		if (!pack->bad && PACK(pack, (*node)->delete_pending) == 0)
			pack->bad = true;
	}
}

static void wall_pack(struct pack *pack, struct machine *machine)
{
	PACK(pack, machine->shifted);
	sessions_all(session, machine) {
		PACK_UP_TO(pack, session->shift_ms, LEAD_MAX);
		session->unlogged = PACK(pack, session->doubt_ns) != 0;
	}
}

/* Writes or reads what version 2 of the rules added to the session table: each session's `ephemeral` flag, and the
 * tombstones. */
static void departures_pack(struct pack *pack, struct machine *machine)
{
	sessions_all(session, machine)
		PACK_UP_TO(pack, session->ephemeral, 1);
	array_pack(pack, &machine->tombstones);
	array_each(tombstone, &machine->tombstones) {
		session_id_pack(pack, &tombstone->id);
		PACK(pack, tombstone->serial);
		PACK(pack, tombstone->joined);
		PACK(pack, tombstone->ended);
		PACK_UP_TO(pack, tombstone->ended_ns, CLOCK_MAX);
	}
}

static void series_pack(struct pack *pack, struct series *series)
{
	PACK(pack, series->pending);
	PACK(pack, series->floor);
	PACK(pack, series->work);
	PACK(pack, series->cost);
	if (PACK(pack, series->moving.number)) {
		PACK(pack, series->moving.left);
		stamp_pack(pack, &series->moving.began);
	}
	array_pack(pack, &series->stored);
	array_each(stored, &series->stored) {
		checkpoint_ref_pack(pack, &stored->mark);
		PACK(pack, stored->floor);
		PACK(pack, stored->work);
		PACK(pack, stored->time_ns);
	}
}

/* Returns true if each loaded file has a struct file_delta_span, which shows that the file came from a delta. A
 * checkpoint is invalid if a file appears only in the engine's saved state. */
static bool files_have_spans(const struct machine *machine)
{
	for (const struct node *node = node_after(machine->engine, NODE_ROOTS); node;
		node = node_after(machine->engine, node->number))
		if (!file_delta_span_find(&machine->series, node->number))
			return false;
	return true;
}

/* Writes or reads the number and hash of the last audit line. A reader checks the form of the hash, because the hash is
 * copied into the next audit line without escaping. */
static void head_pack(struct pack *pack, struct chain_head *head)
{
	PACK(pack, head->seq);
	pack_string(pack, head->h, sizeof(head->h));
	if (!pack->out && strspn(head->h, "0123456789abcdef") != CHAIN_HEX &&
		strcmp(head->h, "GENESIS") != 0)
		pack->bad = true;
}

static void machine_pack(struct pack *pack, struct machine *machine, bool delta)
{
	PACK(pack, machine->count);
	PACK(pack, machine->revision);
	PACK(pack, machine->last);
	PACK(pack, machine->history);
	PACK(pack, machine->anchor.count);
	PACK(pack, machine->anchor.time_ns);
	PACK(pack, machine->anchor.host);
	head_pack(pack, &machine->chain.head);
	machine->now.boot_ns = PACK_UP_TO(pack, machine->now.mono_ns, CLOCK_MAX);
	PACK_UP_TO(pack, machine->now.wall_ms, WALL_MAX);
	PACK(pack, machine->epoch);
	PACK(pack, machine->quiet_ns);
	PACK(pack, machine->configured);
	PACK(pack, machine->last_number);
	PACK(pack, machine->forgotten);
	/* A checkpoint must name its own last batch here. With another number, a later batch could seem to make a delta
	 * due for which series_seal() has not run. */
	if (PACK(pack, machine->checkpoint.count) != machine->count && !pack->out)
		pack->bad = true;
	PACK(pack, machine->checkpoint.time_ns);
	PACK(pack, machine->checkpoint.revision);
	PACK(pack, machine->checkpoint.work);
	array_pack(pack, &machine->sessions);
	array_each(session, &machine->sessions)
		session_pack(pack, session);
	array_pack(pack, &machine->pending_breaks);
	array_each(pending, &machine->pending_breaks)
		pending_break_pack(pack, pending);
	engine_pack(pack, machine, delta);
	files_pack(pack, machine, delta);
	if (delta) {
		wall_pack(pack, machine);
		series_pack(pack, &machine->series);
		departures_pack(pack, machine);
	}
	if (rules_of(machine)->credits)
		PACK(pack, machine->dated);
	if (rules_of(machine)->unmeasured) {
		PACK(pack, machine->unmeasured.count);
		PACK(pack, machine->unmeasured.dated);
	}
}

void machine_save(struct machine *machine, struct text *out)
{
	const bool delta = rules_of(machine)->deltas;
	struct pack pack = {.out = out};

	if (delta)
		delta_write(machine, out);
	machine_pack(&pack, machine, delta);
	out->failed |= pack.bad;
}

bool machine_load(struct machine *machine, struct bytes bytes, struct bytes bases)
{
	const bool delta = is_delta(bytes);
	struct pack pack = pack_reader(bytes);

	if (delta)
		deltas_read(machine, &pack, bases);
	if (!pack.bad)
		machine_pack(&pack, machine, delta);
	table_index(machine);
	if (!pack.bad)
		charges_update(machine);
	if (delta)
		machine->series.files = files_cost(machine);
	return !pack.bad && delta == rules_of(machine)->deltas &&
		(!delta || files_have_spans(machine));
}
