/* See specs.h. */
#include "specs.h"

#include "fair.h"
#include "labels.h"
#include "named.h"

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

static const char *const specs[] = {
	"a",
	"a",
	"a",
	"a@try",
	"a@timeout=50ms",
	"a@ttl=100ms",
	"a@ttl=30ms,timeout=200ms",
	"b",
	"b",
	"b@try",
	"b@ttl=50ms",
	"b@frozen=wait",
	"b@frozen=wait,timeout=60ms",
	"b@bind=pid",
	"a+b",
	"a+b",
	"a+b@try",
	"a+b@timeout=100ms,ttl=200ms",
	"b+d",
	"a@owner=x",
	"a@bind=pid",
	"d@shared",
	"d@shared",
	"d@shared,timeout=80ms",
	"d@shared,ttl=60ms",
	"d",
	"d@try",
	"c@slots=2",
	"c@slots=2",
	"c@slots=2,ttl=100ms",
	"c@slots=2,try",
	"c@slots=3",
	"b+d@shared",
};

struct job {
	enum place place;
	const char *text;
};

/* Neighbours contend for the same names. */
static const struct job jobs[] = {
	{AT_LEASES, "a@timeout=10m"},
	{AT_LEASES, "a@timeout=200ms,ttl=50ms,owner=x"},
	{AT_LOCKS, "a"},
	{AT_LEASES, "a@timeout=5s,ttl=100ms,owner=y"},
	{AT_LEASES, "a@timeout=5s,ttl=300ms,owner=x,reenter"},
	{AT_LEASES, "a@owner=x,reenter"},
	{AT_LEASES, "a@timeout=5s,ttl=100ms,latest"},
	{AT_LOCKS, "a@latest"},
	{AT_LOCKS, "a@latest,every=100ms"},
	{AT_LOCKS, "a@every=300ms,ttl=30ms"},
	{AT_LOCKS, "a@every=2m,try"},
	{AT_LOCKS, "a@every=2s,retry=50ms"},
	{AT_LEASES, "a@every=1s,retry=50ms,ttl=30ms"},
	{AT_LEASES, "a@every=100ms,timeout=1s,ttl=20ms"},
	{AT_LOCKS, "a+b@every=60ms"},
	{AT_LEASES, "b@every=5m,ttl=50ms"},
	{AT_LOCKS, "b@ttl=50ms"},
	{AT_LEASES, "a+b@timeout=5s,ttl=100ms,latest,frozen=wait"},
	{AT_LEASES, "b@timeout=60ms,frozen=wait"},
	{AT_LEASES, "b+d@timeout=5s,ttl=200ms,shared,reenter"},
	{AT_LEASES, "d@timeout=1s,ttl=100ms,shared"},
	{AT_LEASES, "d@shared,owner=x"},
	{AT_LOCKS, "d@shared,every=100ms"},
	{AT_LOCKS, "d"},
	{AT_LEASES, "d@timeout=300ms,ttl=60ms"},
	{AT_LEASES, "c@slots=2,timeout=5s,ttl=100ms"},
	{AT_LEASES, "c@slots=2,timeout=5s,owner=x,reenter"},
	{AT_LOCKS, "c@slots=2"},
	{AT_LEASES, "c+e@slots=2,timeout=1s,ttl=200ms,owner=y"},
	{AT_LOCKS, "e@slots=2,ttl=100ms"},
	{AT_LOCKS, "c+e@slots=2,latest"},
	{AT_LEASES, "c@slots=2,every=60ms,ttl=50ms"},
};

