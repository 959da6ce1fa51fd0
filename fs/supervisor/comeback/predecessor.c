/* See predecessor.h. */
#include "predecessor.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "comeback_facts.h"
#include "core/base/mount_advice.h"
#include "core/base/word.h"
#include "fs/log/recovery.h"
#include "fs/store/directory.h"
#include "fs/store/member.h"
#include "fs/store/state_file.h"
#include "fs/system/message.h"
#include "served.h"

#define WHY 256
#define STEPS (3 * WORD_QUOTED + 256)

/* Says how to mount with that directory again, after `finding`. */
static void advise(const struct options *options, const struct served *served, bool refused,
	const char *finding)
{
	static char words[5][WORD_QUOTED], command[3 * WORD_QUOTED + 64];
	const char *state = word_quote(words[0], served->state);
	const char *mountpoint = word_quote(words[1], options->mountpoint);
	const char *ours = strcmp(served->state, options->state) == 0
		? "DIR"
		: word_quote(words[2], options->state);

	if (served->unit)
		snprintf(command, sizeof(command),
			"lokt mount %s as root, or systemctl restart loktfs@%s", mountpoint,
			word_quote(words[3], served->unit));
	else if (*served->cluster)
		snprintf(command, sizeof(command),
			"that cluster's options, as in loktfs -o cluster=%s,etcd=URL,state=%s %s",
			word_quote(words[4], served->cluster), state, mountpoint);
	else
		snprintf(command, sizeof(command), "loktfs -o state=%s %s", state, mountpoint);
	if (refused)
		message(LOG_ERR,
			"cannot mount at %s without state=: it was served from %s, %s; "
			"mount it with %s, or give -o state=%s to start without those locks",
			mountpoint, state, finding, command, ours);
	else
		message(LOG_WARNING,
			"%s" WAS_SERVED
			"from %s, %s; now using %s%s; to go back, unmount and mount it with %s",
			mountpoint, state, finding, ours,
			*served->cluster ? "" : ", with other tokens and files", command);
}

/* Returns true, and writes why, if the log of a single host has locks or cannot be read. */
static bool log_objects(int dir, char why[WHY])
{
	struct totals live;
	const int err = recovery_peek(dir, &live, &(uint64_t){0});

	if (err == 0)
		snprintf(why, WHY,
			"which still has locks (holds %" PRIu64 ", leases %" PRIu64
			", freezes %" PRIu64 ")",
			live.holders - live.leases, live.leases, live.freezes);
	else
		snprintf(why, WHY, "whose log may have locks and cannot be read (%s)",
			err == EBADMSG ? "damaged, or of a newer format" : strerror(err));
	return err != 0 || live.holders + live.freezes > 0;
}

