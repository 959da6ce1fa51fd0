/* See shared.h. The file has two copies of the benchmark's status, so one is intact even if the writer is killed during
 * an update. */
#include "shared.h"

#include <errno.h>
#include <fcntl.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/json_exact.h"
#include "base/output.h"
#include "plan.h"
#include "playground/nodes/parts.h"

enum { STATUS_SIZE = 4096, CLAIM_TRIES = 30, SAMPLES_MAX = 2 * SECONDS_MAX + 8 };

static int file;
static struct {
	atomic_uint runs, writes;
	atomic_bool stop;
	char status[2][STATUS_SIZE];
	atomic_uint sampled;
	double samples[SAMPLES_MAX][3];
} * shared;

bool shared_open(void)
{
	char path[PATH_MAX];

	mkdir(board_path(path, NODE_NAME, 0), 0700);
	file = open(board_path(path, NODE_NAME "/benchmark", 0),
		O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
	if (file >= 0 && (errno = posix_fallocate(file, 0, sizeof(*shared))) == 0) {
		shared = mmap(NULL, sizeof(*shared), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
		if (shared != MAP_FAILED)
			return true;
	}
	say("cannot map %s: %s; check the disk and the permissions", path, strerror(errno));
	return false;
}

unsigned shared_claim(void)
{
	struct flock lock = {.l_type = F_WRLCK};

	/* Retry briefly, because the previous load generator may have written its last status but not exited yet. */
	for (int tries = 0; fcntl(file, F_OFD_SETLK, &lock) != 0; usleep(10000))
		if (++tries == CLAIM_TRIES)
			return 0;
	shared->stop = false;
	shared->sampled = 0;
	return ++shared->runs;
}

static bool claimed(void)
{
	struct flock lock = {.l_type = F_WRLCK};

	return fcntl(file, F_OFD_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
}

static void sample_add(const cJSON *status)
{
	const cJSON *recent = cJSON_GetObjectItem(status, "recent");
	const cJSON *figures[] = {cJSON_GetObjectItem(status, "elapsed_secs"),
		cJSON_GetObjectItem(recent, "ops_per_sec"),
		cJSON_GetObjectItem(cJSON_GetObjectItem(recent, "latency_ms"), "p99")};

	if (!recent || shared->sampled >= SAMPLES_MAX)
		return;
	for (int i = 0; i < 3; i++) /* an absent figure is NaN, which cJSON prints as null */
		shared->samples[shared->sampled][i] = cJSON_GetNumberValue(figures[i]);
	shared->sampled++;
}

void shared_add_samples(cJSON *status, unsigned from)
{
	cJSON *samples = cJSON_AddArrayToObject(status, "samples");

	for (unsigned i = from; samples && i < shared->sampled && i < SAMPLES_MAX; i++)
		cJSON_AddItemToArray(samples, cJSON_CreateDoubleArray(shared->samples[i], 3));
}

void shared_write(cJSON *status)
{
	sample_add(status);
	char *text = json_format(status);

	if (text && strlen(text) < STATUS_SIZE) {
		strcpy(shared->status[(shared->writes + 1) % 2], text);
		shared->writes++;
	}
	cJSON_free(text);
	cJSON_Delete(status);
}

cJSON *shared_read(void)
{
	char text[STATUS_SIZE];
	unsigned writes;
	cJSON *status;
	bool alive;

	do {
		writes = shared->writes;
		memcpy(text, shared->status[writes % 2], sizeof(text));
		alive = claimed();
	} while (writes != shared->writes);
	if (!(status = cJSON_ParseWithLength(text, sizeof(text))))
		return cJSON_Parse("{\"state\":\"idle\"}");
	if (!alive && cJSON_IsTrue(cJSON_GetObjectItem(status, "active"))) {
		cJSON_ReplaceItemInObject(status, "active", cJSON_CreateFalse());
		cJSON_ReplaceItemInObject(status, "state", cJSON_CreateString("failed"));
		cJSON_ReplaceItemInObject(status, "trouble",
			cJSON_CreateString(
				"cannot finish the run: the load generator has ended; start the benchmark again"));
	}
	return status;
}

void shared_stop(void)
{
	shared->stop = true;
}

bool shared_stopping(void)
{
	return shared->stop;
}
