/* Views: what users read of the engine, byte by byte. */
#include <stdlib.h>
#include <string.h>

#include "core/view/metrics.h"
#include "harness/lock_deed.h"

#define HOLDER                                                                                     \
	"{\"owner\":\"alice\",\"uid\":1001,\"host\":\"box\",\"pid\":1001,\"pid_start_ns\":7007,"   \
	"\"pid_status\":\"alive\",\"kind\":\"open\",\"mode\":\"exclusive\",\"token\":1,"           \
	"\"acquired_ts\":\"2026-01-28T20:15:12.123Z\",\"age_ms\":41,\"ttl_ms\":null,"              \
	"\"expires_at\":null,\"remaining_ms\":null,\"renewals\":0}"
#define FREEZE                                                                                     \
	"{\"name\":\"build\",\"owner\":\"root\",\"uid\":0,\"pid\":1018,"                           \
	"\"since\":\"2026-01-28T20:15:12.123Z\",\"ttl_ms\":2000,"                                  \
	"\"expires_at\":\"2026-01-28T20:15:14.123Z\",\"remaining_ms\":1959}"

/* A text as a string; to be freed by the caller. */
static char *string_of(struct text *text)
{
	text_add(text, "", 1);
	CHECK(!text->failed);
	return text->data;
}

/* alice holds deploy, bob and dave wait for it, carol's wait is paused; build is frozen. */
static struct world *busy(void)
{
	struct world *w = world_create();

	opens(w, "alice", "deploy");
	opens(w, "carol", "deploy");
	interrupted(w, "carol", "deploy");
	opens(w, "bob", "deploy");
	freezes(w, "root", "build", "2s");
	advance(w, 29);
	opens(w, "dave", "deploy@owner=ci");
	advance(w, 12);
	return w;
}

static void one_name(void)
{
	static const char held[] =
		"{\"version\":1,\"name\":\"deploy\",\"state\":\"held\",\"holder\":" HOLDER
		",\"holders\":[" HOLDER "],\"waiters\":[{\"position\":1,\"owner\":\"bob\",\"uid\":"
		"1002,\"pid\":1002,\"mode\":\"exclusive\",\"waited_ms\":41},{\"position\":2,"
		"\"owner\":\"ci\",\"uid\":1004,\"pid\":1004,\"mode\":\"exclusive\",\"waited_ms\":"
		"12}],\"freeze\":null}";
	static const char frozen[] =
		"{\"name\":\"build\",\"state\":\"frozen\",\"holder\":null,"
		"\"holders\":[],\"all_freezes\":[" FREEZE "],\"waiters\":[],\"freeze\":" FREEZE "}";
	static const char unused[] = "{\"name\":\"test\",\"state\":\"free\",\"holder\":null,"
				     "\"holders\":[],\"waiters\":[],\"freeze\":null}";
	struct world *w = busy();
	struct view view = world_view(w, w->engine);
	struct text a = {0}, b = {0}, c = {0};

	view_name(&view, "deploy", true, &a);
	view_name(&view, "build", false, &b);
	view_name(&view, "test", false, &c);
	CHECK_STRING(string_of(&a), held);
	CHECK_STRING(string_of(&b), frozen);
	CHECK_STRING(string_of(&c), unused);
	text_finish(&a);
	text_finish(&b);
	text_finish(&c);
	world_destroy(w);
}

/* A name is held before it is frozen, and its own freeze comes before that of everything. */
static void states(void)
{
	struct world *w = busy();
	struct view view;
	struct text a = {0}, b = {0}, c = {0};

	freezes(w, "root", "@all", "2s");
	freezes(w, "root", "deploy", "2s");
	view = world_view(w, w->engine);
	view_name(&view, "deploy", true, &a);
	CHECK(strstr(string_of(&a), "\"state\":\"held\""));
	CHECK(strstr(a.data, "\"freeze\":{\"name\":\"deploy\""));
	view_name(&view, "test", true, &b);
	CHECK(strstr(string_of(&b), "\"state\":\"frozen\""));
	CHECK(strstr(b.data, "\"freeze\":{\"name\":\"@all\""));
	view_freezes(&view, false, &c);
	CHECK(strstr(string_of(&c), "},{\"name\":\"@all\"") && c.data[0] == '{');
	text_finish(&a);
	text_finish(&b);
	text_finish(&c);
	world_destroy(w);
}

