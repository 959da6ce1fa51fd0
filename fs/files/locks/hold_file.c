/* locks/<spec>, once it is open: the last close releases, writing renews or reports the outcome, reading shows the hold. */
#include "hold_file.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/duration.h"
#include "core/rules/reason.h"
#include "core/view/named_slots.h"
#include "fs/files/common/daemon.h"
#include "fs/files/lost/lost_hold.h"
#include "fs/system/proc/process.h"
#include "fs/system/restart.h"
#include "fs/system/fuse/wire.h"
#include "fs/files/common/refusal.h"
#include "fs/files/common/request.h"

/* What few holds need. */
struct hold_more {
	struct text line;             /* being read, piece by piece */
	struct fuse_pollhandle *poll; /* of who sleeps in poll(2); NULL: nobody */
	struct tree *bound;           /* daemon::bound while it is in there, else NULL */
	struct tree_node by_process;
	struct hold *hold;
	uint32_t outcome; /* as carry_file::outcome, while it is bound: a waiter has no file */
};

static const struct handle_type hold_type;

static struct hold_more *hold_more(struct hold *hold)
{
	if (!hold->more && (hold->more = calloc(1, sizeof(*hold->more))))
		hold->more->hold = hold;
	return hold->more;
}

static struct hold *bound_at(const struct tree_node *node)
{
	return container_of(node, struct hold_more, by_process)->hold;
}

static int bound_compare(const void *process, const struct tree_node *node)
{
	const uintptr_t a = (uintptr_t)process, b = (uintptr_t)bound_at(node)->process;

	return (a > b) - (a < b);
}

void holds_init(struct daemon *daemon)
{
	tree_init(&daemon->bound, bound_compare);
}

static void poll_forget(struct hold_more *more)
{
	if (more->poll)
		fuse_pollhandle_destroy(more->poll);
	more->poll = NULL;
}

/* The hold no longer ends with its process, if it did. */
static void hold_unbind(struct hold *hold)
{
	if (!hold->more->bound)
		return;
	tree_remove(hold->more->bound, &hold->more->by_process);
	hold->more->bound = NULL;
	process_unwatch(hold->process);
}

void hold_free(struct hold *hold)
{
	struct hold_more *more = hold->more;

	if (more) {
		hold_unbind(hold);
		poll_forget(more);
		text_finish(&more->line);
	}
	free(more);
	list_remove(&hold->same);
	process_put(hold->process);
	free(hold);
}

bool hold_bind(struct daemon *daemon, struct hold *hold)
{
	if (!hold->process || !hold_more(hold))
		return false;
	if (hold->more->bound)
		return true;
	if (!process_watch(hold->process))
		return false;
	hold->more->bound = &daemon->bound;
	tree_insert(&daemon->bound, hold->process, &hold->more->by_process);
	return true;
}

void hold_rewatch(struct daemon *daemon, struct hold *hold, uint32_t outcome)
{
	struct event event = {
		.kind = EVENT_PRUNE, .id = hold->id, .reason = REASON_UNKNOWN, .outcome = outcome};

	hold->process = process_revive(engine_process(daemon->host.engine, hold->id));
	if (!hold->process && errno != ESRCH)
		server_restart();
	if (!engine_bound(daemon->host.engine, hold->id))
		return;
	if (!hold->process) /* it ended meanwhile */
		host_step(&daemon->host, &event);
	else if (!hold_more(hold))
		server_restart();
	else if (hold_bind(daemon, hold)) /* if it cannot be watched, closing ends it */
		hold->more->outcome = outcome;
}

/* Notes a hold that the previous server has not noted, and watches the process of a lost one with bind=pid. */
static void hold_renote(struct daemon *daemon, struct hold *hold)
{
	struct carry_file *file = hold->handle.file;

	if (!hold_is_noted(daemon, file))
		hold_notes_write(daemon, file);
	if (hold->process)
		return;
	const struct process_id bound = lost_hold_bound(daemon, file);

	if (bound.pid <= 0) {
		if (file->takes_exit) /* its opener may exit before the cluster's state is loaded */
			hold->process = process_revive(hold_noted_opener(daemon, file));
		return;
	}
	if ((hold->process = process_revive(bound)))
		hold_bind(daemon, hold);
	else if (errno == ESRCH)
		hold_notes_remove(daemon, file);
}

void holds_rewatch(struct daemon *daemon)
{
	struct handle *handle;

	/* Those that are bound first: the others can do without a pidfd. */
	for (int bound = 1; bound >= 0; bound--)
		for (uint64_t at = 0; (handle = handle_next(daemon, &at));) {
			struct hold *hold = container_of(handle, struct hold, handle);

			if (handle->type == &hold_type && !hold->process &&
				engine_bound(daemon->host.engine, hold->id) == bound)
				hold_rewatch(daemon, hold, handle->file->outcome);
			if (handle->type == &hold_type && !bound)
				hold_renote(daemon, hold);
		}
}

