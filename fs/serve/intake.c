/* See intake.h. */
#include "intake.h"

#include <string.h>

#include "fs/files/common/daemon.h"
#include "fs/system/wire.h"

/* The first request says what the kernel can: the next server has to hear it too. */
static void init_keep(struct carry_head *head, const void *data, size_t len)
{
	if (len > CARRY_INIT_MAX || head->init_len)
		return;
	memcpy(head->init, data, len);
	in_this_order(); /* complete before it counts; so below */
	head->init_len = (uint32_t)len;
}

void intake_note(struct daemon *daemon, const struct wire *wire, const void *data, size_t len)
{
	struct carry_head *head = daemon->carry.head;
	struct carry_file *file;

	daemon->call.unique = 0;
	if (wire->kind == WIRE_SILENT)
		return;
	daemon->call.unique = daemon->host.call.unique = wire->unique;
	daemon->host.call.relies = 0;
	if (wire->kind == WIRE_INIT)
		init_keep(head, data, len);
	if (wire->kind == WIRE_POLL && (file = carry_file_find(&daemon->carry, wire->fh)))
		file->poll = wire->poll;
	daemon->call.noted = (struct carry_request){
		.unique = wire->unique, .fh = wire->fh, .owner = wire->owner, .kind = wire->kind};
}

void intake_done(struct daemon *daemon)
{
	spool_rewind(&daemon->carry.spool);
	if (!daemon->revival) /* else some copies are still to be handled */
		spool_sweep(&daemon->carry.spool);
}
