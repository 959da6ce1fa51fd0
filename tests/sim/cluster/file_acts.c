/* Lets simulated processes create, change and lock the files in files/ and run/. See process.h. */
#include "core/rules/write.h"
#include "core/state/node.h"
#include "process.h"

static const char *const names[] = {"f", "g", "h"};

struct request *act_change(struct process *process, enum record_kind kind, const char *name)
{
	struct request *request = ask(process, EVENT_CHANGE, name);

	request->proposal.event.record = kind;
	request->change = (struct change){.mode = 0666, .at.folder = NODE_FILES};
	strcpy(request->change.at.name, name);
	if (kind == RECORD_RENAME) {
		request->change.to.folder = NODE_FILES;
		strcpy(request->change.to.name, strcmp(name, "h") == 0 ? "g" : "h");
	}
	return request;
}

struct request *act_flock(struct process *process, uint64_t file)
{
	static const char *const specs[] = {"f", "f", "f@try", "f@shared"};
	struct request *request = ask(process, EVENT_ACQUIRE, ANY(specs));

	strcpy(request->spec.names, "files/f");
	request->proposal.event.hold = one_in(2) ? HOLD_FLOCK : HOLD_FCNTL;
	request->proposal.event.locker =
		(struct locker){.file = file, .handle = TICKET(request), .owner = TICKET(request)};
	request->proposal.event.relatives = 0;
	return request;
}

struct request *act_append(struct process *process, uint64_t file)
{
	struct request *request = ask(process, EVENT_WRITE, NULL);
	struct proposal *proposal = &request->proposal;

	request->change.node = file;
	proposal->edit = EDIT_APPEND;
	proposal->data = (struct bytes){(const char *)&proposal->ticket, sizeof(proposal->ticket)};
	if (process->hold) {
		proposal->event.locker = process->hold->proposal.event.locker;
		proposal->relies = process->hold->session;
	}
	return request;
}

void opens_count(const struct host *host)
{
	for (struct node *node = NULL;
		(node = node_after(cluster_engine(host->cluster), node ? node->number : 0));) {
		node->opens = 0;
		processes_each(process)
			node->opens += process->host == host && process->open == node->number;
	}
}

/* Returns the number of a file as the process's host sees it, or 0. */
static uint64_t file_find(const struct process *process, uint64_t folder, const char *name)
{
	const struct dentry *entry =
		entry_find(node_find(cluster_engine(process->host->cluster), folder), name);

	return entry ? entry->node->number : 0;
}

/* Returns run/, or one of the folders below it. */
static uint64_t folder_pick(const struct process *process)
{
	uint64_t folder = NODE_RUN, inner;

	while (one_in(2) && (inner = file_find(process, folder, ANY(names))) &&
		node_find(cluster_engine(process->host->cluster), inner)->type == NODE_FOLDER)
		folder = inner;
	return folder;
}

/* All other changes happen in run/, where a reboot removes files too. */
struct request *act_in_run(struct process *process)
{
	const char *name = ANY(names);
	const uint64_t folder = folder_pick(process), file = file_find(process, folder, name);
	const enum record_kind kind =
		file ? (enum record_kind)(RECORD_LINK + dice(4)) : RECORD_CREATE;
	struct request *request;

	if (file && one_in(3)) {
		request = act_append(process, file);
		request->proposal.edit = one_in(3) ? EDIT_OPEN
			: one_in(2)                ? EDIT_WRITE
						   : EDIT_TRUNCATE;
		request->proposal.offset = dice(100);
		return request;
	}
	request = act_change(process, kind, kind == RECORD_LINK ? ANY(names) : name);
	request->change.node = file;
	request->change.at.folder = kind == RECORD_CHANGE ? 0 : folder;
	request->change.to.folder = kind == RECORD_RENAME ? folder_pick(process) : 0;
	request->change.exchange = kind == RECORD_RENAME && one_in(3);
	request->change.type = (enum node_type)(dice(4) % 3);
	request->change.mode = (uint32_t)dice(010000);
	request->proposal.sets = (unsigned)dice(2 * GIVEN_MTIME);
	request->proposal.data = (struct bytes){name, request->change.type == NODE_LINK};
	return request;
}

/* files/f is there to be locked, and stays. */
void act_on_file(struct process *process)
{
	const char *name = one_in(3) ? "f" : ANY(names);

	if (process->host->busy || !process->host->cluster || process->host->away > world.now)
		return;
	const uint64_t file = file_find(process, NODE_FILES, name);

	if (one_in(3)) {
		act_in_run(process);
	} else if (process->open && one_in(4)) {
		act_append(process, process->open);
	} else if (!file) {
		act_change(process, RECORD_CREATE, name);
	} else if (*name == 'f') {
		act_flock(process, file);
	} else if (one_in(2)) {
		act_change(process, one_in(2) ? RECORD_RENAME : RECORD_REMOVE, name);
	} else {
		process->open = file;
		process->open_session = cluster_session(process->host->cluster);
	}
}
