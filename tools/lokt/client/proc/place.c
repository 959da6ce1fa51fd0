/* See place.h. A container runtime names the cgroup of a container in one of two ways, in version 1 and 2 of cgroups alike:
 *
 *	            by itself                        through systemd
 *	Docker      /docker/ID                       docker-ID.scope
 *	Podman      /libpod_parent/libpod-ID         libpod-ID.scope
 *	containerd  /NAMESPACE/ID                    nerdctl-ID.scope
 *	Kubernetes  /kubepods/QOS/podUID/[crio-]ID   kubepods-QOS-podUID.slice/{cri-containerd,crio,docker}-ID.scope */
#include "place.h"

#include <glob.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/json.h"
#include "base/output.h"
#include "base/spelling.h"
#include "base/str.h"
#include "client/view/view.h"
#include "keeper.h"
#include "process.h"

#define HEX "0123456789abcdef"
#define LABEL "abcdefghijklmnopqrstuvwxyz0123456789.-" /* of names in Kubernetes */
#define ID_LEN 64
#define ID_SHOWN 12

/* The folders of a cgroup's path that identify a container, pod or unit. The strings point into that path. */
struct folders {
	const char *top;       /* the first folder that is no slice or user@UID.service */
	const char *container; /* the outermost folder with a container id */
	const char *id;        /* the id in the name of `container` */
	char *pod;             /* the pod's uid, from a folder above `container` */
	int below;             /* how many folders follow `top`, down to `container` */
	bool outside;          /* the path leaves the caller's cgroup namespace */
	int64_t user;          /* the UID of a folder user@UID.service, or -1 */
};

static bool begins_with(const char *text, const char *start)
{
	return strncmp(text, start, strlen(start)) == 0;
}

static bool ends_with(const char *text, const char *end)
{
	return strlen(text) > strlen(end) && strcmp(text + strlen(text) - strlen(end), end) == 0;
}

/* Returns the container id in the name of a cgroup folder, or NULL. Skips the folder of conmon, the container's monitor,
 * which has the id in its name too. */
static const char *id_find(const char *folder)
{
	const char *dash = strrchr(folder, '-'), *id = dash ? dash + 1 : folder;

	return strspn(id, HEX) == ID_LEN && !strstr(folder, "conmon") ? id : NULL;
}

/* Returns the pod's uid in the name of a cgroup folder, or NULL. A uid has 36 characters, or only 32 for a static pod,
 * whose uid has no dashes. */
static char *uid_find(char *folder)
{
	char *dash = begins_with(folder, "pod") ? NULL : strrchr(folder, '-');
	char *word = dash ? dash + 1 : folder;

	return begins_with(word, "pod") && strspn(word + 3, HEX "-_") >= 32 ? word + 3 : NULL;
}

static struct folders path_split(char *path)
{
	struct folders found = {.user = -1};

	for (char *folder; !found.id && (folder = strsep(&path, "/"));) {
		if (found.top)
			found.below++;
		else if (strcmp(folder, "..") == 0)
			found.outside = true;
		else if (*folder && !ends_with(folder, ".slice") &&
			sscanf(folder, "user@%" SCNd64 ".service", &found.user) != 1)
			found.top = folder;
		if ((found.id = id_find(folder)))
			found.container = folder;
		else if (uid_find(folder))
			found.pod = uid_find(folder);
	}
	return found;
}

/* Returns true if folders::top is a systemd service or scope. A unit further down the path is ignored, because it belongs to
 * another systemd, such as that of an LXC container. */
static bool is_in_unit(const struct folders *in)
{
	return in->top && (ends_with(in->top, ".service") || ends_with(in->top, ".scope"));
}

/* Names `place` after the pod with this `uid`, as NAMESPACE/NAME. The name comes from kubelet's log folder,
 * /var/log/pods/NAMESPACE_NAME_UID, which a privileged pod can reach through /proc/1/root. If that folder cannot be seen,
 * `place` keeps the container's name. */
