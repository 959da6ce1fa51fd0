/* The machine as bytes, for a checkpoint. See machine.h. */
#include <stdlib.h>

#include "core/state/node.h"
#include "machine.h"

/* Writes or reads the length of an array. A reader gets so many items of zeros. */
static size_t array_pack(struct pack *pack, struct text *array, size_t size)
{
	const size_t count = pack_number(pack, array->len / size, (size_t)(pack->end - pack->at));

	if (pack->out || count == 0)
		return count;
	if (count > SIZE_MAX / size || !text_reserve(array, count * size)) {
		pack->bad = true;
		return 0;
	}
	memset(array->data, 0, array->len = count * size);
	return count;
}

static void session_pack(struct pack *pack, struct session *session)
{
	session_id_pack(pack, &session->id);
	card_pack(pack, &session->card);
	report_pack(pack, &session->report);
	PACK(pack, session->number);
	PACK(pack, session->slot);
	PACK(pack, session->joined);
	PACK(pack, session->last);
	PACK(pack, session->ended);
	PACK(pack, session->last_ns);
	PACK(pack, session->wall_lead_ms);
	pack->bad |= session->wall_lead_ms < -LEAD_MAX || session->wall_lead_ms > LEAD_MAX;
	for (size_t i = 0, n = array_pack(pack, &session->pins, 1); i < n; i++)
		PACK(pack, *ARRAY_AT(&session->pins, unsigned char, i));
	for (size_t i = 0, n = array_pack(pack, &session->outcomes, sizeof(struct outcome)); i < n;
		i++) {
		struct outcome *outcome = ARRAY_AT(&session->outcomes, struct outcome, i);

		PACK(pack, outcome->ticket);
		PACK(pack, outcome->count);
		PACK_UP_TO(pack, outcome->err, ERR_SUPERSEDED);
		PACK(pack, outcome->value);
	}
}

static void recall_pack(struct pack *pack, struct recall *recall)
{
	PACK(pack, recall->claim);
	PACK(pack, recall->uid);
	PACK(pack, recall->host);
	PACK(pack, recall->pid);
}

static void engine_pack(struct pack *pack, struct machine *machine)
{
	struct text saved = {0};
	struct engine *engine;
	struct bytes bytes;

	if (pack->out && text_reserve(&saved, 1))
		engine_save(machine->engine, &saved);
	bytes = (struct bytes){saved.data, saved.len};
	pack_bytes(pack, &bytes);
	pack->bad |= saved.failed;
	text_finish(&saved);
	if (pack->out)
		return;
	if (!(engine = engine_load(bytes.data, bytes.len))) {
		pack->bad = true;
		return;
	}
	engine_destroy(machine->engine);
	machine->engine = engine;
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

static void files_pack(struct pack *pack, struct machine *machine)
{
	for (struct node *node = NULL;
		(node = node_after(machine->engine, node ? node->number : 0));) {
		contents_pack(pack, node);
		if (node->number <
			NODE_FIRST) /* the engine does not save run/ and files/ themselves */
			node->ctime_ns = PACK(pack, node->mtime_ns);
	}
	for (size_t i = 0, n = array_pack(pack, &machine->doomed, sizeof(struct node *));
		i < n && !pack->bad; i++) {
		struct node **node = ARRAY_AT(&machine->doomed, struct node *, i);

		*node = node_find(
			machine->engine, pack_number(pack, *node ? (*node)->number : 0, NODE_LAST));
		pack->bad |=
			!*node || (*node)->number < NODE_FIRST || (!pack->out && (*node)->doomed);
		if (!pack->bad && PACK(pack, (*node)->doomed) == 0)
			pack->bad = true;
	}
}

static void wall_pack(struct pack *pack, struct machine *machine)
{
	PACK(pack, machine->shifted);
	sessions_all(session, machine)
	{
		PACK_UP_TO(pack, session->shift_ms, LEAD_MAX);
		session->unlogged = PACK(pack, session->doubt_ns) != 0;
	}
}

static void machine_pack(struct pack *pack, struct machine *machine)
{
	PACK(pack, machine->count);
	PACK(pack, machine->revision);
	PACK(pack, machine->last);
	PACK(pack, machine->history);
	PACK(pack, machine->anchor.count);
	PACK(pack, machine->anchor.time_ns);
	PACK(pack, machine->anchor.host);
	PACK(pack, machine->chain.head.seq);
	pack_string(pack, machine->chain.head.h, sizeof(machine->chain.head.h));
	machine->now.boot_ns = PACK_UP_TO(pack, machine->now.mono_ns, CLOCK_MAX);
	PACK_UP_TO(pack, machine->now.wall_ms, WALL_MAX);
	PACK(pack, machine->epoch);
	PACK(pack, machine->quiet_ns);
	PACK(pack, machine->configured);
	PACK(pack, machine->last_number);
	PACK(pack, machine->forgotten);
	PACK(pack, machine->checkpoint.count);
	PACK(pack, machine->checkpoint.time_ns);
	PACK(pack, machine->checkpoint.revision);
	PACK(pack, machine->checkpoint.work);
	for (size_t i = 0, n = array_pack(pack, &machine->sessions, sizeof(struct session)); i < n;
		i++)
		session_pack(pack, ARRAY_AT(&machine->sessions, struct session, i));
	for (size_t i = 0, n = array_pack(pack, &machine->recalls, sizeof(struct recall)); i < n;
		i++)
		recall_pack(pack, ARRAY_AT(&machine->recalls, struct recall, i));
	engine_pack(pack, machine);
	files_pack(pack, machine);
	if (!machine_is_old(machine))
		wall_pack(pack, machine);
}

void machine_save(struct machine *machine, struct text *out)
{
	struct pack pack = {.out = out};

	machine_pack(&pack, machine);
	out->failed |= pack.bad;
}

bool machine_load(struct machine *machine, struct bytes bytes)
{
	struct pack pack = pack_reader(bytes);

	machine_pack(&pack, machine);
	return !pack.bad;
}
