/* Deadlocks against the truth: random people, each a single thread, and who among them can never go
 * on, told naively: as if all who do not wait gave back all they hold. */
#include <stdlib.h>
#include <string.h>

#include "core/base/timer.h"
#include "harness/declared_deed.h"

#define PEOPLE 6
#define STEPS 3000

static const char *const specs[] = {"a", "b", "c", "d", "a+b", "c+b", "a+d", "b+c+d", "a@shared",
	"b@shared", "a+c@shared", "d@shared", "s@slots=2", "s@slots=2", "t@slots=2", "s+t@slots=2",
	"s@slots=2,take=2", "p@slots=4", "p@slots=4", "p@slots=4,take=2", "p@slots=4,take=3",
	"p+q@slots=4,take=2", "q@slots=4,take=4"};

/* The pool `n` has the named slots x, y and z. */
#define SLOTS "xyz"
static const char *const named_specs[] = {"a", "b", "a+b", "n", "n", "n", "n@take=2", "n@take=3",
	"n.x", "n.y", "n.z", "n.x+n.y", "n.z@take=2", "a+n", "b+n.x", "b+n@take=2"};
static bool named; /* a life uses those instead */

/* What somebody holds or waits for. */
struct want {
	uint64_t id, place; /* the first request that had it */
	char who[16], names[16];
	bool shared, holds;
	int slots, take;
	int named, need; /* the slots of `n` among its names, and how many more it wants */
};

struct scene {
	struct want wants[PEOPLE * 20];
	int count;
};

/* The places of those who came back after an interrupt. */
static uint64_t places[STEPS * 2];

/* Puts the last one before those who came after him. */
static void scene_sort(struct scene *scene)
{
	const struct want last = scene->wants[scene->count - 1];
	int i = scene->count - 1;

	for (; i > 0 && scene->wants[i - 1].place > last.place; i--)
		scene->wants[i] = scene->wants[i - 1];
	scene->wants[i] = last;
}

/* Returns the number that a spec gives this option, or 1. */
static int option_of(const char *spec, const char *option)
{
	const char *at = strstr(spec, option);

	return at ? atoi(at + strlen(option)) : 1;
}

/* Notes the names of a request or its hold, with just the letter for a slot of `n`. */
static void names_note(struct want *want, const char *names)
{
	char name[NAME_MAX_LEN + 1], *at = want->names;
	bool pooled = false;

	while (names_next(&names, name)) {
		pooled |= *name == 'n';
		want->named += name[1] == '.';
		if (strcmp(name, "n") != 0)
			*at++ = name[strlen(name) - 1];
	}
	if (!pooled)
		return;
	want->need = want->take > want->named ? want->take - want->named : 0;
	want->take = 1;
}

/* How things stand in the world: first come first. */
static struct scene scene_of(const struct world *w)
{
	struct scene scene = {0};
	struct record hold;

	for (uint64_t id = 1; id <= w->n_requests; id++) {
		const struct request *request = &w->requests[id - 1];
		struct want *want = &scene.wants[scene.count];

		if (!request->acquire || request->closed ||
			(request->answered && request->err != OK))
			continue;
		CHECK(++scene.count < PEOPLE * 20);
		*want = (struct want){.id = id, .holds = request->answered};
		want->place = places[id] ? places[id] : id;
		want->slots = option_of(request->spec, "slots=");
		want->take = option_of(request->spec, "take=");
		strcpy(want->who, request->who);
		names_note(want, engine_hold(w->engine, id, &hold) ? hold.names : request->name);
		want->shared = strstr(request->spec, "@shared") != NULL;
		scene_sort(&scene);
	}
	return scene;
}

static void scene_remove(struct scene *scene, int i)
{
	scene->count--;
	memmove(&scene->wants[i], &scene->wants[i + 1],
		(size_t)(scene->count - i) * sizeof(scene->wants[0]));
}

static bool waits(const struct scene *scene, const char *who)
{
	for (int i = 0; i < scene->count; i++)
		if (!scene->wants[i].holds && strcmp(scene->wants[i].who, who) == 0)
			return true;
	return false;
}

/* Names are single letters. */
static bool meet(const struct want *a, const struct want *b)
{
	for (const char *c = a->names; *c; c++)
		if (strchr(b->names, *c))
			return true;
	return (a->need && b->named) || (b->need && (a->named || a->need));
}

/* Whether the one name has room for him, and nobody waits for it who came before. */
static bool has_room(const struct scene *scene, int i, char name)
{
	const struct want *want = &scene->wants[i];
	int held = 0;

	for (int j = 0; j < scene->count; j++) {
		const struct want *other = &scene->wants[j];

		if (j == i || !strchr(other->names, name))
			continue;
		if (other->holds ? want->shared != other->shared : j < i)
			return false;
		held += other->holds ? other->take : 0;
	}
	return want->shared || held + want->take <= want->slots;
}

/* Returns true if the holders and the earlier waiters leave enough slots of `n`. */
static bool has_slots(const struct scene *scene, int i)
{
	const int all = scene->wants[i].named + scene->wants[i].need;
	int left = 0;

	for (const char *slot = SLOTS; *slot; slot++)
		left += has_room(scene, i, *slot);
	for (int j = 0; j < i; j++)
		left -= scene->wants[j].holds ? 0 : scene->wants[j].need;
	return all == 0 || left >= all;
}

static bool may_have(const struct scene *scene, int i)
{
	for (const char *c = scene->wants[i].names; *c; c++)
		if (!has_room(scene, i, *c))
			return false;
	return has_slots(scene, i);
}