/* Tells the engine that the last descriptor is gone, and how. */
static void hold_release(struct daemon *daemon, struct handle *handle)
{
	struct hold *hold = container_of(handle, struct hold, handle);
	struct event event = {.kind = EVENT_CLOSE, .id = hold->id};
	const size_t answers = daemon->host.fx->n_answers;

	if (daemon->stopping) { /* the log has its last line; the next start says what became of it */
		hold_free(hold);
		return;
	}
	if (handle->file) {
		hold_notes_remove(daemon, handle->file);
		event.outcome = handle->file->outcome;
	}
	if (hold->process && !process_is(hold->process, daemon->call.opener))
		event.reason = process_end(hold->process, &event.signal);
	else if (!hold->process && engine_process(daemon->host.engine, hold->id).pid > 0)
		event.reason = REASON_UNKNOWN; /* it ended while there was no server */
	host_step(&daemon->host, &event);
	if (daemon->host.fx->n_answers > answers) /* the next holder is waiting for just this */
		host_flush(&daemon->host);
	hold_free(hold);
}

void hold_init(struct hold *hold)
{
	*hold = (struct hold){0};
	handle_init(&hold->handle, &hold_type);
	list_init(&hold->same);
}

void hold_enlist(struct daemon *daemon, struct hold *hold, uint64_t number)
{
	struct inode *inode = inode_find(&daemon->inodes, number);

	if (inode)
		list_add_before(&inode->holds, &hold->same);
}

bool hold_revive(struct daemon *daemon, struct carry_file *file)
{
	struct hold *hold = malloc(sizeof(*hold));

	if (!hold)
		server_restart();
	hold_init(hold);
	hold->id = daemon->host.backend->adopt(&daemon->host, file, &hold->request);
	if (!hold->id) { /* it is released */
		free(hold);
		return false;
	}
	handle_revive(&hold->handle, file);
	hold_enlist(daemon, hold, file->inode);
	return true;
}

/* Where in its line a read of a hold begins, 0: before it. What a new server needs to know of that stands in
 * handle::file:
 *
 * from      where the last read began: it may come again, from the kernel, after a restart
 * next_seq  the number of its request
 * expected  where the next one begins
 * skipped   how long the line was
 * tid       the process that read last; 0: it cannot be seen */
static size_t hold_place(
	const struct daemon *daemon, const struct hold *hold, off_t offset, int32_t reader)
{
	const struct carry_file *file = hold->handle.file;
	const bool whole = file->from == 0 && file->expected == file->skipped;

	if (offset == 0)
		return 0;
	if (file->next_seq == wire_order(daemon->call.unique))
		return file->from;
	/* `head -n 1 <&9` reads the whole line and not its end; the next program starts a fresh line. */
	return whole && reader != file->tid ? 0 : file->expected;
}

/* Notes that so much is read, in an order that leaves no lie behind. */
static void hold_place_set(const struct daemon *daemon, const struct hold *hold, size_t from,
	size_t part, int32_t reader)
{
	struct carry_file *file = hold->handle.file;

	file->skipped = hold->more->line.len;
	file->tid = reader;
	file->from = from;
	in_this_order();
	file->next_seq = wire_order(daemon->call.unique);
	in_this_order();
	file->expected = part ? from + part : 0;
}

/* Writes the line of a hold that a host of a cluster knows better than its engine: it is lost, or the state is not loaded. */
static void line_make(const struct hold *hold, const char *names, bool holds, struct text *line)
{
	text_put(line, "{");
	if (*names)
		text_key_string(line, "name", names);
	text_key_u64(line, "token", hold->handle.file->token);
	text_key_string(line, "state", holds ? "held" : "lost");
	text_put(line, "}\n");
}

/* Writes the line of a hold. With the option `read` there is none unless the hold is known to last. */
static void line_write(const struct daemon *daemon, const struct hold *hold, struct text *line)
{
	const struct view view = daemon_view(daemon);
	const struct inode *inode = inode_find(&daemon->inodes, hold_inode(hold));
	const bool holds = host_holds(&daemon->host, hold->id);
	struct spec spec;

	if (!inode || daemon_spec(daemon, INODE_LOCKS, inode->text, &spec) != OK)
		spec = (struct spec){};
	if (spec_reads_words(&spec)) {
		if (holds)
			view_words(&view, hold->id, &spec, line);
	} else if (holds != engine_holds(view.engine, hold->id) ||
		!view_hold(&view, hold->id, line)) {
		line_make(hold, spec.names, holds, line);
	}
}

