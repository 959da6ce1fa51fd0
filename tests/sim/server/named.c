/* What root does with the pools. See named.h. */
#include "named.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>

#include "fair.h"
#include "labels.h"
#include "people.h"

const char *const named_names[NAMED_ALL] = {"p.0", "p.1", "p.2", "q.0", "q.1", "p.3", "q", "p"};

#define SPARE 5 /* the slot that is not declared at first */

static uint32_t below(uint32_t n)
{
	return dice_below(&world->dice, n);
}

/* These dice spare the seeds in meson.build that failed for other reasons. */
bool named_is_used(void)
{
	struct dice dice = dice_of(world->seed, 0, 88712);

	return dice_once(&dice, 6) && !fair_is_used();
}

bool folder_is_locked(void)
{
	for (size_t i = 0; i < PEOPLE; i++)
		for (unsigned t = 0; t < world->people[i].n_threads; t++) {
			const struct thread *thread = &world->people[i].threads[t];

			if (thread->request && !thread->file && thread->place == AT_DECLARED)
				return true;
		}
	return false;
}

static void declare(struct process *process, struct thread *thread, unsigned index)
{
	char text[TEXT];

	sprintf(text, "%s%s", named_names[index], index < NAMED_SLOTS ? "" : "@slots=named");
	thread_open(process, thread, AT_DECLARED, text, O_WRONLY | O_CREAT);
}

bool named_prepare(void)
{
	const unsigned missing = ~(world->judge.declared.there | 1U << SPARE);
	struct process *root = world->people;

	if (!named_is_used() || !(missing >> (NAMED_ALL - 1) & 1))
		return false;
	if (folder_is_locked())
		return true;
	if (root->alive || (root = process_fork(NULL, 0, 1))) {
		root->threads[0].mode = 0666;
		declare(root, &root->threads[0], (unsigned)__builtin_ctz(missing));
	}
	return true;
}

/* Mostly it is one of the last freezes that is lifted. */
static void freeze_change(struct process *process, struct thread *thread, const char *slot)
{
	const struct judge *judge = &world->judge;
	const char *wide = below(2) ? "p.*" : "p";

	if (judge->n_freezes && below(2))
		thread_unlink(process, thread, AT_FREEZES,
			judge->freezes[judge->n_freezes - 1 - below(judge->n_freezes) % 2].key);
	else
		thread_open(process, thread, AT_FREEZES, below(8) ? slot : wide,
			O_WRONLY | O_CREAT | O_TRUNC);
}

bool named_act(struct process *process, struct thread *thread)
{
	if (!named_is_used() || process->uid != 0)
		return false;
	if (below(4) && freeze_finish(process, thread))
		return true;
	const struct declared *declared = &world->judge.declared;
	/* A slot mostly comes back soon, or few requests would get to wait. */
	const unsigned out = (~declared->there & ((1U << SPARE) - 1)) | declared->restricted;
	const unsigned what = below(out ? 10 : 20);
	const unsigned slot = out && below(3) ? (unsigned)__builtin_ctz(out) : below(NAMED_SLOTS);

	if (what > 3 || folder_is_locked())
		return false;
	thread->mode = (out >> slot & 1) || below(2) ? 0666 : 0644;
	if (what == 0)
		freeze_change(process, thread, named_names[slot]);
	else if (!(declared->there >> slot & 1))
		declare(process, thread, slot);
	else if (what == 1)
		thread_unlink(process, thread, AT_DECLARED, named_names[slot]);
	else
		thread_chmod(process, thread, named_names[slot]);
	return true;
}
