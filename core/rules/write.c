/* See write.h. */
#include "write.h"

#include "change.h"
#include "core/base/precondition.h"
#include "core/state/node.h"
#include "core/state/state.h"

#define QUIET_MS 1000 /* between two lines about the contents of a file */

void write_keep(const struct node *node, unsigned given, struct change *change)
{
	if (!(given & GIVEN_MODE))
		change->mode = given & (GIVEN_UID | GIVEN_GID) ? node_mode_without_setid(node)
							       : node->mode;
	if (!(given & GIVEN_UID))
		change->owner = node->uid;
	if (!(given & GIVEN_GID))
		change->gid = node->gid;
	if (!(given & GIVEN_ATIME))
		change->atime_ns = node->atime_ns;
	if (!(given & GIVEN_MTIME))
		change->mtime_ns = node->mtime_ns;
}

bool write_clears_setid(const struct node *node, uint32_t uid, struct change *change)
{
	if (uid == 0 || node_mode_without_setid(node) == node->mode)
		return false;
	*change = (struct change){.node = node->number, .mode = node_mode_without_setid(node)};
	write_keep(node, GIVEN_MODE, change);
	return true;
}

struct span write_span(
	const struct node *node, bool appends, bool truncates, uint64_t offset, uint64_t len)
{
	const uint64_t from = appends ? node->size : offset, end = from + len;

	return (struct span){from, truncates || end > node->size ? end : node->size};
}

void write_note(struct engine *engine, const struct event *event, struct effects *fx)
{
	struct node *node = node_find(engine, event->change->node);
	const bool there = node && node->type != NODE_FOLDER;

	if (there) {
		const struct change *change = event->change;

		node_resize(engine, node, change->size);
		node->version = change->version ? change->version : node->version + 1;
		node->changes++;
		node->mtime_ns = node->ctime_ns =
			change->version ? change->mtime_ns : event->now.wall_ms * 1000000;
		node->writer_uid = event->who.uid;
		node->writer = event->who.process;
		if (node->timer.deadline_ns == NEVER)
			timer_set(&engine->writes, &node->timer,
				deadline_after(event->now.mono_ns, QUIET_MS));
	}
	effects_answer(fx, event->request, event->id, there ? OK : ERR_LOST);
}

static void write_log(struct engine *engine, struct node *node, struct effects *fx)
{
	struct record *record = effects_record(fx, RECORD_WRITE, engine->now.wall_ms);

	precondition(node->type != NODE_FOLDER && !node->kept.removed);
	record->uid = node->writer_uid;
	record->pid = node->writer.pid;
	record->host = node->writer.host;
	record->count = node->changes > 1 ? node->changes : 0;
	record->id = node->number;
	record->change = (struct change){.node = node->number,
		.size = node->size,
		.version = node->version,
		.mtime_ns = node->mtime_ns,
		.ctime_ns = node->ctime_ns,
		.at.path = change_path(fx, node)};
	node->changes = 0;
	timer_set(&engine->writes, &node->timer, NEVER);
}

void write_undo(struct engine *engine, const struct record *record)
{
	struct node *node = node_find(engine, record->change.node);

	if (!node)
		return;
	node->changes += record->count ? record->count : 1;
	timer_set(&engine->writes, &node->timer, deadline_after(engine->now.mono_ns, QUIET_MS));
}

void writes_log(struct engine *engine, uint64_t now_ns, struct effects *fx)
{
	struct timer *timer;

	while (effects_room(fx) && (timer = timers_due(&engine->writes, now_ns)))
		write_log(engine, container_of(timer, struct node, timer), fx);
}

void writes_write(const struct engine *engine, struct text *text)
{
	for (struct tree_node *n = tree_first(&engine->writes.armed); n; n = tree_next(n)) {
		const struct node *node = container_of(n, struct node, timer.node);
		struct record part = record_new(PART_WRITE, 0);

		part.uid = node->writer_uid;
		part.pid = node->writer.pid;
		part.host = node->writer.host;
		part.count = node->changes;
		part.until_ns = node->timer.deadline_ns;
		part.change.node = node->number;
		record_write_part(&part, text);
	}
}

int write_restore(struct engine *engine, const struct record *part)
{
	struct node *node = node_find(engine, part->change.node);

	if (!node || node->type == NODE_FOLDER || part->until_ns == NEVER)
		return ERR_CORRUPT;
	node->writer_uid = part->uid;
	node->writer = (struct process_id){.pid = part->pid, .host = part->host};
	node->changes = part->count;
	timer_set(&engine->writes, &node->timer, part->until_ns);
	return OK;
}
