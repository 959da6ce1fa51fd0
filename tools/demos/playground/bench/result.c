/* See result.h. */
#include "result.h"

#include <inttypes.h>
#include <sched.h>
#include <sys/param.h>

#include "base/output.h"
#include "core/base/number.h"
#include "fixture.h"

static int bucket_of(int64_t us)
{
	int first = 0;

	for (; us >= 2 * HISTOGRAM_STEPS; us /= 2)
		first += HISTOGRAM_STEPS;
	return MIN(first + (int)us, HISTOGRAM_BUCKETS - 1);
}

static int64_t bucket_end(int bucket)
{
	int64_t width = 1;

	for (; bucket >= 2 * HISTOGRAM_STEPS; bucket -= HISTOGRAM_STEPS)
		width *= 2;
	return (bucket + 1) * width - 1;
}

void histogram_add(struct histogram *histogram, int64_t us)
{
	histogram->buckets[bucket_of(us)]++;
	histogram->count++;
	histogram->sum_us += us;
	histogram->max_us = MAX(histogram->max_us, us);
}

/* Returns the latency at the given percentile, in microseconds, rounded up to the upper bound of its bucket. */
static int64_t histogram_percentile(const struct histogram *histogram, int percent)
{
	const int64_t rank = (int64_t)percentile_rank(histogram->count, percent);
	int bucket = 0;

	for (int64_t seen = histogram->buckets[0]; seen < rank;)
		seen += histogram->buckets[++bucket];
	return MIN(bucket_end(bucket), histogram->max_us);
}

/* Returns how many latencies are in the bucket that contains `us` or in a lower one. */
static int64_t histogram_within(const struct histogram *histogram, int64_t us)
{
	int64_t count = 0;

	for (int bucket = bucket_of(us); bucket >= 0; bucket--)
		count += histogram->buckets[bucket];
	return count;
}

enum { BARS = 12, METHOD_SIZE = 768 };

static const char *const states[] = {
	"preparing", "running", "cleaning", "finished", "stopped", "failed"};

/* The upper ends of the bars of the histogram. The last bar has none. */
static const int64_t bar_us[BARS - 1] = {
	500, 1000, 2000, 5000, 10000, 20000, 50000, 100000, 200000, 500000, 1000000};

static int64_t bar_count(const struct histogram *latency, int bar)
{
	return (bar < BARS - 1 ? histogram_within(latency, bar_us[bar]) : latency->count) -
		(bar > 0 ? histogram_within(latency, bar_us[bar - 1]) : 0);
}

static double ms(int64_t us)
{
	return (double)us / 1000;
}

static double per_second(const struct tally *tally, int64_t count)
{
	return tally->us > 0 ? (double)count * 1e6 / (double)tally->us : 0;
}

static double average_ms(const struct histogram *latency)
{
	if (latency->count <= 0)
		return 0;
	return ms(latency->sum_us / latency->count);
}

static const char *method(const struct plan *plan, char text[METHOD_SIZE])
{
	const int percent = plan_write_percent(plan->type);
	cpu_set_t cpus;

	snprintf(text, METHOD_SIZE,
		"%s over HTTP on %d items at random, with %" PRIu64 " bytes of payload.\n"
		"Connections: %" PRIu64 ", spread over the nodes.\n",
		percent == 100    ? "PUT"
			: percent ? "Half PUT, half GET"
				  : "GET",
		FIXTURE_ITEMS, plan->payload_size, plan->concurrency);
	if (plan->rate)
		text_append(text, METHOD_SIZE,
			"The target is %" PRIu64
			" requests per second.\nLatency is measured from each request's planned arrival.\n",
			plan->rate);
	else
		text_append(text, METHOD_SIZE,
			"Each connection sends its next request when the reply arrives.\nLatency is measured from sending.\n");
	if (percent > 0)
		text_append(
			text, METHOD_SIZE, "A write is complete once two nodes have saved it.\n");
	if (percent < 100)
		text_append(text, METHOD_SIZE, "A node answers a read from its own copy.\n");
	text_append(text, METHOD_SIZE, "MB/s includes only HTTP bodies.");
	if (sched_getaffinity(0, sizeof(cpus), &cpus) == 0)
		text_append(text, METHOD_SIZE, " CPUs for nodes and generator together: %d.",
			CPU_COUNT(&cpus));
	return text;
}

