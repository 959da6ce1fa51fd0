/* The table of log lines, each with its words. */
#include <stdio.h>
#include <string.h>

#include "core/base/log_words.h"
#include "harness/check.h"

/* A line's members are written with ' for ". */
static const struct {
	const char *members, *words;
} lines[] = {
	{"'event':'acquire','name':'db','token':7,'owner':'ada','pid':41,'waited_ms':5400,'mode':'shared','kind':'lease','ttl_ms':60000,'h':'x'",
		"db                ada  pid 41  token 7  waited 5.4 s  ttl 60 s  shared  lease"},
	{"'event':'acquire','names':['a','b'],'slot_list':[0,1],'take':2",
		"a+b               slots 0,1"},
	{"'event':'acquire','slot':0,'pid':41,'host':'web1','host_id':2", "pid 41 on web1  slot 0"},
	{"'event':'acquire','take':200,'pid':0,'host_id':2", "host a former host  200 slots"},
	{"'event':'deny','reason':'held','cooldown':3,'count':1", "cooldown"},
	{"'event':'deny','reason':'timeout','cooldown':3,'count':2",
		"timeout in the cooldown  times 2"},
	{"'event':'deny','reason':'declared'", "the declaration excludes this user"},
	{"'event':'deny','reason':'slots'", "wrong --slots"},
	{"'event':'deny','reason':'deadlock','cycle':[{'pid':1}]", "deadlock"},
	{"'event':'auto-prune','reason':'killed','signal':9,'returned':1",
		"killed  by signal 9  given back unused"},
	{"'event':'outcome','signal':15", "signal 15  its job keeps the lock"},
	{"'event':'force-break','by_uid':0,'by_pid':9", "by uid 0  by pid 9"},
	{"'event':'ack','uid':0,'job_uid':1000", "the trouble of uid 1000"},
	{"'event':'job-forget','uid':1000", "the watch and the runs of uid 1000"},
	{"'event':'job-forget','all':1", "the watch and the runs of all users"},
	{"'event':'token-jump','token':5,'next_token':900", "token 5  to 900"},
	{"'event':'convert','mode':'exclusive','start':7,'end':7", "byte 7  to exclusive"},
	{"'event':'unlock','start':0,'end':99", "bytes 0-99"},
	{"'event':'unlock','start':9007199254740993", "bytes 9.0072e+15-end"},
	{"'event':'freeze','label':'xmas','detail':'say \\'no\\''", "label xmas  say \"no\""},
};

/* Parses the line with these members. The entry lasts until the next call. */
static bool parses(struct log_words *entry, const char *members)
{
	static char line[512];
	const int len = snprintf(line, sizeof(line), "{%s}", members);

	for (char *at = line; (at = strchr(at, '\''));)
		*at = '"';
	return log_words_parse(entry, line, (size_t)len);
}

static void each_line_has_its_words(void)
{
	struct log_words entry;
	char words[ENTRY_TEXT];

	for (size_t i = 0; i < sizeof(lines) / sizeof(*lines); i++) {
		CHECK(parses(&entry, lines[i].members));
		log_words_spell(words, &entry);
		CHECK_STRING(words, lines[i].words);
	}
}

static void a_caller_may_name_a_user(void)
{
	struct log_words entry;
	char words[ENTRY_TEXT];

	CHECK(parses(&entry, "'event':'force-break','by_uid':0"));
	log_words_member(&entry, "by_uid")->text = "root";
	log_words_spell(words, &entry);
	CHECK_STRING(words, "by root");
}

static void other_lines_keep_their_number(void)
{
	struct log_words entry;

	CHECK(!parses(&entry, "'seq':3,'event':'checkpoint','holds':[]") && entry.seq.number == 3);
	CHECK(!parses(&entry, "'seq':4,'name':'cut") && entry.seq.number == 4 && !*entry.name.text);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"each line has its words", each_line_has_its_words},
		{"a caller may name a user", a_caller_may_name_a_user},
		{"a checkpoint and a damaged line keep their number",
			other_lines_keep_their_number},
	};

	return CHECK_RUN(cases);
}
