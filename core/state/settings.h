/* The settings of an engine: the limits, when it checks for deadlocks, and the version of its rules. All hosts of a
 * cluster must decide alike, so settings arrive as an event and are logged, in a line and in each checkpoint. */
#ifndef CORE_SETTINGS_H
#define CORE_SETTINGS_H

#include <stdbool.h>
#include <stdint.h>

struct effects;
struct engine;
struct event;
struct scan;
struct text;

/* The version of the engine's rules. Raise it when the same events would write different lines. Version 2 numbers slots,
 * counts hard links as files, and adds `every`, `latest`, and leases with a whole spec. Version 3 names the cooldown in a denial,
 * escapes fewer letters, and adds `take` and outcomes. Version 4 logs that a grant had `latest`, and the wait of a timeout.
 * Version 5 remembers jobs, has declarations, labels and reasons, logs a refusal for another size, and exempts root from the
 * totals on locks. Version 6 logs early outcomes, the mark of `lokt guard` and acknowledgements, and keeps a job in trouble until
 * it succeeds. It also knows the teams of declarations. fs/cluster/machine/rules.h has what each adds to a cluster. */
#define RULES 6

/* The default of max_jobs for one user, and for all. A cluster begins with them when it gets version 5. */
#define JOBS_OF_USER 256
#define JOBS_OF_ALL 1024

enum limit {
	LIMIT_HOLDS,   /* descriptors that hold a lock, or have lost it */
	LIMIT_WAITERS, /* interrupted ones too */
	LIMIT_LEASES,  /* cooldowns too */
	LIMIT_FREEZES, /* counted by freeze.c */
	LIMIT_READERS, /* of the audit stream */
	LIMIT_VIEWS,   /* KiB of status and directory listings kept open */
	LIMIT_NAMES,   /* in all holds and waits of the user */
	LIMIT_FILES,   /* in run/ and files/, and their hard links */
	LIMIT_SPACE,   /* KiB in those files */
	LIMIT_JOBS,    /* records of jobs, see job.h; unlimited before version 5 */
	LIMITS
};

/* The most that each user, and all users together, may have. UINT32_MAX: no limit. */
struct limits {
	uint32_t user[LIMITS], total[LIMITS];
};

struct settings {
	uint32_t rules;       /* as RULES; 0: there are no settings */
	uint64_t deadlock_ms; /* how long a claim waits before its first check; TIME_NONE: never */
	uint64_t max_file;    /* largest size of a file in run/ or files/, in bytes */
	struct limits limits;
};

/* Sets the defaults: no limits and no deadlock checks. */
void settings_init(struct settings *settings);

/* Applies an EVENT_SETTINGS. Adds a record if it changes anything. */
void settings_change(struct engine *engine, const struct event *event, struct effects *fx);

/* Write and read the settings as an object with the names and values of the mount options. Reading skips unknown members. */
void settings_write(const struct settings *settings, struct text *text);
void settings_read(struct scan *scan, struct settings *settings);

/* Returns text::narrow for what all hosts of a cluster must write alike. */
static inline bool settings_are_narrow(const struct settings *settings)
{
	return settings->rules < 3;
}

/* Returns true if the rules remember jobs. */
static inline bool settings_have_jobs(const struct settings *settings)
{
	return settings->rules >= 5;
}

/* Returns true if the rules have all that version 6 adds. */
static inline bool settings_have_version_6(const struct settings *settings)
{
	return settings->rules >= 6;
}

/* Returns the total that binds a request of this user. From version 5 on none binds root, so that others cannot stop its jobs.
 * Files and imports are checked against `limits.total` itself. */
static inline uint32_t settings_total(
	const struct settings *settings, uint32_t uid, enum limit limit)
{
	return uid == 0 && settings->rules >= 5 ? UINT32_MAX : settings->limits.total[limit];
}

#endif