static const struct job pools[] = {
	{AT_LOCKS, "f@slots=4"},
	{AT_LOCKS, "f@slots=4,take=2"},
	{AT_LEASES, "f@slots=4,take=2,timeout=5s,owner=x,reenter"},
	{AT_LOCKS, "f@slots=4,bind=pid"},
	{AT_LOCKS, "f@slots=4,take=4,timeout=300ms"},
	{AT_LOCKS, "f+g@slots=4,take=2,ttl=200ms"},
	{AT_LOCKS, "f@slots=4,every=100ms"},
	{AT_LOCKS, "f@slots=4,every=2s,retry=50ms"},
	{AT_LEASES, "f@slots=4,timeout=1s,ttl=300ms"},
	{AT_LOCKS, "f@slots=4,take=3,try"},
	{AT_LOCKS, "g@slots=4,take=2,latest"},
};

/* For the pools of named.h. */
static const struct job named[] = {
	{AT_LOCKS, "p"},
	{AT_LOCKS, "p@take=2"},
	{AT_LOCKS, "p.0"},
	{AT_LOCKS, "p@ttl=100ms"},
	{AT_LOCKS, "p@take=3,frozen=wait"},
	{AT_LOCKS, "p.1@try"},
	{AT_LEASES, "p@timeout=5s,ttl=300ms,owner=x,reenter"},
	{AT_LOCKS, "a+p"},
	{AT_LOCKS, "a@ttl=100ms"},
	{AT_LOCKS, "p@try"},
	{AT_LOCKS, "p.1@take=2,timeout=300ms"},
	{AT_LEASES, "p.2@timeout=1s,ttl=100ms,frozen=wait"},
	{AT_LOCKS, "a+p+q@ttl=200ms"},
	{AT_LOCKS, "q@frozen=wait"},
	{AT_LOCKS, "p+q@take=2,ttl=200ms"},
	{AT_LEASES, "q@owner=y,ttl=100ms"},
	{AT_LOCKS, "p.0+q.0@bind=pid"},
	{AT_LEASES, "p@take=2,timeout=1s,ttl=200ms"},
	{AT_LOCKS, "p@latest"},
	{AT_LOCKS, "p.3@frozen=wait"},
};

/* For the names of fair.h. */
static const struct job fair[] = {
	{AT_LOCKS, "t@ttl=100ms"},
	{AT_LOCKS, "t"},
	{AT_LEASES, "t@timeout=5s,ttl=50ms"},
	{AT_LOCKS, "t@ttl=30ms"},
	{AT_LOCKS, "u@slots=2,ttl=300ms"},
	{AT_LOCKS, "u@slots=2,ttl=50ms"},
	{AT_LOCKS, "u@slots=2,take=2,ttl=100ms"},
	{AT_LOCKS, "u@slots=2"},
};

bool specs_are_for_pools(void)
{
	struct dice dice = dice_of(world->seed, 0, 93);

	return dice_once(&dice, 5) && !named_is_used() && !fair_is_used();
}

bool specs_are_for_jobs(void)
{
	struct dice dice = dice_of(world->seed, 0, 94);

	return dice_once(&dice, 3) || specs_are_for_pools() || named_is_used() || fair_is_used();
}

/* Returns an index below `count`, from the seed's own range of 3 to `most` - 1 neighbours. */
static uint32_t index_pick(uint32_t count, uint32_t most)
{
	struct dice dice = dice_of(world->seed, 0, 97);
	const uint32_t span = 3 + dice_below(&dice, most - 3), start = dice_below(&dice, count);

	return (start + dice_below(&world->dice, span)) % count;
}

const char *spec_of_lock(void)
{
	return specs[index_pick(COUNT(specs), labels_are_used() ? 10 : COUNT(specs))];
}

const char *spec_of_job(enum place *place)
{
	const struct job *job;

	if (fair_is_used())
		job = &fair[index_pick(COUNT(fair), 6)];
	else if (named_is_used())
		job = &named[index_pick(COUNT(named), 14)];
	else if (specs_are_for_pools())
		job = &pools[index_pick(COUNT(pools), 10)];
	else
		job = &jobs[index_pick(COUNT(jobs), 10)];
	*place = job->place;
	return job->text;
}
