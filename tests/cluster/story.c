/* See story.h. */
#include "story.h"

struct process *on(int host)
{
	return process_create(&hosts[host]);
}

struct request *ends(struct request *request, enum err err)
{
	for (const uint64_t end = world.now + 3 * TTL; !request->done; pass(MS))
		must(world.now < end, "#%u gets no answer", TICKET(request));
	must(request->answer.err == err, "#%u ends with error %d, not %d", TICKET(request),
		request->answer.err, err);
	return request;
}

struct request *succeeds(struct request *request)
{
	return ends(request, OK);
}

struct request *holder(int host, const char *spec)
{
	return succeeds(ask(on(host), EVENT_ACQUIRE, spec));
}

struct request *waiter(int host, const char *spec)
{
	struct request *request = ask(on(host), EVENT_ACQUIRE, spec);

	pass(10 * MS);
	expect(!request->done);
	return request;
}

void beats(int host, int count)
{
	while (count-- > 0)
		succeeds(ask(on(host), EVENT_TICK, NULL));
}

void checkpoints_pass(int count)
{
	for (const int64_t end = store_get(POINTER_KEY).version + count;
		store_get(POINTER_KEY).version < end;)
		beats(0, 1);
	pass(100 * MS);
}

uint64_t file_create(void)
{
	return succeeds(act_change(on(0), RECORD_CREATE, "f"))->answer.token;
}

void all_serve(void)
{
	hosts_each(host) await(3 * TTL, host_is(host, CLUSTER_SERVING));
}

void hosts_grow(int count)
{
	while (HOSTS < count) {
		hosts_create(HOSTS + 1, TTL / MS);
		all_serve();
	}
}

static void story_tell(uint64_t rule)
{
	void (*const *const books[])(void) = {session_stories, state_stories, operator_stories,
		lease_stories, host_stories, etcd_stories, series_stories};

	for (size_t book = 0; book < COUNT(books); book++)
		for (size_t page = 0; books[book][page]; page++)
			if (--rule == 0) {
				books[book][page]();
				return;
			}
	must(false, "there is no such rule");
}

void rule_run(uint64_t rule)
{
	hosts_create(3, TTL / MS);
	if (IS_MIXED(rule))
		host_make_old(&hosts[2]);
	all_serve();
	story_tell(rule);
	schedule_end();
}
