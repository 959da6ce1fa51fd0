/* See storage_api.h. The file name of an etcd snapshot records when it was saved, its revision, and how long saving took. */
#include "storage_api.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "etcd.h"
#include "base/moment.h"
#include "parts.h"
#include "report.h"
#include "base/system.h"
#include "view.h"

#define WAL NODE_NAME "/etcd/member/wal"
#define SNAPSHOTS_KEPT 5
#define BLOCK 4096

/* Returns how many bytes of one of etcd's write-ahead log files are in use. etcd preallocates 64 MB of zeros for each
 * file, so this bisects for the first block of zeros. Zeros in the stored data can make the result too small. */
static off_t wal_used(const char *path)
{
	static const char zeros[BLOCK];
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	off_t low = 0, high;
	char block[BLOCK];

	if (fd < 0)
		return 0;
	for (high = lseek(fd, 0, SEEK_END) / BLOCK; low < high;) {
		off_t middle = (low + high) / 2;

		if (pread(fd, block, BLOCK, middle * BLOCK) == BLOCK && memcmp(block, zeros, BLOCK))
			low = middle + 1;
		else
			high = middle;
	}
	close(fd);
	return low * BLOCK;
}

cJSON *storage_of_node(int id)
{
	cJSON *json = cJSON_CreateObject();
	char path[PATH_MAX];
	DIR *dir = opendir(board_path(path, WAL, id));
	const struct dirent *entry;
	off_t bytes = 0;
	int files = 0;

	while (dir && (entry = readdir(dir))) {
		if (fnmatch("*.wal", entry->d_name, 0) != 0)
			continue;
		bytes += wal_used(board_path(path, WAL "/%s", id, entry->d_name));
		files++;
	}
	if (dir)
		closedir(dir);
	cJSON_AddNumberToObject(json, "id", id);
	cJSON_AddNumberToObject(json, "wal_bytes", bytes);
	cJSON_AddNumberToObject(json, "wal_files", files);
	cJSON_AddNumberToObject(json, "db_bytes", report_member(id).db_bytes);
	return json;
}

/* Describes the snapshot file `name` as JSON. Returns NULL if there is no such snapshot. */
static cJSON *snapshot_json(const char *name)
{
	char path[PATH_MAX], stamp[MOMENT_STAMP];
	uint64_t revision, took_ms;
	struct stat st;
	cJSON *json;

	if (sscanf(name, "%24s-r%" SCNu64 "-%" SCNu64, stamp, &revision, &took_ms) != 3 ||
		stat(board_path(path, SNAPSHOTS "/%s", name), &st) < 0)
		return NULL;
	json = cJSON_CreateObject();
	cJSON_AddStringToObject(json, "file", name);
	cJSON_AddNumberToObject(json, "bytes", st.st_size);
	cJSON_AddNumberToObject(json, "revision", revision);
	cJSON_AddNumberToObject(json, "took_ms", took_ms);
	cJSON_AddStringToObject(json, "ts", stamp);
	return json;
}

static int is_snapshot(const struct dirent *entry)
{
	return fnmatch("*Z-r*ms.db", entry->d_name, 0) == 0;
}

/* Removes all but the newest SNAPSHOTS_KEPT snapshots, and adds the remaining ones to `list` unless it is NULL. */
static void snapshots_sift(cJSON *list)
{
	struct dirent **entries = NULL;
	char path[PATH_MAX];
	int count = scandir(board_path(path, SNAPSHOTS), &entries, is_snapshot, alphasort);

	for (int i = 0; i < count; i++) {
		if (i < count - SNAPSHOTS_KEPT)
			unlink(board_path(path, SNAPSHOTS "/%s", entries[i]->d_name));
		else if (list)
			cJSON_AddItemToArray(list, snapshot_json(entries[i]->d_name));
		free(entries[i]);
	}
	free(entries);
}

void storage_stats(struct http_request *request)
{
	cJSON *json = cJSON_CreateObject(), *nodes = cJSON_AddArrayToObject(json, "nodes");

	for (int id = 0; nodes && id < NODES; id++)
		cJSON_AddItemToArray(nodes, storage_of_node(id));
	snapshots_sift(cJSON_AddArrayToObject(json, "snapshots"));
	http_json(request, 200, json);
}

/* Saves the etcd database of node `id` to the temporary file `part`, and then renames that file. Writes the final name
 * to `path`. Returns NULL, or the reason for a failure. */
static const char *snapshot_save(int id, const char *part, char path[PATH_MAX])
{
	int64_t began_ms = monotonic_ms();
	FILE *file = fopen(part, "we");
	struct member_report member;
	char stamp[MOMENT_STAMP];
	const char *why = NULL;

	if (!file)
		return strerror(errno);
	if (!etcd_status(id, &member) || !etcd_snapshot(id, file))
		why = ferror(file) ? "its file cannot be written" : "the leader stopped answering";
	else if (fflush(file) != 0 || fsync(fileno(file)) < 0)
		why = strerror(errno);
	fclose(file);
	moment_stamp(stamp, moment_now_ms());
	board_path(path, SNAPSHOTS "/%s-r%" PRIu64 "-%" PRId64 "ms.db", stamp, member.revision,
		monotonic_ms() - began_ms);
	return why || rename(part, path) == 0 ? why : strerror(errno);
}

void storage_snapshot(struct http_request *request)
{
	char part[PATH_MAX], path[PATH_MAX], message[64];
	int leader = view_take().leader;
	const char *why;
	cJSON *json;

	mkdir(board_path(path, SNAPSHOTS), 0700);
	board_path(part, SNAPSHOTS "/%d.part", gettid());
	why = leader < 0 ? "the cluster has no leader" : snapshot_save(leader, part, path);
	if (why) {
		unlink(part);
		http_error(request, 503, NULL,
			"cannot take a snapshot: %s; check that two nodes are running and that the disk has free space",
			why);
		return;
	}
	json = snapshot_json(strrchr(path, '/') + 1);
	snapshots_sift(NULL);
	snprintf(message, sizeof(message), "Saved a snapshot of node %d.", leader);
	cJSON_AddStringToObject(json, "message", message);
	http_json(request, 200, json);
}