static void all_names(void)
{
	struct world *w = busy();
	struct text used = {0}, frozen = {0}, locks = {0};
	struct view view = world_view(w, w->engine);

	opens(w, "erin", "lost@ttl=1s");
	breaks(w, "root", "lost", 2);
	opens(w, "erin", "a");
	freezes(w, "root", "@all", "2s");
	view_names(w->engine, LISTING_USED, &used);
	view_names(w->engine, LISTING_FROZEN, &frozen);
	CHECK(used.len == 15 && memcmp(used.data, "a\0build\0deploy", 15) == 0);
	CHECK(frozen.len == 11 && memcmp(frozen.data, "@all\0build", 11) == 0);
	view_locks(&view, &locks);
	CHECK(!strstr(string_of(&locks), "lost") && strstr(locks.data, "},{\"name\":\"build\""));
	text_finish(&used);
	text_finish(&frozen);
	text_finish(&locks);
	world_destroy(w);
}

static void owners(void)
{
	struct world *w = busy();
	uint32_t uid = 0;
	int64_t ms = 0;

	CHECK(view_owner(w->engine, "deploy", &uid, &ms) && uid == 1001);
	CHECK_EQUAL(ms, w->start.wall_ms);
	CHECK(view_owner(w->engine, "build", &uid, &ms) && uid == 0);
	CHECK(view_freeze_owner(w->engine, "build", &uid, &ms));
	CHECK(!view_freeze_owner(w->engine, "deploy", &uid, &ms));
	CHECK(!view_owner(w->engine, "test", &uid, &ms));
	CHECK(!view_freeze_owner(w->engine, "@all", &uid, &ms));
	world_destroy(w);
}

static const char *const metrics_lines[] = {"\nlokt_names 2\n", "\nlokt_holders 1\n",
	"\nlokt_leases 0\n", "\nlokt_denials_total{reason=\"deadlock\"} 0\n",
	"\nlokt_denials_total{reason=\"limit\"} 0\n", "\nlokt_waiters 3\n", "\nlokt_freezes 1\n",
	"\nlokt_grants_total 1\n", "\nlokt_releases_total 0\n", "\nlokt_renewals_total 1\n",
	"\nlokt_expired_total 0\n", "\nlokt_pruned_total 0\n", "\nlokt_broken_total 0\n",
	"\nlokt_freezes_total 1\n", "\nlokt_denials_total{reason=\"held\"} 0\n",
	"\nlokt_denials_total{reason=\"timeout\"} 0\n",
	"\nlokt_denials_total{reason=\"frozen\"} 1\n",
	"\nlokt_denials_total{reason=\"permission\"} 0\n",
	"\nlokt_denials_total{reason=\"declared\"} 0\n",
	"\nlokt_denials_total{reason=\"slots\"} 0\n",
	"\nlokt_denials_total{reason=\"cancelled\"} 0\n", "# TYPE lokt_names gauge\nlokt_names ",
	"# TYPE lokt_grants_total counter\nlokt_grants_total "};

static void numbers(void)
{
	struct world *w = busy();
	struct view view = world_view(w, w->engine);
	struct text totals = {0}, metrics = {0};
	struct engine *heir;

	opens(w, "erin", "build");
	renews(w, "alice", "deploy", "1s");
	view_totals(&view, &totals);
	CHECK_STRING(string_of(&totals),
		"{\"names\":2,\"holders\":1,\"leases\":0,\"waiters\":3,\"freezes\":1,\"grants\":1,"
		"\"releases\":"
		"0,"
		"\"renewals\":1,\"expired\":0,\"pruned\":0,\"broken\":0,\"denials\":1}");
	view_metrics(&view, &metrics);
	string_of(&metrics);
	for (size_t i = 0; i < sizeof(metrics_lines) / sizeof(metrics_lines[0]); i++)
		if (!strstr(metrics.data, metrics_lines[i]))
			check_fail(__FILE__, __LINE__, "no %s", metrics_lines[i]);
	CHECK(!strstr(metrics.data, "reason=\"killed\""));
	text_finish(&totals);
	metrics.len = 0;
	metric_write(&metrics, "lag_seconds", "Lag.", 2005);
	string_of(&metrics);
	CHECK(strcmp(metrics.data,
		      "# HELP lokt_lag_seconds Lag.\n# TYPE lokt_lag_seconds gauge\n"
		      "lokt_lag_seconds 2.005\n") == 0);
	text_finish(&metrics);
	heir = engine_create();
	engine_inherit_counters(heir, w->engine);
	CHECK_EQUAL(engine_counters(heir)->grants, 1);
	engine_destroy(heir);
	world_destroy(w);
}

