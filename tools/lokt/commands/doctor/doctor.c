/* lokt doctor: what is wrong with a mount, and what to do about it. */
#include "doctor.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/args.h"
#include "base/commands.h"
#include "base/json_exact.h"
#include "base/output.h"
#include "base/str.h"
#include "client/view/view.h"

#define HEAD_COLUMNS 19 /* a finding's level and subject, as in "note  allow_other  " */

static const struct {
	const char *word, *colour;
} levels[LEVELS] = {
	[LEVEL_OK] = {"ok", "\033[32m"},
	[LEVEL_NOTE] = {"note", "\033[36m"},
	[LEVEL_WARN] = {"warn", "\033[33m"},
	[LEVEL_FAIL] = {"fail", "\033[31m"},
};

void doctor_add(struct doctor *doctor, enum level level, const char *about, const char *todo,
	const char *format, ...)
{
	size_t room = (doctor->count + 1) * sizeof(struct finding);
	struct finding *findings = realloc(doctor->findings, room), *finding;
	va_list args;

	if (!findings) {
		say("out of memory");
		exit(CODE_ERROR);
	}
	doctor->findings = findings;
	finding = &findings[doctor->count++];
	*finding = (struct finding){.level = level, .about = about};
	advice_copy(finding->todo, sizeof(finding->todo), todo);
	va_start(args, format);
	vsnprintf(finding->what, sizeof(finding->what), format, args);
	va_end(args);
	text_clean(finding->what);
	text_clean(finding->todo);
}

static size_t level_count(const struct doctor *doctor, enum level level)
{
	size_t count = 0;

	for (size_t i = 0; i < doctor->count; i++)
		count += doctor->findings[i].level == level;
	return count;
}

/* Scripts read "1 notes" in a pipe, so only a terminal gets the singular. */
static const char *count_text(const struct doctor *doctor, enum level level, const char *noun)
{
	const size_t count = level_count(doctor, level);

	return str("%zu %s%s", count, noun, output_width() > 0 ? str_plural((int64_t)count) : "s");
}

static void lines_print(const struct doctor *doctor)
{
	bool colour = output_colour(stdout);

	for (size_t i = 0; i < doctor->count; i++) {
		const struct finding *finding = &doctor->findings[i];

		printf("%s%-4s%s  %-11s  ", colour ? levels[finding->level].colour : "",
			levels[finding->level].word, colour ? "\033[0m" : "", finding->about);
		message_print(stdout, HEAD_COLUMNS, str_join(" — ", finding->what, finding->todo));
	}
	printf("%zu ok, %s, %s, %zu failed\n", level_count(doctor, LEVEL_OK),
		count_text(doctor, LEVEL_NOTE, "note"), count_text(doctor, LEVEL_WARN, "warning"),
		level_count(doctor, LEVEL_FAIL));
}

static void json_print(const struct doctor *doctor)
{
	cJSON *all = cJSON_CreateObject(), *list;
	char *text;

	cJSON_AddNumberToObject(all, "version", 1);
	cJSON_AddStringToObject(all, "mount", doctor->mount.root);
	for (int i = 0; i < LEVELS; i++)
		cJSON_AddNumberToObject(
			all, levels[i].word, (double)level_count(doctor, (enum level)i));
	list = cJSON_AddArrayToObject(all, "findings");
	for (size_t i = 0; i < doctor->count; i++) {
		const struct finding *finding = &doctor->findings[i];
		cJSON *item = cJSON_CreateObject();

		cJSON_AddStringToObject(item, "level", levels[finding->level].word);
		cJSON_AddStringToObject(item, "about", finding->about);
		cJSON_AddStringToObject(item, "what", finding->what);
		cJSON_AddStringToObject(item, "todo", finding->todo);
		cJSON_AddItemToArray(list, item);
	}
	text = json_format(all);
	puts(text ? text : "");
	free(text);
	cJSON_Delete(all);
}

int doctor_main(int argc, char **argv)
{
	const char *where = NULL;
	bool json = false;
	const struct flag flags[] = {
		{FLAG("json", FLAG_ON, &json, NULL, "print the result as JSON")},
		FLAG_MOUNT(&where),
	};
	struct args args = {.command = "doctor",
		.synopsis = "[--json]",
		EXAMPLE("find out why Lokt does not work.", "lokt doctor"),
		.about = "Checks the mount, its daemon and log, this machine and your permissions, "
			 "and\n"
			 "says how to fix each problem. Changes nothing. Exits with 1 if a check "
			 "failed.\n",
		FLAGS(flags)};
	static struct doctor doctor;
	int code;

	if (!args_parse(&args, argc, argv, &code))
		return code;
	if (args.noperands > 0)
		return args_refuse(&args, "unexpected argument '%s'", args.operands[0]);
	mounted_check(&doctor, where);
	hidden_check(&doctor);
	machine_check(&doctor);
	daemon_check(&doctor);
	state_check(&doctor);
	log_check(&doctor);
	cluster_check(&doctor);
	people_check(&doctor);
	limits_near_check(&doctor);
	rights_check(&doctor);
	if (json)
		json_print(&doctor);
	else
		lines_print(&doctor);
	if (!json && *doctor.remount)
		say("no mount is running; %s", doctor.remount);
	code = level_count(&doctor, LEVEL_FAIL) > 0 ? CODE_ERROR : CODE_OK;
	view_free(doctor.status);
	free(doctor.findings);
	return code;
}
