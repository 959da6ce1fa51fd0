/* Recovers the files of run/ and files/ after a restart. A write goes to the file's contents at once, but is logged up
 * to a second later, so the log may lack the last writes. */
#include "fs/files/common/daemon.h"
#include "fs/engine/files.h"
#include "plain.h"

/* Tells the engine of the writes that the previous server recorded in the carry but did not log. */
static void writes_recover(struct daemon *daemon)
{
	const uint64_t count = daemon->carry.head->n_writes;

	for (uint64_t i = count > CARRY_WRITES ? count - CARRY_WRITES : 0; i < count; i++) {
		const struct carry_write *write = &daemon->carry.writes[i % CARRY_WRITES];
		const struct node *node = node_find(daemon->host.engine, write->node);
		const struct change change = {.node = write->node,
			.version = write->version,
			.size = write->size,
			.mtime_ns = write->mtime_ns};
		struct event event = {.kind = EVENT_WRITE, .change = &change};

		if (node && write->version > node->version)
			host_step(&daemon->host, &event);
	}
}

/* Updates the engine's files from their contents on the disk. Records the changes in the carry for the next server, in
 * case this server crashes before they are logged. */
static void disk_recover(struct daemon *daemon)
{
	const struct node *node = node_after(daemon->host.engine, NODE_ROOTS);

	files_compare(&daemon->host, true);
	for (; node; node = node_after(daemon->host.engine, node->number))
		if (node->changes)
			files_note(&daemon->host, &daemon->carry, node, 0);
}

void plain_recover(struct daemon *daemon, bool again)
{
	const struct file_backend *files = host_files(&daemon->host);
	struct node *node = node_after(daemon->host.engine, NODE_ROOTS), *next;

	for (; node; node = next) {
		next = node_after(daemon->host.engine, node->number);
		/* If the mount has outlived the previous server, any folder may be a process's working directory. Only
		 * that server knew which ones are. */
		node->kept.entered = node->type == NODE_FOLDER && again;
		files->drop(&daemon->host, node->number, true);
	}
	files_clean(&daemon->host);
	if (again) {
		writes_recover(daemon);
	} else {
		files_sweep(&daemon->host);
		disk_recover(daemon);
	}
	host_flush(&daemon->host);
}
