/* See survey.h. */
#include "survey.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/duration.h"
#include "base/json.h"
#include "base/lines.h"
#include "base/moment.h"
#include "base/output.h"
#include "line.h"
#include "present.h"

#define PROGRESS_AFTER_MS 500
#define PROGRESS_EVERY_MS 100
#define PROGRESS_LINES 1024 /* between two looks at the clock */
#define PROGRESS_TEXT "lokt: reading the log: "

/* One reading of the log. */
struct pass {
	struct survey *survey;
	uint64_t last_seq;  /* of the line that the status names */
	const char *last_h; /* its hash, since a restored cluster repeats numbers */
	uint64_t lines, bytes, size;
	int64_t progress_ms; /* when to show the progress next, on CLOCK_MONOTONIC */
	bool progress_shown;
};

static void progress_show(struct pass *pass)
{
	if (monotonic_ms() < pass->progress_ms || pass->bytes >= pass->size)
		return;
	fprintf(stderr, "\r" PROGRESS_TEXT "%2d%%", (int)(pass->bytes * 100 / pass->size));
	pass->progress_ms = monotonic_ms() + PROGRESS_EVERY_MS;
	pass->progress_shown = true;
}

static void progress_erase(const struct pass *pass)
{
	if (pass->progress_shown)
		fprintf(stderr, "\r%*s\r", (int)strlen(PROGRESS_TEXT "99%"), "");
}

static void coverage_note(struct coverage *coverage, const struct line *line, enum line_kind kind)
{
	if (kind == LINE_BAD) {
		coverage->broken = true;
		return;
	}
	if (coverage->first_seq == 0) {
		coverage->first_seq = line->seq;
		coverage->first_ms = coverage->complete_ms = line->ts_ms;
	} else if (coverage->broken || kind == LINE_LOSS || line->seq != coverage->last_seq + 1) {
		coverage->gaps++;
		coverage->complete_ms = line->ts_ms;
	}
	coverage->broken = false;
	coverage->last_seq = line->seq;
}

/* Notes a run at one of its names. `early` is as for story_add(). */
static void name_note(struct survey *survey, const char *name, const struct run *run, bool early)
{
	const struct target *target = &survey->target;

	if (*target->name) {
		if (strcmp(name, target->name) != 0 && strcmp(name, target->link) != 0 &&
			!(run_is_freeze(run) && strcmp(name, "@all") == 0))
			return;
		name = target->name;
		story_add(&survey->story, run, early);
	}
	if (!early)
		tally_add(&survey->tally, name, run);
}

static void present_see(const char *name, const struct run *run, void *survey)
{
	name_note(survey, name, run, false);
}

/* Returns false after the line that the status names. */
static bool line_take(struct pass *pass, const char *text, size_t len)
{
	struct line line;
	const enum line_kind kind = line_read(&line, text, len);
	const bool early = kind == LINE_RUN && line.ts_ms < pass->survey->since_ms;
	char names[sizeof(line.run.names)], *rest = names;

	coverage_note(&pass->survey->coverage, &line, kind);
	if (kind == LINE_RUN) {
		strcpy(names, line.run.names);
		for (const char *name; (name = strsep(&rest, line.run.group ? "+" : ""));)
			if (*name)
				name_note(pass->survey, name, &line.run, early);
	}
	pass->bytes += len + 1;
	if (++pass->lines % PROGRESS_LINES == 0)
		progress_show(pass);
	return kind == LINE_BAD || line.seq != pass->last_seq || !strstr(text, pass->last_h);
}

/* Returns 0 or an errno. */
static int log_read(struct pass *pass)
{
	char path[PATH_MAX], *text;
	const int err = mount_path(&pass->survey->target.mount, "", "audit.jsonl", path);
	const int fd = err ? -1 : open(path, O_RDONLY | O_CLOEXEC);
	struct lines lines;
	struct stat st;
	size_t len;
	int more;

	if (fd < 0)
		return err ? err : errno;
	pass->size = isatty(STDERR_FILENO) && fstat(fd, &st) == 0 ? (uint64_t)st.st_size : 0;
	lines_init(&lines, fd);
	while ((more = lines_next(&lines, &text, &len)) > 0 && line_take(pass, text, len))
		continue;
	more = more < 0 ? errno : 0;
	progress_erase(pass);
	lines_finish(&lines);
	close(fd);
	return more;
}

/* Counts the log, and then the status. Returns 0 or an errno. */
static int pass_run(struct survey *survey, const cJSON *status)
{
	struct pass pass = {.survey = survey,
		.last_seq = (uint64_t)json_int(json_object(status, "log"), "seq", 0),
		.last_h = json_text(json_object(status, "log"), "h"),
		.progress_ms = monotonic_ms() + PROGRESS_AFTER_MS};
	int err;

	survey->coverage = (struct coverage){0};
	if ((err = log_read(&pass)) != 0)
		return err;
	present_each(status, survey->now_ms, present_see, survey);
	return survey->tally.failed ? ENOMEM : 0;
}

int survey_take(struct survey *survey)
{
	char path[PATH_MAX];
	int err = mount_status_path(&survey->target.mount, NULL, path);
	cJSON *status = err ? NULL : json_read(path);

	tally_init(&survey->tally);
	if (!status)
		return err ? err : errno;
	if (!moment_parse(json_text(status, "now"), MOMENT_LAST, &survey->now_ms))
		survey->now_ms = moment_now_ms();
	err = pass_run(survey, status);
	if (err == 0 && survey->tally.overflowed) {
		tally_restart(&survey->tally);
		err = pass_run(survey, status);
	}
	cJSON_Delete(status);
	tally_sort(&survey->tally);
	story_close(&survey->story, survey->since_ms);
	return err;
}