static void pod_name(struct place *place, char *uid)
{
	char pattern[128], space[64], name[PLACE_NAME - sizeof(space)], end = '\0';
	glob_t found;

	uid[strspn(uid, HEX "-_")] = '\0';
	for (char *at = uid; (at = strchr(at, '_'));)
		*at = '-';
	snprintf(pattern, sizeof(pattern), "{,/proc/1/root}/var/log/pods/*_%.36s", uid);
	if (glob(pattern, GLOB_BRACE, NULL, &found) == 0)
		sscanf(strrchr(*found.gl_pathv, '/'), "/%63[" LABEL "]_%135[" LABEL "]%c", space,
			name, &end);
	globfree(&found);
	if (end != '_')
		return;
	place->kind = "pod";
	snprintf(place->name, sizeof(place->name), "%s/%s", space, name);
}

/* Names `place` after the container's short id. Sets the stop command only for the cgroups of Docker and Podman, because the
 * commands of other runtimes need a context or a namespace. */
static void container_name(struct place *place, const struct folders *in)
{
	const char *runtime = NULL;

	place->kind = "container";
	snprintf(place->name, sizeof(place->name), "%.*s", ID_SHOWN, in->id);
	if (in->below == 0 ? begins_with(in->top, "docker-") : strcmp(in->top, "docker") == 0)
		runtime = "docker";
	if (begins_with(in->top, in->below == 0 ? "libpod-" : "libpod_parent"))
		runtime = "podman";
	if (runtime && in->below <= 1 && !in->pod && !in->outside)
		snprintf(place->stop, sizeof(place->stop), "%s stop %s", runtime, place->name);
}

/* Names `place` after its systemd unit, or returns false if there is none. Sets the stop command only for a service, and only
 * if systemd itself has started the session of `pid`. A job of cron or sshd has a session of its own, and would outlive a
 * stop of their unit. */
static bool unit_name(struct place *place, const struct folders *in, int64_t pid)
{
	const char *unit = in->top;
	char word[WORD_QUOTED];

	if (!is_in_unit(in) || strlen(unit) >= sizeof(place->name))
		return false;
	place->kind = "unit";
	strcpy(place->name, unit);
	text_clean(place->name);
	if (ends_with(unit, ".service") && in->below == 0 && !in->outside &&
		process_is_named(process_parent(getsid((pid_t)pid)), "systemd"))
		text_append_whole(place->stop, sizeof(place->stop), "systemctl %sstop %s",
			in->user < 0 ? "" : "--user ", word_quote(word, place->name));
	return true;
}

/* Fills in `place` from the text of /proc/PID/cgroup, whose lines are "NUMBER:CONTROLLERS:PATH". A container in any line
 * takes precedence over a unit. Returns false if there is neither. */
static bool lines_read(struct place *place, char *text, int64_t pid)
{
	struct folders best = {0};

	for (char *line; !best.container && (line = strsep(&text, "\n"));) {
		const struct folders found = path_split(strchrnul(line, '/'));

		if (found.container || is_in_unit(&found))
			best = found;
	}
	*place = (struct place){.user = best.user};
	if (!best.container)
		return unit_name(place, &best, pid);
	container_name(place, &best);
	if (best.pod)
		pod_name(place, best.pod);
	return true;
}

static char *cgroup_read(int64_t pid)
{
	char path[48];

	snprintf(path, sizeof(path), "/proc/%" PRId64 "/cgroup", pid);
	return json_slurp(path);
}

bool place_find(struct place *place, const struct party *item)
{
	static char *own;
	const int64_t pid = keeper_local(item);

	if (pid <= 0)
		return false;
	if (!own)
		own = cgroup_read(process_self());
	char *text = cgroup_read(pid);
	const bool found = text && !(own && strcmp(text, own) == 0) && lines_read(place, text, pid);

	free(text);
	return found;
}

bool place_is_shown(const char *name)
{
	return !ends_with(name, ".scope") || begins_with(name, "machine-") || output_width() == 0;
}

const char *place_spell(char out[PLACE_TEXT], const struct party *item)
{
	struct place place;

	*out = '\0';
	if (place_find(&place, item) && place_is_shown(place.name))
		snprintf(out, PLACE_TEXT, "%.16s %s", place.kind, place.name);
	return out;
}

void place_note(struct party *party)
{
	struct place place;

	if (!place_find(&place, party))
		return;
	party->place_kind = place.kind;
	party->place_name = str("%s", place.name);
}