/* Makes the line that is read from `at` on; it may have gone with an earlier server, half read. Returns 0 or an errno. */
static int hold_line(struct daemon *daemon, struct hold *hold, size_t *at)
{
	struct text *line = &hold->more->line;

	if (*at > 0 && line->len > 0)
		return 0;
	line->len = 0;
	line_write(daemon, hold, line);
	if (line->failed) {
		text_finish(line);
		return ENOMEM;
	}
	if (*at > 0 && (*at > line->len || *at == hold->handle.file->skipped)) /* all was read */
		*at = line->len;
	return line->len > 0 ? 0 : ESTALE;
}

static void hold_read(struct daemon *daemon, struct handle *handle, fuse_req_t req, size_t size,
	off_t offset, int flags)
{
	struct hold *hold = container_of(handle, struct hold, handle);
	struct hold_more *more = hold_more(hold);
	const int32_t reader = request_pid(req);
	size_t at = hold_place(daemon, hold, offset, reader);
	const int error = more ? hold_line(daemon, hold, &at) : ENOMEM;

	(void)flags;
	if (error) {
		refuse_inode(req, error, DEED_OPEN, hold_inode(hold));
		return;
	}
	size_t left = more->line.len - at;
	size_t part = size < left ? size : left;

	hold_place_set(daemon, hold, at, part, reader);
	fuse_reply_buf(req, more->line.data + at, part);
}

bool renew_parse(const char *data, size_t size, uint64_t *ttl_ms)
{
	size_t len = blanks_trim(&data, size);

	*ttl_ms = TIME_NONE;
	if (len < 5 || memcmp(data, "renew", 5) != 0)
		return false;
	if (len == 5)
		return true;
	return data[5] == ' ' && duration_parse(data + 6, len - 6, ttl_ms) == OK && *ttl_ms > 0;
}

void command_confirm(const struct daemon *daemon, fuse_req_t req, size_t size)
{
	if (daemon->call.ioctl)
		fuse_reply_ioctl(req, 0, NULL, 0);
	else
		fuse_reply_write(req, size);
}

static void outcome_store(struct hold *hold, uint32_t outcome)
{
	hold->handle.file->outcome = outcome;
	if (hold->more)
		hold->more->outcome = outcome;
}

/* Stores `outcome`, and stops the hold from taking its opener's exit code from now on. */
static void exit_override(struct hold *hold, uint32_t outcome)
{
	outcome_store(hold, outcome);
	in_this_order(); /* or a crash could leave a success that nothing takes back */
	hold->handle.file->takes_exit = false;
}

static bool has_early_outcome(const struct daemon *daemon, const struct hold *hold)
{
	struct record grant;

	return engine_hold(daemon->host.engine, hold->id, &grant) &&
		grant.run.outcome != OUTCOME_NONE;
}

/* This cannot wait for RELEASE, which has no sender and comes late: `{ false; } 9>LOCK; exit 0` would look like a
 * success (fact 41). */
void hold_flush(struct daemon *daemon, struct handle *handle, int32_t tid)
{
	if (!handle || handle->type != &hold_type || !handle->file->takes_exit)
		return;
	struct hold *hold = container_of(handle, struct hold, handle);

	if (has_early_outcome(daemon, hold)) { /* it came through the file `renew` */
		exit_override(hold, OUTCOME_NONE);
		return;
	}
	const bool may_take = hold->process && host_holds(&daemon->host, hold->id);
	const int code = may_take ? process_exit_code(hold->process, tid) : -1;

	/* Only a loaded engine can rule out an early outcome, so until then only a failure counts. A close after the opener's success
	 * shows that another process was still at work, and that one may have failed. */
	if (code > 0 || (code == 0 && engine_holds(daemon->host.engine, hold->id)))
		outcome_store(hold, OUTCOME_EXIT + (uint32_t)code);
	else if (handle->file->outcome == OUTCOME_EXIT &&
		!engine_bound(daemon->host.engine, hold->id))
		outcome_store(hold, OUTCOME_NONE);
}

/* Stores an outcome until the hold ends. The engine receives the outcome only then, so a cluster commits nothing now.
 * Refuses the request and returns false if the hold has ended or the daemon is stopping. */
static bool outcome_keep(struct daemon *daemon, struct hold *hold, fuse_req_t req, uint32_t outcome,
	const struct asked *asked)
{
	if (daemon->stopping || !host_holds(&daemon->host, hold->id)) {
		host_flush(&daemon->host); /* the line of the loss comes before the answer */
		refuse(req, daemon->stopping ? ESHUTDOWN : ESTALE, asked);
		return false;
	}
	exit_override(hold, outcome);
	return true;
}

