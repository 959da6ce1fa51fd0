/* The log's head against the status, and the clock against the log. */
#include "doctor.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/timex.h>
#include <unistd.h>

#include "base/duration.h"
#include "base/json.h"
#include "base/lines.h"
#include "base/moment.h"
#include "base/str.h"
#include "client/log/seal.h"
#include "client/mount/timed_call.h"
#include "client/view/view.h"
#include "probe.h"

#define LATE_MS 2000 /* how far the log may be ahead of the clock */
#define WINDOW (64 * 1024)
#define WINDOW_MOST (256 * 1024 * 1024)

/* The last line of that number among those that begin within the last `window` bytes before `end`, or
 * after it; allocated. NULL with errno set: ENOENT when it is not there. A restore of etcd repeats numbers. */
static char *line_find(int fd, off_t end, off_t window, int64_t seq)
{
	struct lines lines;
	char needle[48], *line, *found = NULL;
	size_t len;

	snprintf(needle, sizeof(needle), "{\"seq\":%" PRId64 ",", seq);
	lseek(fd, end > window ? end - window : 0, SEEK_SET);
	lines_init(&lines, fd);
	errno = ENOENT;
	while (lines_next(&lines, &line, &len) > 0) {
		if (strncmp(line, needle, strlen(needle)) == 0) {
			free(found);
			found = strdup(line);
		}
	}
	lines_finish(&lines);
	return found;
}

/* Reads the log's head from status.json, then the line that it names from audit.jsonl. Returns the
 * status and the line, each on a line. */
static char *head_read(const void *data)
{
	const struct mount *mount = data;
	char path[PATH_MAX], *status = NULL, *line = NULL, *both = NULL;
	struct mount_view *object;
	struct stat st;
	int fd = mount_path(mount, "", "audit.jsonl", path) == 0 ? open(path, O_RDONLY) : -1;

	if (fd < 0 || fstat(fd, &st) < 0 || mount_status_path(mount, NULL, path) != 0 ||
		!(status = json_slurp(path)) || !(object = status_parse(status)))
		return NULL;
	for (off_t window = WINDOW; !line && window <= WINDOW_MOST; window *= 16)
		line = line_find(fd, st.st_size, window, object->log.seq);
	view_free(object);
	status[strcspn(status, "\n")] = '\0';
	if (!line || asprintf(&both, "%s\n%s", status, line) < 0)
		return NULL;
	return both;
}

/* The wall clock must not be before what was logged: freezes and leases go by it over a reboot. */
static void clock_check(struct doctor *doctor, const struct event *line)
{
	int64_t age = line ? moment_age_ms(line->ts) : 0;
	char text[DURATION_TEXT];

	duration_spell(text, -age);
	if (line && age < -LATE_MS)
		doctor_add(doctor, LEVEL_FAIL, "clock", "set the clock",
			"the wall clock is %s behind the last line of the log", text);
	else
		doctor_add(doctor, LEVEL_OK, "clock", "", "the wall clock is not behind the log");
}

/* For probe_run(): returns "yes" if the kernel's clock is synchronised, and "no" if it is not. */
static char *ntp_ask(const void *unused)
{
	struct timex now = {0};
	const int state = adjtimex(&now);

	(void)unused;
	if (state < 0)
		return NULL;
	return strdup(state == TIME_ERROR || (now.status & STA_UNSYNC) ? "no" : "yes");
}

static void ntp_check(struct doctor *doctor)
{
	char *synchronised = probe_run(ntp_ask, NULL);

	if (!synchronised)
		doctor_add(doctor, LEVEL_NOTE, "ntp", "",
			"this process may not ask whether the clock is synchronised");
	else if (strcmp(synchronised, "no") == 0)
		doctor_add(doctor, doctor->guest ? LEVEL_NOTE : LEVEL_WARN, "ntp",
			"run chrony or systemd-timesyncd",
			"the kernel reports that the clock is not synchronised");
	else
		doctor_add(doctor, LEVEL_OK, "ntp", "", "the clock is synchronised");
	free(synchronised);
}

