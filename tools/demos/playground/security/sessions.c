/* See sessions.h. */
#include "sessions.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <openssl/sha.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/moment.h"
#include "base/system.h"
#include "playground/web/thread.h"
#include "secrets.h"

#define FOLDER "%s/files/sessions"

enum { PER_ROLE = 100, TABLE_SIZE = 512, REFRESH_MS = 200, FRESH_MS = 2000 };

struct session {
	char hash[TOKEN_HASH_SIZE];
	enum http_role role;
	long long issued_ms;
};

struct sessions {
	size_t count;
	struct session all[TABLE_SIZE]; /* sorted by hash in `table` */
};

static const char *mount;
static _Atomic bool known;
static _Atomic int64_t passwords_ms; /* when the passwords were made; older sessions are void */
static struct sessions table;        /* change it only while holding both mutexes */
static pthread_mutex_t table_mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_mutex_t mount_mutex = PTHREAD_MUTEX_INITIALIZER;

static void hash_of(const char *token, char hash[TOKEN_HASH_SIZE])
{
	unsigned char digest[SHA256_DIGEST_LENGTH];

	SHA256((const unsigned char *)token, strlen(token), digest);
	for (size_t i = 0; i < TOKEN_HASH_SIZE - 1; i++)
		hash[i] = "0123456789abcdef"[digest[i / 2] >> (i % 2 ? 0 : 4) & 15];
	hash[TOKEN_HASH_SIZE - 1] = '\0';
}

static char *path_of(char out[PATH_MAX], const struct session *session)
{
	snprintf(out, PATH_MAX, FOLDER "/%s.%s.%lld", mount, session->hash,
		role_name(session->role), session->issued_ms);
	return out;
}

static int by_hash(const void *a, const void *b)
{
	return strcmp(a, b);
}

/* Reads the sessions from the file names in the mount's files/sessions into `found`. Returns false if the mount cannot
 * list them. */
static bool folder_read(struct sessions *found)
{
	char path[PATH_MAX], role[16];
	const struct dirent *entry;
	bool complete;
	DIR *dir;

	found->count = 0;
	snprintf(path, sizeof(path), FOLDER, mount);
	if (!(dir = opendir(path))) {
		/* A missing folder means that there are no sessions, but only if files/ exists. Otherwise nothing is
		 * mounted. */
		*strrchr(path, '/') = '\0';
		return errno == ENOENT && access(path, F_OK) == 0;
	}
	for (errno = 0; found->count < TABLE_SIZE && (entry = readdir(dir)); errno = 0) {
		struct session *each = &found->all[found->count];

		if (sscanf(entry->d_name, "%64[0-9a-f].%15[a-z].%15lld", each->hash, role,
			    &each->issued_ms) == 3 &&
			(each->role = role_named(role)) != ROLE_NONE)
			found->count++;
	}
	complete = errno == 0;
	closedir(dir);
	return complete;
}

static void refresh(void)
{
	static struct sessions found;

	passwords_ms = passwords_made_ms();
	pthread_mutex_lock(&mount_mutex);
	if (folder_read(&found)) {
		qsort(found.all, found.count, sizeof(*found.all), by_hash);
		pthread_mutex_lock(&table_mutex);
		table = found;
		pthread_mutex_unlock(&table_mutex);
		known = true;
	}
	pthread_mutex_unlock(&mount_mutex);
}

static void *follow(void *unused)
{
	for (;; sleep_ms(known ? REFRESH_MS : REFRESH_MS / 10))
		refresh();
	return unused;
}

bool sessions_start(const struct web_options *options)
{
	mount = options->mount;
	return web_thread(follow, NULL);
}

bool sessions_known(void)
{
	return known;
}

/* Returns a copy of the session with this token hash. The copy's role is ROLE_NONE if there is no such session. */
static struct session lookup(const char *hash)
{
	struct session copy = {0};
	const struct session *found;

	pthread_mutex_lock(&table_mutex);
	if ((found = bsearch(hash, table.all, table.count, sizeof(*table.all), by_hash)))
		copy = *found;
	pthread_mutex_unlock(&table_mutex);
	return copy;
}

enum http_role session_role(const char *hash)
{
	struct session session = lookup(hash);
	bool expired = moment_now_ms() - session.issued_ms > SESSION_SECONDS * 1000;

	return expired || session.issued_ms < passwords_ms ? ROLE_NONE : session.role;
}

/* A token begins with the time at which it was issued. An unknown token that is younger than FRESH_MS may have just
 * been issued by another node, so the loop waits for its session. An older one is rejected at once. */
enum http_role session_find(const char *token, char hash[TOKEN_HASH_SIZE])
{
	unsigned long long issued_ms = strtoull(token, NULL, 10);
	enum http_role role;

	hash_of(token, hash);
	while ((role = session_role(hash)) == ROLE_NONE && moment_now_ms() - issued_ms < FRESH_MS)
		sleep_ms(20);
	return role;
}

/* Finds the role's oldest session. Returns true if the role has too many. */
static bool surplus(enum http_role role, struct session *oldest)
{
	int count = 0;

	pthread_mutex_lock(&table_mutex);
	for (const struct session *each = table.all; each < table.all + table.count; each++)
		if (each->role == role && (count++ == 0 || each->issued_ms < oldest->issued_ms))
			*oldest = *each;
	pthread_mutex_unlock(&table_mutex);
	return count > PER_ROLE;
}

int session_begin(enum http_role role, char token[TOKEN_SIZE])
{
	struct session session = {.role = role, .issued_ms = moment_now_ms()};
	char path[PATH_MAX];
	int fd;

	random_hex(token + sprintf(token, "%lld-", session.issued_ms), 64);
	hash_of(token, session.hash);
	snprintf(path, sizeof(path), FOLDER, mount);
	if ((mkdir(path, 0700) < 0 && errno != EEXIST) ||
		(fd = open(path_of(path, &session), O_WRONLY | O_CREAT | O_CLOEXEC, 0600)) < 0)
		return errno;
	close(fd);
	do
		refresh();
	while (surplus(role, &session) && unlink(path_of(path, &session)) == 0);
	return 0;
}

int session_end(const char *hash)
{
	struct session session = lookup(hash);
	char path[PATH_MAX];
	int err;

	if (session.role == ROLE_NONE)
		return 0;
	err = unlink(path_of(path, &session)) < 0 ? errno : 0;
	refresh();
	return lookup(hash).role == ROLE_NONE ? 0 : err;
}