/* Leaves those who can never go on. */
static void scene_play(struct scene *scene)
{
	for (bool moved = true; moved;) {
		moved = false;
		for (int i = 0; i < scene->count && !moved; i++) {
			struct want *want = &scene->wants[i];

			if (want->holds && !waits(scene, want->who)) {
				scene_remove(scene, i);
				moved = true;
			} else if (!want->holds && may_have(scene, i)) {
				moved = want->holds = true;
			}
		}
	}
}

static bool is_stuck(struct scene scene, uint64_t id)
{
	scene_play(&scene);
	for (int i = 0; i < scene.count; i++)
		if (scene.wants[i].id == id && !scene.wants[i].holds)
			return true;
	return false;
}

/* Whether waiter `i` waits for `who`, who holds what he wants too, or stands before him there. */
static bool leads_to(const struct scene *scene, int i, const char *who, bool seen[PEOPLE * 20])
{
	if (seen[i])
		return false;
	seen[i] = true;
	for (int j = 0; j < scene->count; j++) {
		const struct want *want = &scene->wants[i], *other = &scene->wants[j];

		if (j == i || !meet(want, other) || (!other->holds && j > i) ||
			(other->holds && want->shared && other->shared))
			continue;
		if (strcmp(other->who, who) == 0)
			return true;
		for (int k = 0; k < scene->count; k++)
			if (!scene->wants[k].holds &&
				strcmp(scene->wants[k].who, other->who) == 0 &&
				leads_to(scene, k, who, seen))
				return true;
	}
	return false;
}

static bool waits_for_himself(const struct scene *scene, uint64_t id)
{
	for (int i = 0; i < scene->count; i++)
		if (scene->wants[i].id == id)
			return leads_to(scene, i, scene->wants[i].who, (bool[PEOPLE * 20]){0});
	return false;
}

static const struct world *world; /* whose step it is */

/* Whoever is told of a deadlock can never go on, and is himself in the way. */
static void step(struct engine *engine, const struct event *event, struct effects *fx)
{
	const struct scene scene = scene_of(world);

	engine_step(engine, event, fx);
	if (fx->n_answers == 0 || fx->answers[0].err != ERR_DEADLOCK)
		return;
	CHECK(event->kind == EVENT_SUSPECT && fx->answers[0].id == event->id);
	CHECK(is_stuck(scene, event->id) && waits_for_himself(&scene, event->id));
}

/* One of what he holds; 0: he holds nothing. */
static uint64_t hold_of(const struct scene *scene, const char *who, uint64_t dice)
{
	for (int i = 0; i < scene->count; i++) {
		const struct want *want = &scene->wants[(i + (int)(dice % 97)) % scene->count];

		if (want->holds && strcmp(want->who, who) == 0)
			return want->id;
	}
	return 0;
}

/* He is interrupted, and comes back in time to his place. */
static void falter(struct world *w, const struct scene *scene, const char *who, uint64_t ms)
{
	int i = 0;

	while (scene->wants[i].holds || strcmp(scene->wants[i].who, who) != 0)
		i++;
	const struct want *want = &scene->wants[i];
	const struct request request = w->requests[want->id - 1];

	interrupted_id(w, want->id);
	advance(w, ms);
	places[w->n_requests + 1] = want->place;
	opens(w, who, request.spec);
}

static void act(struct world *w, uint64_t *seed, bool interrupts)
{
	const struct scene scene = scene_of(w);
	const char who[] = {'u', (char)('0' + check_random(seed) % PEOPLE), '\0'};
	const uint64_t dice = check_random(seed), hold = hold_of(&scene, who, dice);

	if (waits(&scene, who)) {
		if (interrupts && dice % 4 == 0)
			falter(w, &scene, who, dice / 4 % 999);
		return;
	}
	if (hold && dice % 100 < 40)
		closes_id(w, hold);
	else if (named)
		opens(w, who,
			named_specs[check_random(seed) %
				(sizeof(named_specs) / sizeof(*named_specs))]);
	else
		opens(w, who, specs[check_random(seed) % (sizeof(specs) / sizeof(specs[0]))]);
}

/* Long enough for everybody's first look; or, where one look may come too early, for their last. */
static void let_all_be_looked_at(struct world *w, bool to_the_end)
{
	advance(w, 700);
	for (int i = 0; to_the_end && engine_deadline(w->engine) != NEVER; i++) {
		CHECK(i < 2000);
		advance(w, 10000);
	}
}

static void live(uint64_t seed, bool interrupts)
{
	struct world *w = world_suspicious();

	if (named) {
		declares(w, "n@slots=named", 0666);
		declares(w, "n.x", 0666);
		declares(w, "n.y", 0666);
		declares(w, "n.z", 0666);
	}
	world = w;
	w->step = step;
	memset(places, 0, sizeof(places));
	for (int i = 0; i < STEPS; i++) {
		act(w, &seed, interrupts);
		if (check_random(&seed) % 4)
			continue;
		let_all_be_looked_at(w, interrupts);
		struct scene scene = scene_of(w);

		scene_play(&scene);
		CHECK_EQUAL(scene.count, 0);
	}
	CHECK(world_answers(w, ERR_DEADLOCK) > STEPS / 50);
	world_destroy(w);
}

static void lives(void)
{
	for (uint64_t seed = 1; seed <= 10; seed++)
		live(seed, false);
}

static void restless_lives(void)
{
	for (uint64_t seed = 11; seed <= 20; seed++)
		live(seed, true);
}

static void named_lives(void)
{
	named = true;
	for (uint64_t seed = 21; seed <= 30; seed++)
		live(seed, seed % 2);
	named = false;
}

int main(void)
{
	static const struct check_case cases[] = {
		{"who is in a deadlock is told, and nobody else", lives},
		{"the same with interrupts", restless_lives},
		{"the same with named slots", named_lives},
	};

	return CHECK_RUN(cases);
}
