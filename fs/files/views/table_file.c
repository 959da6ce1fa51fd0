/* See table_file.h. */
#include "table_file.h"

#include <string.h>

#include "core/view/table.h"
#include "fs/files/common/attr.h"
#include "fs/files/common/daemon.h"
#include "lost_view.h"

/* Adds a warning if the mount grants nothing. `cells` are the row's cells between STATE and the cause. */
static void down_add(const struct host *host, const char *cells, struct text *rows)
{
	const struct standing standing = host_standing(host);

	if (standing.serving)
		return;
	text_printf(rows, STATUS_MOUNT " down %s no locks are granted: ", cells);
	if (standing.stalled)
		text_put(rows, "etcd does not answer this host");
	else if (!host->backend->single)
		text_put(rows, "this host is cut off from its cluster");
	else if (host->journal.shortfall)
		text_put(rows, "the log is damaged");
	else if (host->journal.write_err)
		text_printf(
			rows, "the log cannot be written (%s)", strerror(host->journal.write_err));
	else
		text_put(rows, "the log cannot be written");
	text_put(rows, "\n");
}

void status_table_render(const struct daemon *daemon, const char *name, struct text *text)
{
	const struct view view = daemon_view(daemon);
	struct text rows = {};

	text_put(&rows, STATUS_HEADINGS);
	down_add(&daemon->host, "- - - - - - -", &rows);
	lost_locks_table(daemon, name, &rows);
	if (name)
		table_name(&view, name, rows.len > strlen(STATUS_HEADINGS), &rows);
	else
		table_locks(&view, &rows);
	table_align(&rows, text);
}

void jobs_table_render(const struct daemon *daemon, struct text *text)
{
	const struct view view = daemon_view(daemon);
	struct text rows = {};

	text_put(&rows, JOBS_HEADINGS);
	down_add(&daemon->host, "yes - - - - -", &rows);
	table_jobs(&view, &rows);
	table_align(&rows, text);
}
