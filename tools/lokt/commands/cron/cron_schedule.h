/* Parses the schedule of a crontab's line, and measures the gaps between its starts. */
#ifndef TOOLS_CRON_SCHEDULE_H
#define TOOLS_CRON_SCHEDULE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define DAY_MINUTES (24 * 60)

struct cron_schedule {
	/* Bit N is set if the field has the value N. Sunday is 0. */
	uint64_t minutes, hours, days, months, weekdays;
	bool any_hour; /* the hour field begins with a star, so cron also runs it in the hour that autumn repeats */
	bool both_days; /* a day must be in `days` and in `weekdays`; otherwise either is enough */
};

/* The times between one start and the next, in minutes. `longest` is 0 if there are fewer than two starts. */
struct cron_gaps {
	int shortest, longest;
	bool fixed_hours; /* a schedule names its hours, so summer time can add an hour to a gap */
};

/* Parses five fields, or a word such as @daily. Returns false for @reboot, and for forms on which crons differ. */
bool cron_schedule_parse(struct cron_schedule *schedule, const char *text);

/* Measures the gaps between the starts of all these schedules together, in the years 2001 to 2030. It ignores summer time. */
struct cron_gaps cron_gaps_measure(const struct cron_schedule *schedules, size_t count);

/* Returns the value for --overdue-after, such as "30h", which is the longest gap plus a margin. The caller must not free the
 * string, which is valid until str_release(). */
const char *cron_watch_time(struct cron_gaps gaps);

#endif