static void use_of_limits(void)
{
	struct world *w = world_limited(LIMIT_HOLDS, 4, 10);
	const struct view view = world_view(w, w->engine);
	struct text metrics = {0};

	w->settings.limits.total[LIMIT_FREEZES] = 1;
	world_configure(w);
	opens(w, "alice", "a");
	opens(w, "alice", "b");
	opens(w, "bob", "c");
	freezes(w, "root", "d", "1m");
	view_metrics(&view, &metrics);
	string_of(&metrics);
	CHECK(strstr(metrics.data, "\nlokt_limit_used_percent{limit=\"max_holds\"} 30\n"));
	CHECK(strstr(metrics.data, "\nlokt_limit_used_percent{limit=\"max_freezes\"} 100\n"));
	CHECK(strstr(metrics.data, "_percent{limit=\"max_holds\",uid=\"1001\"} 50\n"));
	CHECK(!strstr(metrics.data, "uid=\"1002\""));
	text_finish(&metrics);
	world_destroy(w);
}

/* What the holder's descriptor reads; who waits or has gone reads nothing. */
static void one_hold(void)
{
	struct world *w = busy();
	struct view view = world_view(w, w->engine);
	struct text text = {0};

	CHECK(view_hold(&view, 1, &text));
	CHECK_STRING(string_of(&text),
		"{\"name\":\"deploy\",\"token\":1,\"mode\":\"exclusive\",\"owner\":\"alice\","
		"\"uid\":1001,\"pid\":1001,\"acquired_ts\":\"2026-01-28T20:15:12.123Z\","
		"\"ttl_ms\":null,\"expires_at\":null,\"state\":\"held\"}\n");
	for (uint64_t id = 2; id < 9; id++)
		CHECK(!view_hold(&view, id, &text));
	text_finish(&text);
	world_destroy(w);
}

static void step_on_host_2(struct engine *engine, const struct event *event, struct effects *fx)
{
	struct event own = *event;

	own.who.process.host = 2;
	engine_step(engine, &own, fx);
}

static const char *host_name(const void *self, uint32_t host, bool *local)
{
	*local = host == *(const uint32_t *)self;
	return host == 2 ? "two" : "other";
}

static size_t occurrences(const char *text, const char *part)
{
	size_t count = 0;

	for (; (text = strstr(text, part)); text++)
		count++;
	return count;
}

static void hosts(void)
{
	struct world *w = world_create();

	w->step = step_on_host_2;
	creates(w, "run/x", NODE_FILE);
	locks(w, (struct opened){.who = "alice", .file = NODE_FIRST, .handle = 1}, HOLD_FLOCK,
		"exclusive");
	locks(w, (struct opened){.who = "bob", .file = NODE_FIRST, .handle = 2}, HOLD_FLOCK,
		"exclusive");
	freezes(w, "root", "run/x", "1s");
	for (uint32_t self = 1; self <= 2; self++) {
		struct view view = world_view(w, w->engine);
		struct text text = {0};
		char *json;

		view.host_name = host_name;
		view.cluster = &self;
		view_name(&view, "run/x", true, &text);
		json = string_of(&text);
		/* the holder twice, the waiter, the freeze twice and the file's creator */
		CHECK_EQUAL(occurrences(json, "\"host\":"), 6);
		CHECK_EQUAL(occurrences(json, "\"host\":\"two\",\"host_id\":2,"), 6);
		CHECK_EQUAL(occurrences(json, self == 2 ? "\"local\":true" : "\"local\":false"), 6);
		CHECK_EQUAL(occurrences(json, self == 2 ? "\"alive\"" : "\"unknown\""), 3);
		free(json);
	}
	world_destroy(w);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"one name: held, frozen or unused", one_name},
		{"held comes before frozen, a name's freeze before that of all", states},
		{"the names that are used, and those that are frozen", all_names},
		{"owners and times for ls", owners},
		{"totals and metrics", numbers},
		{"the use of limits", use_of_limits},
		{"what a descriptor reads", one_hold},
		{"a cluster names hosts, and checks only local processes", hosts},
	};

	return CHECK_RUN(cases);
}
