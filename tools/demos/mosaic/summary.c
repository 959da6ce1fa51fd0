/* See summary.h. */
#include "mosaic/summary.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

#include "base/duration.h"
#include "base/moment.h"
#include "base/str.h"
#include "client/view/view.h"
#include "mosaic/amount.h"
#include "mosaic/mosaic.h"
#include "mosaic/run.h"
#include "base/output.h"

static double wait_ms(const struct run *run, unsigned percent)
{
	return (double)reports_percentile(&run->reports, percent) / 1000;
}

/* Writes the elements of the array `hosts`. */
static void hosts_spell(char *out, size_t room, const struct run *run)
{
	*out = '\0';
	for (size_t i = 0; i < run->mosaic->hosts.count; i++)
		text_append(out, room, "%s{\"name\":\"%s\",\"state\":\"%s\",\"tiles\":%" PRIu64 "}",
			i ? "," : "", run->mosaic->hosts.all[i].name, run->watch.states[i],
			run->board.by_host[i]);
}

void summary_write(const struct run *run)
{
	int fd = mosaic_open(run->mosaic->dir, MOSAIC_STATS, O_WRONLY | O_APPEND);
	const struct board *board = &run->board;
	const uint64_t *counts = run->reports.counts;
	char stamp[MOMENT_STAMP], hosts[HOSTS_MAX * 3 * HOST_WORD];

	if (fd < 0)
		return;
	moment_stamp(stamp, moment_now_ms());
	hosts_spell(hosts, sizeof(hosts), run);
	dprintf(fd,
		"{\"ts\":\"%s\",\"done\":%" PRIu64 ",\"total\":%" PRIu64
		",\"rate_1s\":%.1f,\"rate_10s\":%.1f,\"wait_p50_ms\":%.1f,\"wait_p95_ms\":%.1f"
		",\"timeouts\":%" PRIu64 ",\"impatient\":%" PRIu64 ",\"lost\":%" PRIu64
		",\"fenced\":%" PRIu64 ",\"recovered\":%" PRIu64
		",\"workers\":%zu,\"killed\":%zu,\"frames\":%u,\"slowest_ms\":%u"
		",\"hosts\":[%s]}\n",
		stamp, board->done, board->total, board_rate(board, 1), board_rate(board, 10),
		wait_ms(run, 50), wait_ms(run, 95), counts[REPORT_TIMEOUT],
		counts[REPORT_IMPATIENT], counts[REPORT_LOST], counts[REPORT_FENCED],
		counts[REPORT_RECOVERED], run->crew.alive, run->crew.killed, run->frames,
		run->slowest_ms, hosts);
	close(fd);
}

/* Prints how long the workers waited. A worker reports only the try that got the lock, so --timeout limits these figures. */
static void waits_print(const struct run *run)
{
	const struct reports *reports = &run->reports;
	const uint64_t timeouts =
		reports->counts[REPORT_TIMEOUT] + reports->counts[REPORT_IMPATIENT];
	const char *half = amount_waited(reports_percentile(reports, 50));
	const char *most = amount_waited(reports_percentile(reports, 95));
	const char *were = timeouts == 1 ? "was" : "were";
	char limit[DURATION_TEXT];
	const char *omitted = reports->counts[REPORT_FROZEN]
		? " That omits the waits that began in a freeze."
		: "";

	if (!output_width()) {
		printf("The median wait for the lock was %s, and 95 %% were within %s.%s\n", half,
			most, omitted);
		if (timeouts)
			printf("%s timed out and %s retried, which is expected.\n",
				amount_of(timeouts, "wait"), were);
		return;
	}
	message_print(stdout, 0,
		str("Tries that got the lock waited a median of %s, and 95 %% at most %s.%s", half,
			most, omitted));
	duration_spell(limit, run->mosaic->timeout_ms);
	if (timeouts)
		message_print(stdout, 0,
			str("Another %s timed out%s and %s repeated, which is expected.",
				timeouts == 1 ? "try" : str("%s tries", amount_text(timeouts)),
				str_if(!reports->counts[REPORT_IMPATIENT], " after %s", limit),
				were));
}

/* Prints the number of each kind of disturbance, and leaves out those that did not happen. */
static void mishaps_print(const struct run *run)
{
	const uint64_t *counts = run->reports.counts;
	const struct {
		uint64_t count;
		const char *noun, *rest;
	} all[] = {
		{run->crew.killed, "worker", "killed"},
		{counts[REPORT_LOST], "tile", "discarded because the lock was lost"},
		{counts[REPORT_FENCED], "write", "refused for an old fencing token"},
		{counts[REPORT_RECOVERED], "tile",
			"repainted after a worker died or lost the lock"},
	};

	for (size_t i = 0; i < sizeof(all) / sizeof(*all); i++)
		if (all[i].count)
			message_print(stdout, 0,
				str("%s %s %s.", amount_of(all[i].count, all[i].noun),
					all[i].count == 1 ? "was" : "were", all[i].rest));
}

/* Prints the length of the log, and the last hash of its chain. */
static void log_print(const struct run *run)
{
	struct mount_view *status =
		mosaic_locked(run->mosaic) ? mount_status(run->watch.mount) : NULL;
	const struct log_view *log = status ? &status->log : NULL;
	const char *events = amount_of(log ? (uint64_t)log->seq : 0, "event");

	if (log && output_width())
		message_print(stdout, 0,
			str("The lock service logged %s; their hash chain ends in %.12s.", events,
				log->h));
	else if (log)
		printf("The audit log has %s (last hash %.12s).\n", events, log->h);
	view_free(status);
}

void summary_print(const struct run *run)
{
	const int64_t took_ms = monotonic_ms() - run->start_ms;
	char took[DURATION_TEXT];

	duration_spell(took, took_ms);
	message_print(stdout, 0,
		str("%" PRIu64 " of %" PRIu64 " tiles painted by %s in %s%s%s.", run->board.done,
			run->board.total, amount_of(run->mosaic->workers, "worker"), took,
			mosaic_locked(run->mosaic) ? "" : ", without a lock",
			run->stopped ? ", then stopped" : ""));
	for (size_t i = 0; i < run->mosaic->hosts.count; i++)
		printf("Host %s painted %s.\n", run->mosaic->hosts.all[i].name,
			amount_of(run->board.by_host[i], "tile"));
	if (mosaic_locked(run->mosaic))
		waits_print(run);
	mishaps_print(run);
	if (run->frames)
		message_print(stdout, 0,
			str("The display drew %.1f frames a second, at most %u ms apart.",
				run->frames * 1000.0 / (double)took_ms, run->slowest_ms));
	log_print(run);
}
