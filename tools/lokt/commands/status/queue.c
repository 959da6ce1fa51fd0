/* lokt queue: lists the waiters of a lock, cancels one, or puts one first. */
#include "base/commands.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/args.h"
#include "base/output.h"
#include "base/str.h"
#include "client/cluster.h"
#include "client/mount/name.h"
#include "client/mount/target.h"
#include "core/base/err.h"
#include "core/base/spec.h"
#include "explain/party.h"
#include "explain/refusal.h"
#include "people.h"

/* A command about one waiter. */
struct steering {
	struct target target;
	const char *word; /* names the waiter */
	bool first;       /* the waiter is to be put first, and not cancelled */
};

static int queue_show(const struct target *target)
{
	struct lock_view *status = lock_status(&target->mount, target->name);

	if (!status)
		return refusal_say(&target->mount, DEED_READ, target->name, errno, 0);
	cluster_warn_mount(&target->mount);
	if (status->waiters)
		people_print_queue(status, output_colour(stdout));
	else if (*status->slot_of)
		printf("nobody waits for %s in particular; lokt queue %s lists those who wait for any slot\n",
			status->name, status->slot_of);
	else
		printf("nobody waits for %s\n", status->name);
	view_free(status);
	return output_end(CODE_OK);
}

/* Returns 0 or an errno. */
static int first_write(const char *renew, const char *spec)
{
	const char *line = str("%s first\n", spec);
	const int fd = open(renew, O_WRONLY | O_CLOEXEC);
	const int err = fd < 0 || write(fd, line, strlen(line)) < 0 ? errno : 0;

	if (fd >= 0)
		close(fd);
	return err;
}

/* Returns 0 or an errno. */
static int steering_send(const struct steering *steering)
{
	const struct mount *mount = &steering->target.mount;
	const char *spec = str("%s" SPEC_WAITER "%s", steering->target.name, steering->word);
	char path[PATH_MAX];
	int err;

	if (steering->first)
		return (err = mount_path(mount, "", "renew", path)) ? err : first_write(path, spec);
	err = mount_path(mount, "locks", spec, path);
	return err == 0 && unlink(path) < 0 ? errno : err;
}

/* Says that the waiter was not found. A bare pid means this host, so the user may have meant another. Returns the exit code. */
static int absence_say(const struct steering *steering)
{
	const struct target *target = &steering->target;
	struct lock_view *status = lock_status(&target->mount, target->name);
	const struct party *elsewhere = nullptr;

	if (!status)
		return refusal_say(&target->mount, DEED_READ, target->name, errno, 0);
	view_each(waiter, status, waiters) {
		const char *pid = strchr(waiter_word(waiter), ':');

		if (!elsewhere && pid && strcmp(pid + 1, steering->word) == 0)
			elsewhere = waiter;
	}
	if (elsewhere)
		say("no pid %s of this host waits for %s; if you mean the one%s:\t%s queue %s %s %s",
			steering->word, target->name, host_text(&elsewhere->by), advice_lokt(),
			target->name, steering->first ? "--first" : "--cancel",
			waiter_word(elsewhere));
	else
		say("pid %s does not wait for %s; to see who waits and who holds it:\t%s status %s",
			steering->word, target->name, advice_lokt(), target->name);
	view_free(status);
	return CODE_NOT_FOUND;
}

static int steering_run(const struct steering *steering)
{
	const struct target *target = &steering->target;
	const int err = steering_send(steering);

	if (err == 0) {
		printf("pid %s %s %s\n", steering->word,
			steering->first ? "is first in the queue of" : "no longer waits for",
			target->name);
		return output_end(CODE_OK);
	}
	if (err == ENOENT)
		return absence_say(steering);
	const char *reason = mount_reason(&target->mount, steering->first ? "renew" : target->name);

	if (!*reason || err == EIO)
		return refusal_say(&target->mount, DEED_LEASE, target->name, err, 0);
	say("cannot %s pid %s %s %s: %s", steering->first ? "put" : "cancel the wait of",
		steering->word, steering->first ? "first at" : "for", target->name, reason);
	return err == EPERM ? CODE_NOT_YOURS : CODE_ERROR;
}

static bool word_is_valid(const char *word)
{
	const char *text = str("x" SPEC_WAITER "%s", word);
	struct spec spec;

	return spec_parse(text, strlen(text), &(struct spec_defaults){}, &spec) == OK;
}

int queue_main(int argc, char **argv)
{
	const char *where = nullptr, *cancel = nullptr, *first = nullptr;
	const struct flag flags[] = {
		{FLAG("cancel", FLAG_TEXT, &cancel, "PID", "end this waiter's wait")},
		{FLAG("first", FLAG_TEXT, &first, "PID", "move this waiter to the front")},
		FLAG_MOUNT(&where),
	};
	struct args args = {.command = "queue",
		.synopsis = "NAME [--cancel PID|--first PID]",
		EXAMPLE("see who waits for a card, and why.", "lokt queue gpu"),
		.about =
			"Lists those who wait for the lock NAME, in the order of its queue. To name a\n"
			"waiter, give its pid as this list shows it. You may cancel your own waiters.\n"
			"Admins and the owner of the lock's declaration may cancel any, or put one first.\n"
			"Exits with 3 if PID does not wait, and with 4 if you lack the right.\n",
		FLAGS(flags)};
	struct steering steering = {};
	int code;

	if (!args_parse(&args, argc, argv, &code))
		return code;
	if (cancel && first)
		return args_refuse(&args, "give either --cancel or --first");
	steering.word = first ? first : cancel;
	steering.first = first;
	if (steering.word && !word_is_valid(steering.word))
		return args_refuse(&args,
			"'%s' names no waiter; give a pid as lokt queue NAME shows it",
			steering.word);
	if ((code = target_settle(&steering.target, &args, name_accept, where)) != CODE_OK)
		return code;
	if (steering.word && *steering.target.path)
		return args_refuse(&args,
			"the waiters for a lock file cannot be named; to end a wait, end its process");
	return steering.word ? steering_run(&steering) : queue_show(&steering.target);
}
