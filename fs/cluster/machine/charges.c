/* Decides which removed files count towards the limits on files and space. See machine.h.
 *
 * A removed file stays until each host has reported whether it has the file open, and a paused host can delay that.
 * Meanwhile the file normally does not count (it is "excused"), unless a host has reported it as open. Checkpoints do
 * not save which files are excused, since that can be computed from the rest of the state. */
#include "core/state/node.h"
#include "machine.h"

/* The excused files may use as much as the limit for all users together, or these amounts if they are larger. Further
 * removed files count towards the limits. */
#define EXCUSED_FILES 16384
#define EXCUSED_KIB 65536

static bool excuse_fits(
	const struct machine *machine, enum limit limit, uint64_t more, uint32_t least)
{
	const struct room room = change_room(machine->engine, 0, limit);

	return room.excused + more <= (room.total > least ? room.total : least);
}

void charge_lift(struct machine *machine, struct node *node)
{
	if (rules_of(machine)->departures && node_is_nameless(node) &&
		excuse_fits(machine, LIMIT_FILES, 1, EXCUSED_FILES) &&
		excuse_fits(machine, LIMIT_SPACE, node->charged, EXCUSED_KIB))
		node_excuse(machine->engine, node, true);
}

static void pins_charge(struct machine *machine, const struct session *session)
{
	struct pack pins = pack_reader((struct bytes){session->pins.data, session->pins.len});

	while (pack_has_more(&pins)) {
		struct node *node = node_find(machine->engine, pack_number(&pins, 0, UINT64_MAX));

		if (node)
			node_excuse(machine->engine, node, false);
	}
}

/* First makes all files that await deletion count towards the limits. Then excuses as many of the removed files as
 * charge_lift() allows. Last, makes each file that a host reports as open count again (rule "ephemeral" in
 * ../README.md). */
void charges_update(struct machine *machine)
{
	const size_t count = machine->delete_pending.count;

	if (count == 0)
		return;
	for (size_t i = 0; i < count; i++)
		node_excuse(machine->engine, machine->delete_pending.at[i], false);
	for (size_t i = 0; i < count; i++)
		charge_lift(machine, machine->delete_pending.at[i]);
	sessions_each(session, machine)
		pins_charge(machine, session);
}
