/* See views.h. */
#include "views.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/fuse.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "judge.h"
#include "people.h"
#include "records.h"
#include "story.h"

/* These dice spare the seeds in meson.build that failed for other reasons. */
static bool views_are_used(void)
{
	struct dice dice = dice_of(world->seed, 0, 5091);

	return dice_once(&dice, 10);
}

const char *views_options(void)
{
	struct dice dice = dice_of(world->seed, 0, 401);

	return views_are_used() && !records_are_used() && dice_once(&dice, 2) ? ",max_views=2" : "";
}

static bool is_recent(const struct file *file)
{
	return file->place == AT_ROOT && strcmp(file->text, "recent.txt") == 0;
}

bool file_is_view(const struct file *file)
{
	if (file->place == AT_STATUS)
		return !strstr(file->text, ".json");
	return file->place == AT_ROOT && strstr(file->text, ".txt");
}

/* Goes on with an open file, as cat or tail -f would. Returns false if the process has none. */
static bool view_use(struct process *process, struct thread *thread)
{
	for (int fd = 0; fd < FDS; fd++) {
		const struct file *file = process->fds[fd];

		if (!file || !file_is_view(file) || file->read_by)
			continue;
		if (file->dead || file->told)
			process_close(process, fd);
		else if (is_recent(file) &&
			(file->offset >= file->size || dice_once(&world->dice, 4)))
			thread_stat(process, thread, fd);
		else
			thread_read(process, thread, fd, true);
		return true;
	}
	return false;
}

bool views_act(struct process *process, struct thread *thread)
{
	static const char *const names[] = {
		"recent.txt", "recent.txt", "recent.txt", "status.txt", "jobs.txt", "a", "b.txt"};

	if (!views_are_used() || !dice_once(&world->dice, 3))
		return false;
	const char *name = names[dice_below(&world->dice, 7)];

	if (!view_use(process, thread))
		thread_open(
			process, thread, strlen(name) > 5 ? AT_ROOT : AT_STATUS, name, O_RDONLY);
	return true;
}

void views_continue(struct process *process, struct thread *thread)
{
	if (views_are_used() && !process->dying && !world->over && thread->op == OP_NONE &&
		!dice_once(&world->dice, 4))
		view_use(process, thread);
}

/* Returns true if the log may have lost its oldest lines. */
static bool history_is_short(void)
{
	return strstr(world->options, "audit_max") || world->judge.history_given_up ||
		world->judge.failed_ns;
}

/* Returns the number of the line that a reader of recent.txt must get next, which may not be logged yet. */
static uint64_t seq_next(const struct file *file)
{
	uint64_t seq = file->seq + 1;

	while (seq <= world->judge.seq && strcmp(world->lines[seq].event, "checkpoint") == 0)
		seq++;
	return seq;
}

/* The lines have no numbers, so after `missed` only their form is checked. */
static void recent_line(struct file *file)
{
	const uint64_t seq = seq_next(file);
	char time[32], event[32];
	const char *pid = strstr(file->part, " pid ");

	if (sscanf(file->part, "%31s %31s", time, event) != 2 || strlen(time) != 20 ||
		time[19] != 'Z')
		fail("a reader of recent.txt sees %s", shown(file->part, file->part_len));
	else if (strcmp(event, "missed") == 0 && !history_is_short())
		fail("a reader of recent.txt misses lines that the log has");
	else if (!(file->cut |= strcmp(event, "missed") == 0) &&
		(seq > world->judge.seq || strcmp(event, world->lines[seq].event) != 0 || !pid ||
			atoi(pid + 5) != world->lines[seq].pid))
		fail("a reader of recent.txt sees %s in place of line %llu",
			shown(file->part, file->part_len), (unsigned long long)seq);
	file->seq = seq;
}

static void table_line(struct file *file)
{
	const bool jobs = strcmp(file->text, "jobs.txt") == 0;
	char name[TEXT], state[16], last[2];
	unsigned long long token;

	if (sscanf(file->part,
		    jobs ? "%95s %15s %*s %*s %*s %*s %*s %*s %1s"
			 : "%95s %15s %*s %*s %*s %*s %*s %*s %*s %1s",
		    name, state, last) != 3 ||
		(strcmp(name, "NAME") == 0) != (file->seq++ == 0))
		fail("a reader of %s sees %s", file->text, shown(file->part, file->part_len));
	else if (strcmp(state, "held") == 0 && !world->judge.failed_ns &&
		(sscanf(file->part, "%*s %*s %*s %*s %*s %llu", &token) != 1 ||
			!hold_of_token(token)))
		fail("%s has a hold that the log lacks: %s", file->text, file->part);
}

static void view_read(struct file *file, const char *data, size_t len)
{
	if (file->offset == 0 && history_is_short()) /* recent.txt may have begun again */
		file->size = 0;
	if (len == 0 &&
		(file->part_len > 0 || file->offset < file->size ||
			(!is_recent(file) && !file->seq)))
		fail("%s ends too early, at byte %llu", file->text,
			(unsigned long long)file->offset);
	file->told = len == 0 && !is_recent(file);
	file->offset += len;
	for (size_t i = 0; i < len; i++) {
		if (data[i] != '\n') {
			if (file->part_len < PART_ROOM - 1)
				file->part[file->part_len++] = data[i];
			continue;
		}
		file->part[file->part_len] = '\0';
		(is_recent(file) ? recent_line : table_line)(file);
		file->part_len = 0;
	}
}

static void recent_measured(struct file *file, const char *data)
{
	struct fuse_attr_out out;

	memcpy(&out, data, sizeof(out));
	if (out.attr.size < file->size || out.attr.size < file->offset)
		fail("recent.txt shrinks to %llu bytes", (unsigned long long)out.attr.size);
	if (out.attr.size == file->offset && !file->cut && !*views_options() &&
		!world->judge.failed_ns && seq_next(file) <= file->asked_seq)
		fail("recent.txt does not grow, although it lacks line %llu",
			(unsigned long long)seq_next(file));
	file->size = out.attr.size;
}

/* A new server does not know a half-read table. It makes the text of recent.txt again, unless the log has lost those lines. */
static bool may_be_stale(const struct file *file)
{
	if (!is_recent(file))
		return world->crashes > 0 && file->offset > 0;
	return world->crashes > 0 && history_is_short();
}

/* A read at offset 0 begins a text again that is gone, and like an open it may then meet max_views. */
static bool may_be_refused(const struct thread *thread)
{
	return thread->op == OP_READ && thread->file->offset == 0 && is_recent(thread->file) &&
		may_be_stale(thread->file) && *views_options();
}

bool views_answered(struct thread *thread, int err, const char *data, size_t len)
{
	struct file *file = thread->file;

	if ((thread->op != OP_READ && thread->op != OP_STAT) || !file_is_view(file))
		return false;
	if (err == 0 && thread->op == OP_STAT)
		recent_measured(file, data);
	else if (err == 0)
		view_read(file, data, len);
	else if ((err == ESTALE && may_be_stale(file)) || (err == ENOLCK && may_be_refused(thread)))
		file->told = true;
	else if (err != EINTR && err != ECONNABORTED)
		fail("a reader of %s is told '%s'", file->text, strerror(err));
	return true;
}
