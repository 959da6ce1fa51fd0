/* See labels.h. */
#include "labels.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>

#include "fair.h"
#include "named.h"
#include "people.h"
#include "specs.h"

static uint32_t below(uint32_t n)
{
	return dice_below(&world->dice, n);
}

/* These dice spare the seeds in meson.build that failed for other reasons. */
bool labels_are_used(void)
{
	struct dice dice = dice_of(world->seed, 0, 24055);

	return dice_once(&dice, 5) && !named_is_used() && !fair_is_used();
}

static void option_append(char text[TEXT], const char *option)
{
	const size_t len = strlen(text);

	snprintf(text + len, TEXT - len, "%c%s", strchr(text, '@') ? ',' : '@', option);
}

const char *spec_with_pass(const char *spec, enum place place, char text[TEXT])
{
	if (!labels_are_used())
		return spec;
	const bool waits = place == AT_LOCKS ? !strstr(spec, "try") : !!strstr(spec, "timeout");

	strcpy(text, spec);
	if (below(3))
		option_append(text, below(8) ? "ignore=x" : "ignore=y");
	if (waits && !strstr(spec, "frozen") && below(3))
		option_append(text, "frozen=wait");
	return text;
}

/* Mostly it is about a name that this seed's processes ask for. */
static void key_draw(char key[TEXT])
{
	static const char *const labels[] = {"", "@label=y"};
	static const char *const wide[] = {"*", "@all", "ab*"};
	enum place place;
	const char *spec = specs_are_for_jobs() ? spec_of_job(&place) : spec_of_lock();
	const char *name = spec[1] == '+' && below(2) ? spec + 2 : spec;

	if (below(4))
		snprintf(key, TEXT, "%c%s", *name, below(3) ? "" : "*");
	else
		strcpy(key, wide[below(3)]);
	strcat(key, below(4) ? "@label=x" : labels[below(2)]);
}

/* Mostly it is one of the last freezes. */
static void freeze_lift(struct process *process, struct thread *thread)
{
	const struct judge *judge = &world->judge;
	char key[TEXT];

	if (judge->n_freezes && below(4))
		strcpy(key, judge->freezes[judge->n_freezes - 1 - below(judge->n_freezes) % 3].key);
	else
		key_draw(key);
	thread_unlink(process, thread, AT_FREEZES, key);
}

bool freeze_finish(struct process *process, struct thread *thread)
{
	static const char *const ttls[] = {"50ms\n", "300ms upgrade\n", "2s\n", "10m\n"};

	for (int fd = 0; fd < FDS; fd++) {
		const struct file *file = process->fds[fd];

		if (!file || file->dead || file->place != AT_FREEZES || file->told)
			continue;
		thread_write(process, thread, fd, ttls[below(4)]);
		return true;
	}
	return false;
}

/* Returns false if the process has no descriptor of a grant. */
static bool reason_write(struct process *process, struct thread *thread)
{
	for (int fd = 0; fd < FDS; fd++) {
		const struct file *file = process->fds[fd];

		if (!file || file->dead || !(file->hold || file->lease))
			continue;
		thread_write(process, thread, fd, below(2) ? "reason one" : "reason two");
		return true;
	}
	return false;
}

bool labels_act(struct process *process, struct thread *thread)
{
	char key[TEXT];

	if (!labels_are_used())
		return false;
	if (below(4) && freeze_finish(process, thread))
		return true;
	const uint32_t what = below(world->judge.n_freezes ? 20 : 8);

	if (what < 3) {
		key_draw(key);
		thread_open(process, thread, AT_FREEZES, key, O_WRONLY | O_CREAT | O_TRUNC);
	} else if (what == 3) {
		freeze_lift(process, thread);
	} else {
		return what < 7 && reason_write(process, thread);
	}
	return true;
}
