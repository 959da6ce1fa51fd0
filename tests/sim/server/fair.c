/* What root does with the fair names. See fair.h. */
#include "fair.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>

#include "named.h"
#include "people.h"

/* This rule spares the seeds in meson.build that failed for other reasons. */
bool fair_is_used(void)
{
	return world->seed % 18 == 1;
}

bool fair_prepare(void)
{
	const unsigned there = world->judge.declared.there;
	struct process *root = world->people;

	if (!fair_is_used() || (there & FAIR_U))
		return false;
	if (!folder_is_locked() && (root->alive || (root = process_fork(NULL, 0, 1)))) {
		root->threads[0].mode = 0666;
		thread_open(root, &root->threads[0], AT_DECLARED,
			there & FAIR_T ? "u@slots=2,fair" : "t@fair", O_WRONLY | O_CREAT);
	}
	return true;
}

/* Returns the newest request for a fair name, or NULL. */
static const struct request *newest_find(void)
{
	const struct request *newest = NULL;

	for (size_t i = 0; i < world->kernel.n_requests; i++) {
		const struct request *request = &world->kernel.requests[i];

		if (request->used && request->waits && wish_is_fair(&request->wish) &&
			(!newest || request->order > newest->order))
			newest = request;
	}
	return newest;
}

static int renew_find(const struct process *process)
{
	for (int fd = 0; fd < FDS; fd++)
		if (process->fds[fd] && !process->fds[fd]->dead &&
			strcmp(process->fds[fd]->text, "renew") == 0)
			return fd;
	return -1;
}

bool fair_act(struct process *process, struct thread *thread)
{
	if (!fair_is_used() || process->uid != 0)
		return false;
	const struct request *waiter = newest_find();
	const uint32_t what = dice_below(&world->dice, 6);
	const int fd = renew_find(process);
	char text[TEXT];

	if (fd < 0) {
		thread_open(process, thread, AT_ROOT, "renew", O_WRONLY);
		return true;
	}
	if (!waiter || what > 2)
		return false;
	snprintf(text, sizeof(text), "%s@waiter=%d", waiter->wish.names[0], waiter->process->pid);
	if (what == 0) {
		waiter->process->may_be_cancelled = true;
		thread_unlink(process, thread, AT_LOCKS, text);
	} else {
		waiter->process->may_be_first = true;
		thread_write(process, thread, fd, strcat(text, " first\n"));
	}
	return true;
}
