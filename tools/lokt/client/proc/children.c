/* See children.h. A kernel with CONFIG_PROC_CHILDREN lists the children of each thread in /proc. On other kernels, this file
 * finds the children by reading the parent of every process. */
#include "children.h"

#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/processes.h"
#include "process.h"

/* Lists all processes, each with its parent at the same index of `parents`. The table is empty, and `needed` is false, if the
 * kernel lists children in /proc. */
struct process_table {
	bool needed;
	struct family processes, parents;
};

void family_add(struct family *family, pid_t pid)
{
	const size_t room = family->room ? family->room * 2 : 64;

	if (family->count == family->room) {
		pid_t *all = realloc(family->all, room * sizeof(*all));

		if (!all)
			return;
		family->all = all;
		family->room = room;
	}
	family->all[family->count++] = pid;
}

bool family_has(const struct family *family, pid_t pid)
{
	for (size_t i = 0; i < family->count; i++)
		if (family->all[i] == pid)
			return true;
	return false;
}

static struct process_table process_table_take(void)
{
	struct process_table table = {.needed = access("/proc/thread-self/children", F_OK) != 0};

	if (!table.needed)
		return table;
	processes_each(process) {
		family_add(&table.processes, process.pid);
		if (table.parents.count < table.processes.count)
			family_add(&table.parents, (pid_t)process_parent(process.pid));
		table.processes.count = table.parents.count;
	}
	return table;
}

static void process_table_finish(struct process_table *table)
{
	free(table->processes.all);
	free(table->parents.all);
}

/* Adds the children of one thread, as proc_tid_children(5) lists them. */
static void thread_children_add(struct family *family, pid_t pid, pid_t thread)
{
	char path[64];
	int child;

	snprintf(path, sizeof(path), "/proc/%d/task/%d/children", (int)pid, (int)thread);
	FILE *file = fopen(path, "re");

	while (file && fscanf(file, "%d", &child) == 1)
		family_add(family, child);
	if (file)
		fclose(file);
}

static void children_add(struct family *family, pid_t pid, const struct process_table *table)
{
	char path[64];
	const struct dirent *entry;

	for (size_t i = 0; i < table->processes.count; i++)
		if (table->parents.all[i] == pid && !family_has(family, table->processes.all[i]))
			family_add(family, table->processes.all[i]);
	snprintf(path, sizeof(path), "/proc/%d/task", (int)pid);
	DIR *threads = table->needed ? NULL : opendir(path);

	while (threads && (entry = readdir(threads)))
		if (entry->d_name[0] != '.')
			thread_children_add(family, pid, atoi(entry->d_name));
	if (threads)
		closedir(threads);
}

struct family children_of(pid_t pid)
{
	struct process_table table = process_table_take();
	struct family children = {0};

	children_add(&children, pid ? pid : (pid_t)process_self(), &table);
	process_table_finish(&table);
	return children;
}

void family_complete(struct family *family)
{
	struct process_table table = process_table_take();

	for (size_t i = 0; i < family->count; i++)
		children_add(family, family->all[i], &table);
	process_table_finish(&table);
}
