/* Lets simulated processes watch a job, delete its record, acknowledge its trouble, and report its exit code. See
 * process.h. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "judge.h"

#define LINE_ROOM 96

bool acts_watch, acts_trouble;

/* Names are single letters. The text must last. */
static struct request *ask_for_job(
	struct process *process, enum event_kind kind, const char *file, uint32_t uid)
{
	struct request *request = ask(process, kind, (char[]){*file, '\0'});

	request->proposal.event.name = file;
	request->proposal.event.who.uid = uid;
	request->proposal.event.who.privileged = uid == 0;
	return request;
}

struct request *act_forget(struct process *process, const char *file, uint32_t uid)
{
	return ask_for_job(process, EVENT_FORGET, file, uid);
}

struct request *act_ack(struct process *process, const char *file, uint32_t uid)
{
	return ask_for_job(process, EVENT_ACK, file, uid);
}

struct request *act_outcome(struct process *process, uint32_t outcome)
{
	struct request *request = ask(process, EVENT_OUTCOME, NULL);

	request->proposal.event.id = process->hold->answer.id;
	request->proposal.event.outcome = outcome;
	return request;
}

struct request *act_import_watch(struct process *process, const char *spec, uint32_t uid)
{
	struct request *request = ask(process, EVENT_IMPORT, spec);
	struct event *event = &request->proposal.event;
	char *line = malloc(LINE_ROOM);

	event->who.uid = uid;
	event->line = line;
	event->line_len = (size_t)snprintf(line, LINE_ROOM,
		"{\"event\":\"watch\",\"name\":\"%.1s\",\"uid\":%" PRIu32 ",\"overdue_ms\":%" PRIu64
		"}",
		request->spec.names, uid, request->spec.overdue_ms);
	return request;
}

void act_on_jobs(struct process *process)
{
	static const char *const names[] = {"a", "b", "c", "d", "e", "l", "p", "t"};
	static const char *const watches[] = {"a@overdue=1h", "l@overdue=400d", "w@overdue=1s"};
	static const char *const of_users[] = {"a@uid=0", "a@uid=1", "b@uid=2", "l@uid=7"};
	const uint32_t uid = one_in(2) ? CREW : (uint32_t)dice(3);

	if (acts_trouble && one_in(2))
		act_ack(process, one_in(3) ? ANY(of_users) : ANY(names), one_in(2) ? 0 : uid);
	else if (acts_trouble && one_in(3))
		act_forget(process, ANY(of_users), uid);
	else if (one_in(4))
		act_import_watch(process, ANY(watches), uid);
	else
		act_forget(process, ANY(names), uid);
}

void act_as_job(struct request *request)
{
	static const uint64_t overdue_ms[] = {1000, 1000, 3600000, OVERDUE_MAX_MS};

	if (!IS_CLAIM(request) || ON_FILE(request))
		return;
	if (one_in(4))
		request->spec.overdue_ms = ANY(overdue_ms);
	if (acts_trouble && KIND(request) == EVENT_ACQUIRE)
		request->spec.guard = one_in(2);
	if (request->label && !request->spec.reenter && one_in(2))
		strcat(request->label->text, ":grace-0123456789");
}

void jobs_limit(struct host *host, uint32_t of_user, uint32_t of_all)
{
	host->config.settings.limits.user[LIMIT_JOBS] = of_user;
	host->config.settings.limits.total[LIMIT_JOBS] = of_all;
	host->config.imposes = true;
}

void jobs_schedule(void)
{
	acts_watch = jobs_judged = true;
	hosts_each(host)
		if (one_in(2))
			jobs_limit(host, 1 + (uint32_t)dice(8), 1 + (uint32_t)dice(16));
	processes_each(process)
		process->who.uid = (uint32_t)dice(3);
}
