/* lokt top without a terminal: the table once, as text. */
#include <errno.h>

#include "base/prose.h"
#include "client/cluster.h"
#include "client/mount/mount.h"
#include "client/records.h"
#include "client/view/view.h"
#include "commands/jobs/words.h"
#include "base/output.h"
#include "explain/refusal.h"
#include "names.h"
#include "top.h"

static void rows_print(const struct rows *rows)
{
	struct table table;
	struct cells cells;

	table_init(&table, names_columns, NAMES_COLUMNS);
	for (size_t i = 0; i < rows->count; i++) {
		names_cells(&cells, &rows->all[i]);
		table_row(&table);
		for (size_t column = 0; column < NAMES_COLUMNS; column++)
			table_cell(&table, column, cells.text[column], NULL);
	}
	table_print(&table, false);
	table_finish(&table);
}

/* Standard output has only the table, which scripts read. */
static void trouble_say(
	const struct mount *mount, const struct mount_view *status, const char *filter)
{
	struct trouble trouble = {.records = records_read(mount, NULL)};

	trouble_find(&trouble, status->locks, status->freezes, name_passes, filter);
	for (size_t i = 0; i < trouble.rows.count; i++)
		say("%s", job_trouble_text(&trouble.rows.all[i]));
	trouble_finish(&trouble);
}

int snapshot_print(const struct mount *mount, const char *filter)
{
	struct mount_view *status = mount_status(mount);
	struct rows rows = {0};

	if (!status)
		return refusal_say(mount, DEED_READ, "status", errno, 0);
	next_runs_note(status);
	if (!rows_set(&rows, status, filter, ORDER_NAME))
		return refusal_say(mount, DEED_READ, "status", ENOMEM, 0);
	cluster_warn(status->cluster);
	view_each(freeze, status, freezes)
		if (freeze_is_wide(freeze->name))
			prose("%s\n", freeze_sentence(freeze));
	rows_print(&rows);
	trouble_say(mount, status, filter);
	rows_finish(&rows);
	return CODE_OK;
}
