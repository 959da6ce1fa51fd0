/* See world.h. */
#include "world.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

struct world world;

struct appointment {
	struct timer timer;
	void (*act)(void *);
	void *what;
};

static struct timers agenda;

/* SplitMix64 (Steele, Lea and Flood, 2014). */
uint64_t random_next(uint64_t *state)
{
	uint64_t bits = *state += 0x9e3779b97f4a7c15;

	bits = (bits ^ bits >> 30) * 0xbf58476d1ce4e5b9;
	bits = (bits ^ bits >> 27) * 0x94d049bb133111eb;
	return bits ^ bits >> 31;
}

uint64_t dice(uint64_t n)
{
	return random_next(&world.dice) % n;
}

bool one_in(uint64_t n)
{
	return n && dice(n) == 0;
}

uint64_t some_time(uint64_t most)
{
	return 1 + dice(1 + (most >> dice(4) * 2));
}

void later(uint64_t delay, void (*act)(void *), void *what)
{
	struct appointment *next = malloc(sizeof(*next));

	if (!agenda.armed.compare)
		timers_init(&agenda);
	*next = (struct appointment){.act = act, .what = what};
	timer_init(&next->timer);
	timer_set(&agenda, &next->timer, world.now + delay);
}

void pass(uint64_t time)
{
	const uint64_t end = world.now + time;

	for (struct timer *timer; (timer = timers_due(&agenda, end));) {
		struct appointment *next = container_of(timer, struct appointment, timer);

		world.now = timer->deadline_ns;
		timer_set(&agenda, timer, NEVER);
		next->act(next->what);
		free(next);
	}
	if (world.now < end)
		world.now = end;
}

void line_print(const char *format, ...)
{
	va_list args;

	printf("%9.4f ", (double)world.now / SECOND);
	va_start(args, format);
	vprintf(format, args);
	va_end(args);
	putchar('\n');
}

void fail(void)
{
	fflush(stdout);
	_exit(1);
}
