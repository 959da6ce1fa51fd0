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

/* The defaults of max_jobs: for one user, and for all users together. A cluster begins with these values when it moves to
 * version 5 of the rules. */
#define JOBS_OF_USER 256
#define JOBS_OF_ALL 1024

enum limit {
	LIMIT_HOLDS,   /* descriptors that hold a lock, or have lost it */
	LIMIT_WAITERS, /* waiters, including interrupted ones that keep their place */
	LIMIT_LEASES,  /* leases and cooldowns */
	LIMIT_FREEZES, /* freezes, which rules/freeze.c counts itself */
	LIMIT_READERS, /* readers of the audit stream */
	LIMIT_VIEWS,   /* KiB of status and directory listings kept open */
	LIMIT_NAMES,   /* lock names in all holds and waits */
	LIMIT_FILES,   /* files in run/ and files/, and their hard links */
	LIMIT_SPACE,   /* KiB in the files of run/ and files/ */
	LIMIT_JOBS,    /* records of jobs, see job.h; unlimited before version 5 */
	LIMITS
};

/* The most that each user, and all users together, may have. UINT32_MAX: no limit. */
struct limits {
	uint32_t user[LIMITS], total[LIMITS];
};

struct settings {
	/* The version of the rules in force, see RULES; 0 if the struct has no settings. */
	uint32_t rules;
	/* How long a waiter waits before its first deadlock check; TIME_NONE: it is never checked. */
	uint64_t deadlock_ms;
	uint64_t max_file; /* largest size of a file in run/ or files/, in bytes */
	struct limits limits;
};

/* Sets the defaults: no limits and no deadlock checks. */
void settings_init(struct settings *settings);

/* Applies an EVENT_SETTINGS. Adds a log record to `fx` if the settings change. */
void settings_change(struct engine *engine, const struct event *event, struct effects *fx);

/* Writes the settings as a JSON object with the names and values of the mount options. */
void settings_write(const struct settings *settings, struct text *text);

/* Reads the JSON object that settings_write() writes. Skips unknown members. */
void settings_read(struct scan *scan, struct settings *settings);

/* Returns true if the rules are older than version 3, and so escape JSON strings as release 0.2.0 did. Use it as
 * text::narrow for text that all hosts of a cluster must write alike. */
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

/* Returns the limit on all users together that applies to a request by `uid`. From version 5 of the rules on it is
 * UINT32_MAX for root, so that other users cannot stop root's jobs. Files and imports are checked against `limits.total`
 * itself. */
static inline uint32_t settings_total(
	const struct settings *settings, uint32_t uid, enum limit limit)
{
	return uid == 0 && settings->rules >= 5 ? UINT32_MAX : settings->limits.total[limit];
}

#endif