static void head_check(struct doctor *doctor, const struct log_view *log, const char *line)
{
	char prev[SEAL_ROOM], h[SEAL_ROOM];
	int64_t seq = log->seq;

	if (!seal_check(line, strlen(line), prev, h))
		doctor_add(doctor, LEVEL_FAIL, "log", offer("for details:\tlokt audit verify"),
			"the last line of the log (%" PRId64
			") was changed: its hash does not match",
			seq);
	else if (strcmp(h, log->h) != 0)
		doctor_add(doctor, LEVEL_FAIL, "log", offer("for details:\tlokt audit verify"),
			"line %" PRId64 " of the log is not the one that status.json names", seq);
	else
		doctor_add(
			doctor, LEVEL_OK, "log", "", "its head, line %" PRId64 ", is intact", seq);
}

static char *metrics_slurp(const void *data)
{
	return mount_slurp(data, "metrics");
}

char *doctor_metrics(const struct doctor *doctor)
{
	return timed_call(metrics_slurp, &doctor->mount);
}

static void writable_check(struct doctor *doctor)
{
	char *metrics = doctor_metrics(doctor);

	if (metrics && strstr(metrics, "\nlokt_log_writable 0"))
		doctor_add(doctor, LEVEL_FAIL, "log",
			"check the disk of its state directory, and see the system log",
			"the daemon cannot write its log; no locks are granted until it can");
	free(metrics);
}

/* Checks the disk under a host's copy of its cluster's log. */
static void copy_check(struct doctor *doctor, const struct cluster_view *cluster)
{
	const int64_t stall_ms = cluster->disk_stall_ms;
	const char *error = cluster->disk_error;
	char text[DURATION_TEXT];

	duration_spell(text, stall_ms);
	if (stall_ms > 0)
		doctor_add(doctor, LEVEL_WARN, "log", "check the disk of its state directory",
			"this host's disk has not responded for %s; locks still work", text);
	else if (*error)
		doctor_add(doctor, LEVEL_WARN, "log", "check the disk of its state directory",
			"this host cannot write its copy of the audit log: %s; locks still work",
			error);
}

static char *summary_slurp(const void *data)
{
	return mount_summary(data);
}

/* Returns true after a finding if the log lacks synced lines. */
static bool damage_check(struct doctor *doctor)
{
	char *text = timed_call(summary_slurp, &doctor->mount);
	struct mount_view *summary = text ? status_parse(text) : nullptr;
	const bool damaged = summary && summary->damaged;

	view_free(summary);
	free(text);
	if (!damaged)
		return false;
	doctor_add(doctor, LEVEL_FAIL, "log",
		str("check the disk; if you have a backup, restore it as in loktfs(8); "
		    "to give up the lost entries, unmount, create the file accept-loss in %s, and mount again",
			*doctor->state ? doctor->state : "the state directory"),
		"the log lacks entries that were synced, so no more locks are granted");
	return true;
}

void log_check(struct doctor *doctor)
{
	if (!doctor->status || damage_check(doctor))
		return;
	char *both = timed_call(head_read, &doctor->mount), *line;
	struct mount_view *status = NULL;
	struct event *event = NULL;
	const bool cluster = doctor->status->cluster;

	line = both ? strchr(both, '\n') : NULL;
	if (line) {
		*line++ = '\0';
		status = status_parse(both);
		event = event_parse(line);
		if (status)
			head_check(doctor, &status->log, line);
	} else if (cluster) {
		doctor_add(doctor, LEVEL_WARN, "log", "check the disk of its state directory",
			"this host's copy of the audit log lacks the latest line");
	} else {
		doctor_add(doctor, LEVEL_FAIL, "log", offer("for details:\tlokt audit verify"),
			"audit.jsonl lacks the line that status.json names: %s", strerror(errno));
	}
	if (!cluster) { /* cluster_check() covers both */
		writable_check(doctor);
		clock_check(doctor, event);
	} else {
		copy_check(doctor, doctor->status->cluster);
	}
	ntp_check(doctor);
	view_free(status);
	view_free(event);
	free(both);
}
