/* See summary.h. */
#include "mosaic/summary.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

#include "base/duration.h"
#include "base/json.h"
#include "base/moment.h"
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

/* Prints the number of each kind of disturbance, and leaves out those that did not happen. */
static void mishaps_print(const struct run *run)
{
	const uint64_t *counts = run->reports.counts;
	const struct {
		uint64_t count;
		const char *word;
	} all[] = {{counts[REPORT_TIMEOUT] + counts[REPORT_IMPATIENT], "timed out"},
		{run->crew.killed, "killed"}, {counts[REPORT_LOST], "lost"},
		{counts[REPORT_FENCED], "refused for an old token"},
		{counts[REPORT_RECOVERED], "recovered"}};
	const char *comma = "";

	for (size_t i = 0; i < sizeof(all) / sizeof(*all); i++) {
		if (!all[i].count)
			continue;
		printf("%s%" PRIu64 " %s", comma, all[i].count, all[i].word);
		comma = ", ";
	}
	if (*comma)
		putchar('\n');
}

/* Prints the length of the log, and the last hash of its chain. */
static void log_print(const struct run *run)
{
	cJSON *status = mosaic_locked(run->mosaic) ? mount_status(run->watch.mount, NULL) : NULL;
	const cJSON *log = json_object(status, "log");

	if (log)
		printf("The audit log has %" PRId64 " chained events, to %.12s\n",
			json_int(log, "seq", 0), json_text(log, "h"));
	cJSON_Delete(status);
}

void summary_print(const struct run *run)
{
	const int64_t took_ms = monotonic_ms() - run->start_ms;
	const uint64_t workers = run->mosaic->workers;
	char took[DURATION_TEXT];

	duration_spell(took, took_ms);
	printf("%" PRIu64 " of %" PRIu64 " tiles by %" PRIu64 " worker%s in %s%s", run->board.done,
		run->board.total, workers, workers == 1 ? "" : "s", took,
		run->stopped ? "; stopped" : "");
	if (mosaic_locked(run->mosaic))
		printf("; wait p50 %.0f ms, p95 %.0f ms\n", wait_ms(run, 50), wait_ms(run, 95));
	else
		puts("; NO LOCK");
	for (size_t i = 0; i < run->mosaic->hosts.count; i++)
		printf("Host %s painted %" PRIu64 "\n", run->mosaic->hosts.all[i].name,
			run->board.by_host[i]);
	mishaps_print(run);
	if (run->frames)
		printf("%.1f frames a second, the longest pause %u ms\n",
			run->frames * 1000.0 / (double)took_ms, run->slowest_ms);
	log_print(run);
}
