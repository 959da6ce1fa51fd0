/* Buffers the audit lines that result from applying batches, and hands them to the daemon for this host's audit log.
 * See host.h. */
#include "fs/cluster/host/host.h"

#define LINES_BYTES (1 << 20) /* the buffer is flushed once it exceeds this size */

void audit_flush(struct cluster *cluster)
{
	struct text *lines = &cluster->audit.lines;

	if (lines->len == 0)
		return;
	cluster->ops.lines(cluster->ops.context, (struct bytes){lines->data, lines->len},
		&cluster->audit.head, cluster->audit.gap);
	lines->len = 0;
	cluster->audit.gap = false;
	if (cluster->membership->persisted.disowned)
		disowned_remember(cluster, false);
}

bool audit_add(struct cluster *cluster, struct bytes line, const struct chain_head *head)
{
	const bool gap = head->seq != cluster->audit.head.seq + 1;

	if (gap || cluster->audit.lines.len > LINES_BYTES)
		audit_flush(cluster);
	cluster->audit.lines.failed = false;
	text_add(&cluster->audit.lines, line.data, line.len);
	if (cluster->audit.lines.failed)
		return false;
	cluster->audit.gap |= gap;
	cluster->audit.head = *head;
	return true;
}

void audit_restart(struct cluster *cluster)
{
	audit_flush(cluster);
	cluster->audit.head = cluster->machine->chain.head;
	cluster->audit.gap = true;
}