/* Returns true, and writes why, if a mount with another directory could grant a lock again. Fills in the cluster. */
static bool objects(const struct options *options, struct served *served, char why[WHY])
{
	const char *ours = options->uplink.cluster;
	int dir = open(served->state, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	const int err = dir < 0 ? errno : 0;
	struct member member;
	bool objecting = true;

	if (dir >= 0 && member_read(dir, &member) == 0)
		snprintf(served->cluster, sizeof(served->cluster), "%s", member.name);
	if (*served->cluster) {
		objecting = !ours || strcmp(ours, served->cluster) != 0;
		strcpy(why, "as a host of a cluster");
	} else if (dir < 0) {
		objecting = err != ENOENT && err != ENOTDIR;
		snprintf(why, WHY, "which cannot be read (%s)", strerror(err));
	} else if (directory_in_use(dir)) {
		strcpy(why, "which a daemon still uses");
	} else if (!(objecting = log_objects(dir, why))) {
		strcpy(why, "which has no locks");
	}
	file_close(&dir);
	return objecting;
}

static bool refuse(const struct options *options, const struct served *found)
{
	struct served served = *found;
	char why[WHY];

	if (served.match == MARK_OTHER || !objects(options, &served, why))
		return true;
	advise(options, &served, true, why);
	return false;
}

/* Warns of the first directory that is not our own. */
static bool warn(const struct options *options, const struct served *found)
{
	struct served served = *found;
	char why[WHY];

	if (served.match == MARK_OTHER || strcmp(served.state, options->state) == 0)
		return true;
	objects(options, &served, why);
	advise(options, &served, false, why);
	return false;
}

/* Warns of the first directory of another machine. */
static bool neighbour_warn(const struct options *options, const struct served *served)
{
	char words[2][WORD_QUOTED];

	if (served->match != MARK_OTHER)
		return true;
	word_quote(words[0], options->mountpoint);
	message(LOG_WARNING,
		"%s has its own locks at %s; "
		"those of this machine are separate, unless both join a cluster (see lokt-cluster(7)); "
		"if that was this machine, unmount and claim its locks: lokt mount %s -o state=%s",
		served->mark.host, words[0], words[0], word_quote(words[1], served->state));
	return false;
}

void predecessor_machines_warn(const struct options *options)
{
	struct machine_mark mark;

	if (mark_judge(options->state, &mark) < MARK_OURS && mark.shared)
		message(LOG_WARNING,
			"the state directory %s was last used on %s, and is now this machine's",
			options->state, mark.host);
	else if (!options->uplink.cluster && !directory_has_state(options->state))
		served_each(options, neighbour_warn);
}

/* Returns the instance of the systemd unit that has started this process, or NULL. */
static const char *own_instance(const struct options *options)
{
	const char *made = getenv("STATE_DIRECTORY");

	return made ? served_unit(made, options->mountpoint) : NULL;
}

/* Writes the steps that bring back the service `left`. */
static void way_back_write(
	const struct options *options, const struct former_state *left, char steps[STEPS])
{
	static char words[3][WORD_QUOTED];
	const char *unit = own_instance(options),
		   *point = word_quote(words[0], options->mountpoint);

	snprintf(steps, STEPS,
		"to go back, run %s%s,%s and run as that directory's owner: lokt mount %s -o state=%s%s",
		unit ? "systemctl stop loktfs@" : "lokt unmount ",
		unit ? word_quote(words[1], unit) : point,
		left->empty ? " mount the missing disk," : "", point,
		word_quote(words[2], left->path),
		unit ? "; if you have edited the unit, add that state= and any cluster's options to its OPTIONS instead"
		     : "");
}

void predecessor_left_warn(const struct options *options, struct comeback_verdict verdict)
{
	static char words[3][WORD_QUOTED], steps[STEPS];
	const struct former_state *left = verdict.left;
	char why[WHY] = "but that directory is missing or empty";
	struct served served = {.unit = NULL};

	if (!left)
		return;
	snprintf(served.state, sizeof(served.state), "%s", left->path);
	if (!left->empty && left->cluster)
		strcpy(why, "which this mount does not join");
	else if (!left->empty)
		objects(options, &served, why);
	word_quote(words[0], options->mountpoint);
	word_quote(words[1], left->path);
	way_back_write(options, left, steps);
	if (strcmp(left->path, verdict.state) == 0)
		message(LOG_WARNING,
			"%s" WAS_SERVED
			"from %s as a host of a cluster, %s; this host now serves ALONE; %s",
			words[0], words[1], why, steps);
	else
		message(LOG_WARNING,
			"%s" WAS_SERVED "from %s%s, %s" NOW_USES
			"%s, and may lack the earlier locks and tokens; %s",
			words[0], words[1], left->cluster ? " as a host of a cluster" : "", why,
			word_quote(words[2], verdict.state), steps);
}

/* Warns if a mount with state= leaves its earlier service unasked. */
static void given_check(const struct options *options)
{
	const enum state_choice choice = own_instance(options) ? STATE_BY_UNIT : STATE_BY_USER;
	const struct served *latest = choice == STATE_BY_UNIT ? served_last(options) : NULL;

	predecessor_left_warn(options, comeback_judge(comeback_facts(options, choice, latest)));
}

bool predecessor_check(const struct options *options)
{
	if (options->state_given) {
		given_check(options);
		return true;
	}
	if (!served_each(options, refuse))
		return false;
	served_each(options, warn);
	return true;
}
