/* See heirs.h. */
#include "heirs.h"

#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/output.h"
#include "base/processes.h"
#include "client/proc/process.h"
#include "client/view/view.h"

static bool pids_have(const struct number_item *pids, int64_t pid)
{
	view_each_in(item, pids)
		if (item->value == pid)
			return true;
	return false;
}

/* Returns true if `pid` or one of its ancestors is a guard that is listed in `keepers`, the pids that have inherited
 * the hold. */
static bool is_guarded(const struct number_item *keepers, int64_t pid)
{
	for (; pid > 1; pid = process_parent(pid))
		if (pids_have(keepers, pid) && process_is_guard(pid))
			return true;
	return false;
}

/* Returns a process in `keepers` whose child would survive the kill command, or 0. A child survives if it has not
 * inherited the lock's descriptor, and has no guard above it that would end it. For example, Python and Node do not
 * pass the descriptor on to their children. */
static int64_t parent_find(const struct number_item *keepers)
{
	processes_each(process) {
		const int64_t pid = process.pid, parent = process_parent(pid);

		if (parent && pid != getpid() && pids_have(keepers, parent) &&
			!pids_have(keepers, pid) && process_runs(pid) &&
			!is_guarded(keepers, parent))
			return parent;
	}
	return 0;
}

/* Returns "kill PID…" for `keepers`, without the processes that a guard among them will end. Returns NULL if none is
 * left, or the caller may not signal them all. The caller frees the result. */
static char *kill_spell(const struct number_item *keepers)
{
	const size_t room = sizeof("kill") + sizeof(" 2147483647") * (size_t)view_count(keepers);
	char *command = calloc(1, room);
	bool allowed = true;

	if (!command)
		return NULL;
	view_each_in(keeper, keepers) {
		const pid_t pid = (pid_t)keeper->value;

		if (pid == getpid() || !process_runs(pid) ||
			is_guarded(keepers, process_parent(pid)))
			continue;
		allowed = allowed && kill(pid, 0) == 0;
		text_append(command, room, "%s %d", *command ? "" : "kill", (int)pid);
	}
	if (allowed && *command)
		return command;
	free(command);
	return NULL;
}

char *heirs_kill_command(const struct party *holder, int64_t *parent)
{
	const struct number_item adopter = {.value = holder->kept_by};
	const struct number_item *keepers = holder->kept_by > 0 ? &adopter : holder->keepers;
	char *command = kill_spell(keepers);

	*parent = command ? parent_find(keepers) : 0;

	if (!*parent)
		return command;
	free(command);
	return NULL;
}