static void tally_add(cJSON *json, const struct tally *tally)
{
	const struct histogram *latency = &tally->latency;
	cJSON *figures;

	cJSON_AddNumberToObject(json, "ops_per_sec", per_second(tally, tally->ops));
	cJSON_AddNumberToObject(
		json, "write_mb_per_sec", per_second(tally, tally->bytes_sent) / 1e6);
	cJSON_AddNumberToObject(
		json, "read_mb_per_sec", per_second(tally, tally->bytes_received) / 1e6);
	if (latency->count == 0) {
		cJSON_AddNullToObject(json, "latency_ms");
		return;
	}
	figures = cJSON_AddObjectToObject(json, "latency_ms");
	cJSON_AddNumberToObject(figures, "avg", average_ms(latency));
	cJSON_AddNumberToObject(figures, "p50", ms(histogram_percentile(latency, 50)));
	cJSON_AddNumberToObject(figures, "p95", ms(histogram_percentile(latency, 95)));
	cJSON_AddNumberToObject(figures, "p99", ms(histogram_percentile(latency, 99)));
	cJSON_AddNumberToObject(figures, "max", ms(latency->max_us));
}

static void bars_add(cJSON *bars, const struct histogram *latency)
{
	for (int i = 0; i < BARS; i++) {
		cJSON *bar = cJSON_CreateObject();

		cJSON_AddItemToObject(bar, "up_to_ms",
			i < BARS - 1 ? cJSON_CreateNumber(ms(bar_us[i])) : cJSON_CreateNull());
		cJSON_AddNumberToObject(bar, "count", (double)bar_count(latency, i));
		cJSON_AddItemToArray(bars, bar);
	}
}

cJSON *result_json(const struct result *result)
{
	cJSON *json = cJSON_CreateObject(), *nodes;
	char text[METHOD_SIZE];

	cJSON_AddStringToObject(json, "state", states[result->state]);
	cJSON_AddBoolToObject(json, "active", result->state < BENCH_FINISHED);
	cJSON_AddNumberToObject(json, "run", result->run);
	cJSON_AddStringToObject(json, "type", result->plan.type);
	cJSON_AddNumberToObject(json, "concurrency", (double)result->plan.concurrency);
	cJSON_AddNumberToObject(json, "duration_secs", (double)result->plan.duration_ms / 1000);
	cJSON_AddNumberToObject(json, "payload_size", (double)result->plan.payload_size);
	cJSON_AddNumberToObject(json, "rate", (double)result->plan.rate);
	cJSON_AddNumberToObject(json, "elapsed_secs", (double)result->total.us / 1e6);
	cJSON_AddNumberToObject(json, "reads", (double)result->reads);
	cJSON_AddNumberToObject(json, "writes", (double)result->writes);
	cJSON_AddNumberToObject(json, "errors", (double)result->errors);
	cJSON_AddNumberToObject(json, "unsent", (double)result->unsent);
	nodes = cJSON_AddArrayToObject(json, "by_node");
	for (int id = 0; id < NODES; id++)
		cJSON_AddItemToArray(nodes, cJSON_CreateNumber((double)result->by_node[id]));
	tally_add(json, &result->total);
	if (result->recent.us > 0)
		tally_add(cJSON_AddObjectToObject(json, "recent"), &result->recent);
	bars_add(cJSON_AddArrayToObject(json, "histogram"), &result->total.latency);
	cJSON_AddStringToObject(json, "trouble", result->trouble);
	cJSON_AddStringToObject(json, "method", method(&result->plan, text));
	return json;
}

void result_print_progress(const struct result *result)
{
	const struct tally *recent = &result->recent;

	printf("%5.1f s %7.0f ops/s   errors %" PRId64, ms(result->total.us) / 1000,
		per_second(recent, recent->ops), result->errors);
	if (recent->latency.count > 0)
		printf("   p99 %.1f ms", ms(histogram_percentile(&recent->latency, 99)));
	putchar('\n');
	fflush(stdout);
}

void result_print(const struct result *result)
{
	const struct tally *total = &result->total;
	const struct histogram *latency = &total->latency;
	char text[METHOD_SIZE];

	printf("\n%.0f operations a second; %s after %.1f s\n", per_second(total, total->ops),
		states[result->state], ms(total->us) / 1000);
	printf("%" PRId64 " writes, %" PRId64 " reads, %" PRId64 " errors, %" PRId64 " unsent\n",
		result->writes, result->reads, result->errors, result->unsent);
	printf("%.2f MB/s written, %.2f MB/s read\n", per_second(total, total->bytes_sent) / 1e6,
		per_second(total, total->bytes_received) / 1e6);
	if (latency->count > 0)
		printf("latency in ms: avg %.2f, p50 %.2f, p95 %.2f, p99 %.2f, max %.2f\n\n",
			average_ms(latency), ms(histogram_percentile(latency, 50)),
			ms(histogram_percentile(latency, 95)),
			ms(histogram_percentile(latency, 99)), ms(latency->max_us));
	for (int i = 0; latency->count > 0 && i < BARS; i++)
		printf("%5s %4g ms %9" PRId64 " %.*s\n", i < BARS - 1 ? "up to" : "over",
			ms(bar_us[i < BARS - 1 ? i : i - 1]), bar_count(latency, i),
			(int)(40 * bar_count(latency, i) / latency->count),
			"########################################");
	printf("\n%s\n", method(&result->plan, text));
}
