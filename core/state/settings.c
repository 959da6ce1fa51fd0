/* See settings.h. */
#include "settings.h"

#include <inttypes.h>
#include <string.h>

#include "core/base/duration.h"
#include "freeze.h"
#include "state.h"

void settings_init(struct settings *settings)
{
	*settings =
		(struct settings){.rules = RULES, .deadlock_ms = TIME_NONE, .max_file = UINT64_MAX};
	memset(&settings->limits, 0xff, sizeof(settings->limits));
}

static bool settings_same(const struct settings *a, const struct settings *b)
{
	return a->rules == b->rules && a->deadlock_ms == b->deadlock_ms &&
		a->max_file == b->max_file &&
		memcmp(&a->limits, &b->limits, sizeof(a->limits)) == 0;
}

void settings_change(struct engine *engine, const struct event *event, struct effects *fx)
{
	struct record *record;

	if (settings_same(&engine->settings, event->settings))
		return;
	if (engine->thaws.armed.root && !settings_have_version_6(&engine->settings) &&
		settings_have_version_6(event->settings))
		freeze_touch(engine, NULL); /* the teams of declarations change */
	claims_meet_settings(engine, event->settings);
	engine->settings = *event->settings;
	record = effects_record(fx, RECORD_SETTINGS, event->now.wall_ms);
	record->uid = event->who.uid;
	record->pid = event->who.process.pid;
	record->host = event->who.process.host;
	record->settings = engine->settings;
}

void settings_write(const struct settings *settings, struct text *text)
{
	const struct limits *limits = &settings->limits;

	text_put(text, "{");
	text_key_u64(text, "rules", settings->rules);
	if (settings->deadlock_ms != TIME_NONE) {
		text_key(text, "deadlock_timeout");
		text_printf(text, "\"%" PRIu64 "ms\"", settings->deadlock_ms);
	}
	if (settings->max_file != UINT64_MAX)
		text_key_u64(text, "max_file_size", settings->max_file);
	for (enum limit i = 0; i < LIMITS; i++) {
		if (limits->user[i] == UINT32_MAX && limits->total[i] == UINT32_MAX)
			continue;
		text_key(text, limit_name(i));
		text_printf(text, "\"%" PRIu32 "/%" PRIu32 "\"", limits->user[i], limits->total[i]);
	}
	text_put(text, "}");
}

/* Reads the value of a limit, `"USER/TOTAL"`. */
static void limit_read(struct scan *scan, struct limits *limits, enum limit limit)
{
	scan_expect(scan, '"');
	limits->user[limit] = scan_u32(scan);
	scan_expect(scan, '/');
	limits->total[limit] = scan_u32(scan);
	scan_expect(scan, '"');
}

/* Reads the value of deadlock_timeout. */
static uint64_t duration_read(struct scan *scan)
{
	char text[32];
	uint64_t ms = TIME_NONE;

	scan_string(scan, text, sizeof(text));
	scan->bad |= duration_parse(text, strlen(text), &ms) != OK;
	return ms;
}

void settings_read(struct scan *scan, struct settings *settings)
{
	char key[32];

	settings_init(settings);
	scan_expect(scan, '{');
	while (scan_member(scan, key, sizeof(key))) {
		enum limit limit = 0;

		while (limit < LIMITS && strcmp(key, limit_name(limit)) != 0)
			limit++;
		if (limit < LIMITS)
			limit_read(scan, &settings->limits, limit);
		else if (strcmp(key, "deadlock_timeout") == 0)
			settings->deadlock_ms = duration_read(scan);
		else if (strcmp(key, "max_file_size") == 0)
			settings->max_file = scan_u64(scan);
		else if (strcmp(key, "rules") == 0)
			settings->rules = scan_u32(scan);
		else
			scan_skip(scan);
	}
}