static void hold_write(
	struct daemon *daemon, struct handle *handle, fuse_req_t req, const char *data, size_t size)
{
	struct hold *hold = container_of(handle, struct hold, handle);
	struct event event = {.kind = EVENT_RENEW, .id = hold->id};
	const struct inode *inode = inode_find(&daemon->inodes, hold_inode(hold));
	const struct asked asked = {.deed = DEED_WRITE,
		.dir = INODE_LOCKS,
		.name = inode ? inode->text : "",
		.said = data,
		.size = size};
	const bool reason = reason_is_meant(data, size);
	const uint32_t outcome =
		reason ? reason_joined_failure(data, size) : outcome_parse(data, size);

	if ((event.outcome = outcome_parse_early(data, size)) != OUTCOME_NONE) {
		event.kind = EVENT_OUTCOME;
	} else if (outcome == OUTCOME_NONE && !reason && !renew_parse(data, size, &event.ttl_ms)) {
		refuse(req, EINVAL, &asked);
		return;
	}
	handle->file->told = true;
	handle->file->expected = 0; /* what is read next is a fresh line */
	if (event.kind == EVENT_OUTCOME && handle->file->takes_exit)
		exit_override(hold, OUTCOME_NONE);
	if (outcome != OUTCOME_NONE && !outcome_keep(daemon, hold, req, outcome, &asked))
		return;
	if (reason)
		request_reason(daemon, req, hold->id, &asked);
	else if (outcome != OUTCOME_NONE)
		command_confirm(daemon, req, size);
	else
		request_command(daemon, req, &event, &asked);
}

static unsigned hold_poll(
	struct daemon *daemon, struct handle *handle, struct fuse_pollhandle *poll)
{
	struct hold *hold = container_of(handle, struct hold, handle);
	const struct engine *engine = daemon->host.engine;
	unsigned ready = POLLIN | POLLRDNORM | POLLOUT | POLLWRNORM;

	if (poll && hold_more(hold)) {
		poll_forget(hold->more);
		hold->more->poll = poll;
		engine_watch(daemon->host.engine, hold->id);
	} else if (poll) {
		fuse_pollhandle_destroy(poll);
	}
	if (!host_holds(&daemon->host, hold->id))
		return POLLERR | POLLHUP;
	return engine_waited_for(engine, hold->id) ? ready | POLLPRI : ready;
}

void hold_notify(void *context, void *request)
{
	struct daemon *daemon = context;
	struct hold *hold = container_of(request, struct hold, request);
	struct carry_file *file = hold->handle.file;

	if (file && !host_holds(&daemon->host, hold->id)) {
		if (file->session && file->session == host_session(&daemon->host))
			hold_notes_remove(daemon, file); /* by its TTL or a break */
		file->session = 0;                       /* it stays lost for the next server */
	}
	if (!hold->more || !hold->more->poll)
		return;
	fuse_lowlevel_notify_poll(hold->more->poll);
	poll_forget(hold->more);
}

void holds_notify(struct daemon *daemon)
{
	if (!daemon->stopping && daemon->host.backend->notify)
		daemon->host.backend->notify(&daemon->host);
}

/* The next hold that is bound to this process, or NULL. */
static struct hold *bound_find(struct daemon *daemon, const struct process *process)
{
	const struct tree_node *node = tree_from(&daemon->bound, process);

	return node && bound_at(node)->process == process ? bound_at(node) : NULL;
}

void holds_unbind(struct daemon *daemon)
{
	struct process *process;
	struct hold *hold;

	while ((process = process_ended()))
		while ((hold = bound_find(daemon, process))) {
			struct event event = {.kind = EVENT_PRUNE,
				.id = hold->id,
				.outcome = hold->more->outcome};

			event.reason = process_end(process, &event.signal);
			if (event.reason == REASON_NONE)
				event.reason = REASON_UNKNOWN;
			hold_unbind(hold);
			hold_notes_remove(daemon, hold->handle.file);
			host_step(&daemon->host, &event);
		}
}

static const struct handle_type hold_type = {
	.read = hold_read,
	.write = hold_write,
	.renew = hold_write,
	.poll = hold_poll,
	.release = hold_release,
};

uint64_t hold_inode(const struct hold *hold)
{
	return hold->handle.file->inode;
}

const struct hold *hold_of(const struct handle *handle)
{
	return handle->type == &hold_type ? container_of(handle, const struct hold, handle) : NULL;
}
