/* See report.h. */
#include "report.h"

#include <inttypes.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

#include <cjson/cJSON.h>

#include "etcd.h"
#include "parts.h"
#include "base/system.h"

static int own_id;

/* Publishes `value` in `copies`, an array of two. It fills the element that readers are not using, and then increments
 * `*count`, which makes that element the current one. */
static void copies_write(_Atomic unsigned *count, void *copies, const void *value, size_t size)
{
	memcpy((char *)copies + (*count + 1) % 2 * size, value, size);
	++*count;
}

static void copies_read(_Atomic unsigned *count, const void *copies, void *out, size_t size)
{
	unsigned seen;

	do {
		seen = *count;
		memcpy(out, (const char *)copies + seen % 2 * size, size);
		atomic_thread_fence(memory_order_acquire);
	} while (seen != *count);
}

struct member_report report_member(int id)
{
	struct member_report report;

	copies_read(
		&board->nodes[id].member_count, board->nodes[id].members, &report, sizeof(report));
	return report;
}

struct mount_report report_mount(int id)
{
	struct mount_report report;

	copies_read(
		&board->nodes[id].mount_count, board->nodes[id].mounts, &report, sizeof(report));
	return report;
}

bool report_serves(int id, int64_t since_ms)
{
	struct member_report member = report_member(id);
	struct mount_report mount = report_mount(id);

	return member.at_ms > since_ms && member.leader && mount.at_ms > since_ms &&
		strcmp(mount.state, "serving") == 0;
}

/* Returns the mount's status.json, or NULL. */
static cJSON *status_read(void)
{
	char path[PATH_MAX], *text = NULL;
	FILE *file = fopen(board_path(path, NODE_MOUNT "/status.json", own_id), "re");
	cJSON *status = NULL;
	size_t room = 0;

	if (!file)
		return NULL;
	if (getdelim(&text, &room, '\0', file) > 0)
		status = cJSON_Parse(text);
	free(text);
	fclose(file);
	return status;
}

/* Updates `report` from the mount's status.json and the last line of its audit log. If that line cannot be read, `seq`
 * and `hash` keep their previous values. */
static void mount_sample(struct mount_report *report)
{
	char path[PATH_MAX], tail[8192];
	const char *line = file_last_line(
		board_path(path, NODE_MOUNT "/audit.jsonl", own_id), tail, sizeof(tail));
	const char *hash = strstr(line, ",\"h\":\"");
	cJSON *status = status_read();
	const cJSON *cluster = cJSON_GetObjectItem(status, "cluster");
	const char *state = cJSON_GetStringValue(cJSON_GetObjectItem(cluster, "state"));
	const char *trouble = cJSON_GetStringValue(cJSON_GetObjectItem(cluster, "trouble"));

	if (hash && sscanf(line, "{\"seq\":%" SCNu64, &report->seq) == 1)
		sscanf(hash, ",\"h\":\"%64[0-9a-f]", report->hash);
	snprintf(report->state, sizeof(report->state), "%s", state ? state : "away");
	snprintf(report->trouble, sizeof(report->trouble), "%s", trouble ? trouble : "");
	report->at_ms = monotonic_ms();
	cJSON_Delete(status);
}

static _Noreturn void *mount_watch(void *argument)
{
	struct board_node *node = argument;
	struct mount_report report = report_mount(own_id);

	/* Sample the mount halfway between two samples of the etcd member, so that each burst of work is short. */
	for (;; sleep_ms(REPORT_MS - (monotonic_ms() + REPORT_MS / 2) % REPORT_MS)) {
		mount_sample(&report);
		copies_write(&node->mount_count, node->mounts, &report, sizeof(report));
	}
}

static _Noreturn void *member_watch(void *argument)
{
	struct board_node *node = argument;
	struct member_report report;

	for (;; sleep_ms(REPORT_MS - monotonic_ms() % REPORT_MS))
		if (etcd_status(own_id, &report))
			copies_write(&node->member_count, node->members, &report, sizeof(report));
}

bool report_start(int id)
{
	pthread_t thread;

	own_id = id;
	return pthread_create(&thread, NULL, member_watch, &board->nodes[id]) == 0 &&
		pthread_create(&thread, NULL, mount_watch, &board->nodes[id]) == 0;
}
