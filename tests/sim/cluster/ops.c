/* Implements the callbacks that the cluster code makes into a simulated server. The server may pause or crash at the start
 * or at the end of each callback. See host.h. */
#include <stdlib.h>

#include "judge.h"
#include "net.h"

static void trap_check(struct host *host, enum point point)
{
	struct trap *trap = &host->traps[point];

	if (!trap->in || --trap->in)
		return;
	if (trap->blow == BLOW_PAUSE) {
		tell("%s pauses in callback %d", NAME(host), point);
		host->dozed |= point == AT_NOW;
		pass(trap->time);
		return;
	}
	tell("%s crashes in callback %d", NAME(host), point);
	host->cluster = NULL;
	host->busy = false;
	heap_clear(&host->heap);
	host_strike(host, trap->blow, trap->time);
	longjmp(host->crash, 1);
}

static void enter(struct host *host, enum point point)
{
	world.heap = NULL;
	trap_check(host, point);
}

static void leave(struct host *host, enum point point)
{
	host->dozed &= point == AT_NOW;
	trap_check(host, point);
	world.heap = &host->heap;
}

/* The judge's own questions read the clock too, and run into no trap. */
static struct now on_now(void *context)
{
	struct host *host = context;
	const bool server = world.heap;
	struct now now = {0};

	if (server)
		enter(host, AT_NOW);
	now.boot_ns = host_clock(host);
	now.wall_ms = host->wall_lead_ms + (int64_t)((now.boot_ns - host->boot_lead) / MS);
	if (server)
		leave(host, AT_NOW);
	return now;
}

static void on_call(void *host, const struct etcd_call *call)
{
	enter(host, AT_CALL);
	net_call(host, call);
	leave(host, AT_CALL);
}

static void on_answer(void *host, const struct answer *answer)
{
	judge_deadline(answer);
	enter(host, AT_ANSWER);
	request_answer(answer);
	act_at_once(answer->request);
	leave(host, AT_ANSWER);
}

static void on_notice(void *host, void *request)
{
	enter(host, AT_NOTICE);
	hold_poll(request);
	act_at_once(request);
	leave(host, AT_NOTICE);
}

/* Returns the token of the last grant in these lines, or `token` if they have none. */
static uint64_t token_after(uint64_t token, struct bytes lines)
{
	const char *at = lines.data, *end = at + lines.len;

	while ((at = memmem(at, (size_t)(end - at), "\"acquire\"", 9)) &&
		(at = memmem(at, (size_t)(end - at), "\"token\":", 8)))
		token = strtoull(at + 8, NULL, 10);
	return token;
}

static void on_lines(void *context, struct bytes lines, const struct chain_head *head, bool gap)
{
	struct host *host = context;

	enter(host, AT_LINES);
	judge_lines(host, lines, head, gap);
	host->config.logged = *head;
	host->config.token = token_after(host->config.token, lines);
	host->gaps += gap;
	if (gap || one_in(4))
		host->synced = *head;
	leave(host, AT_LINES);
}

static void on_reloaded(void *context)
{
	struct host *host = context;

	enter(host, AT_RELOADED);
	tell("%s has loaded the state", NAME(host));
	opens_count(host);
	host->jobs_due = 0;
	leave(host, AT_RELOADED);
}

static void on_remember(void *context)
{
	struct host *host = context;

	enter(host, AT_REMEMBER);
	host->saved = host->membership.persisted;
	host->config.card.id = cluster_identity(host->cluster, &host->config.last_join);
	leave(host, AT_REMEMBER);
}

static void on_say(void *context, int priority, const char *text)
{
	struct host *host = context;

	enter(host, AT_SAY);
	tell("%s says <%d> %s", NAME(host), priority, text);
	must(host->copied || !strstr(text, COPY_WARNING), "%s imagines a copy", NAME(host));
	text_put(&host->said, text);
	leave(host, AT_SAY);
}

/* These bits are not from dice(), so that they do not change the faults that a seed picks. */
static uint64_t on_draw(void *host)
{
	static uint64_t state;

	(void)host;
	return random_next(&state);
}

struct cluster_ops host_ops(struct host *host)
{
	return (struct cluster_ops){on_now, on_call, on_answer, on_notice, on_lines, on_reloaded,
		on_remember, on_say, host, NULL, on_draw};
}
