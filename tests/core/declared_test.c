/* Tests the files in declared/ by changing them at random while locks are in use. The engine must pick the same file for
 * each lock as a simple search does. Replica engines and a replay of the audit log must reach the same files and job
 * records. */
#include <stdlib.h>
#include <string.h>

#include "core/state/state.h"
#include "harness/declared_deed.h"
#include "harness/life.h"
#include "harness/replicas.h"

#define STEPS 1500
#define LIVES 3
#define COUNT(table) (sizeof(table) / sizeof((table)[0]))
#define ANY(seed, table) (table)[check_random(seed) % COUNT(table)]

static const char *const names[] = {"lock0", "lock1", "lock2", "lock3", "lock4"};
static const char *const files[] = {".tmp", "*", "*@slots=1", "l*@slots=3", "lock*", "lock-*",
	"lock0", "lock0@overdue=1s", "lock0@overdue=2s,slots=1", "lock1@overdue=1s",
	"lock1*@slots=1", "lock3@slots=3", "lock3*", "lock4@slots=3,overdue=1s", "lock41@slots=9"};

static void declaration_change(struct world *w, uint64_t *seed)
{
	static const char *const users[] = {"root", "u0", "u1"};
	static const uint32_t modes[] = {0666, 0666, 0646, 0664};
	const char *file = ANY(seed, files), *other = ANY(seed, files), *user = ANY(seed, users);
	const uint32_t mode = ANY(seed, modes);

	switch (check_random(seed) % 4) {
	case 0: declares(w, file, mode); break;
	case 1: redeclares(w, file, other); break;
	case 2: gives(w, file, user, mode); break;
	default: undeclares(w, file);
	}
}

/* Returns the file that fits a name best, or "". */
static const char *governor_search(const struct world *w, const char *name)
{
	const char *best = "";
	size_t most = 0;

	for (size_t i = 0; i < COUNT(files); i++) {
		const size_t len = strcspn(files[i], "*@");
		const size_t fit = files[i][len] == '*' ? 1 + len : SIZE_MAX;

		if (!entry_find(&w->engine->declared, files[i]) ||
			strncmp(files[i], name, len) != 0)
			continue;
		CHECK(fit != most); /* a second declaration */
		if (fit > most) {
			best = files[i];
			most = fit;
		}
	}
	return best;
}

static void check_name(const struct world *w, const char *name)
{
	const char *file = governor_search(w, name), *slots = strstr(file, "slots=");
	const struct lock *lock = lock_find(w->engine, name);
	const bool watched = strstr(file, "overdue");

	CHECK_STRING(governor_of(w, name), file);
	if (slots && lock && lock->holding + lock->waiting > 0)
		CHECK_EQUAL(lock->slots, atoi(slots + strlen("slots=")));
	CHECK_EQUAL(job_declared(w->engine, name) != NULL, watched);
	for (const struct job *job = NULL; watched && (job = job_after(w->engine, name, job));)
		CHECK_EQUAL(job->overdue_ms > 0, job->user->uid == JOB_DECLARED);
}

static char *jobs_and_files(const struct engine *engine)
{
	struct text text = {0};

	text_put(&text, "{");
	jobs_write(engine, &text);
	files_write(engine, &text);
	text_add(&text, "", 1);
	return text.data;
}

static void check_replay(const struct world *w, size_t from)
{
	struct engine *engine = journal_replay(&w->journal, from);
	char *replayed = jobs_and_files(engine), *live = jobs_and_files(w->engine);

	CHECK_STRING(replayed, live);
	free(replayed);
	free(live);
	engine_destroy(engine);
}

static void live(uint64_t seed)
{
	struct world *w = world_wary(cluster_create());
	struct life life = {.seed = seed};

	w->settings.limits.total[LIMIT_JOBS] = 12;
	world_configure(w);
	for (int i = 1; i <= STEPS; i++) {
		const struct act act = life_choose(&life, w);

		life_do(w, &act);
		declaration_change(w, &life.seed);
		for (size_t n = 0; n < COUNT(names); n++)
			check_name(w, names[n]);
		if (i % 100 != 0)
			continue;
		check_state(w);
		check_replay(w, w->journal.checkpoint);
		world_checkpoint(w);
		for (uint64_t host = 0; host < HOSTS; host++)
			cluster_rejoin(w, host);
	}
	check_replay(w, 0);
	CHECK(world_answers(w, ERR_DECLARED) > 5 && world_answers(w, ERR_HELD) > 5);
	cluster_destroy(w);
}

static void lives(void)
{
	for (uint64_t seed = 1; seed <= LIVES; seed++)
		live(seed);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"declarations agree with a search, other hosts and a replay", lives},
	};

	return CHECK_RUN(cases);
}
