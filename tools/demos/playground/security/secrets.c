/* See secrets.h. */
#include "secrets.h"

#include <crypt.h>
#include <errno.h>
#include <fcntl.h>
#include <openssl/crypto.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/output.h"
#include "playground/nodes/board.h"
#include "playground/nodes/directory.h"

#define PASSWORDS_FILE SECURITY_DIR "/passwords"

enum { KEY_DIGITS = 64, PASSWORD_DIGITS = 16 };

static char key[KEY_DIGITS + 1], header[128];

const char *role_name(enum http_role role)
{
	static const char *const names[] = {"none", "viewer", "operator", "admin"};

	return names[role];
}

enum http_role role_named(const char *name)
{
	enum http_role role = ROLE_ADMIN;

	while (role != ROLE_NONE && strcmp(name, role_name(role)))
		role--;
	return role;
}

void random_hex(char *out, size_t digits)
{
	if (getentropy(out, digits) < 0)
		abort();
	for (size_t i = 0; i < digits; i++)
		out[i] = "0123456789abcdef"[out[i] & 15];
	out[digits] = '\0';
}

static bool same_secret(const char *given, const char *known)
{
	return strlen(given) == strlen(known) && !CRYPTO_memcmp(given, known, strlen(known));
}

bool private_write(const char *name, const char *text)
{
	char draft[PATH_MAX], path[PATH_MAX];
	bool written;
	int fd;

	mkdir(board_path(path, SECURITY_DIR), 0700);
	fd = open(board_path(draft, SECURITY_DIR "/draft"),
		O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW, 0600);
	if (fd < 0)
		return false;
	written = dprintf(fd, "%s", text) >= 0 && fsync(fd) == 0;
	close(fd);
	return written && rename(draft, board_path(path, "%s", name)) == 0;
}

bool key_prepare(void)
{
	char path[PATH_MAX];
	FILE *file = fopen(board_path(path, KEY_FILE), "re");
	bool found = file && fscanf(file, "%64[0-9a-f]", key) == 1 && strlen(key) == KEY_DIGITS;

	if (file)
		fclose(file);
	if (!found)
		random_hex(key, KEY_DIGITS);
	snprintf(header, sizeof(header), KEY_HEADER ": %s", key);
	if (found || private_write(KEY_FILE, key))
		return true;
	say("cannot write %s: %s; choose another --dir", path, strerror(errno));
	return false;
}

const char *key_header(void)
{
	return header;
}

bool key_matches(const char *text)
{
	return *key && same_secret(text, key);
}

/* Generates a password for each role, stores the hashes, and prints the passwords. Returns false with errno set if they
 * cannot be stored. */
static bool passwords_write(void)
{
	char plain[ROLE_ADMIN + 1][PASSWORD_DIGITS + 1], text[4 * CRYPT_OUTPUT_SIZE], *end = text;
	struct crypt_data work = {0};

	for (enum http_role role = ROLE_VIEWER; role <= ROLE_ADMIN; role++) {
		const char *salt = crypt_gensalt("$y$", 0, NULL, 0);

		random_hex(plain[role], PASSWORD_DIGITS);
		if (!salt || !crypt_rn(plain[role], salt, &work, sizeof(work)))
			return false;
		end += sprintf(end, "%s:%s\n", role_name(role), work.output);
	}
	if (!private_write(PASSWORDS_FILE, text))
		return false;
	printf("These passwords are shown once. For new ones, run: %s\n",
		directory_command("passwords"));
	for (enum http_role role = ROLE_VIEWER; role <= ROLE_ADMIN; role++)
		printf("  %-8s  %s\n", role_name(role), plain[role]);
	explicit_bzero(plain, sizeof(plain));
	return true;
}

bool passwords_make(bool replace)
{
	int lock = board_lock(5000);
	bool made = lock >= 0 && ((!replace && passwords_made_ms()) || passwords_write());

	if (!made)
		say("cannot store the passwords: %s; check %s", strerror(errno), board_dir);
	if (lock >= 0)
		close(lock);
	return made;
}

int64_t passwords_made_ms(void)
{
	char path[PATH_MAX];
	struct stat st;

	if (stat(board_path(path, PASSWORDS_FILE), &st) < 0)
		return 0;
	return (int64_t)st.st_mtim.tv_sec * 1000 + st.st_mtim.tv_nsec / 1000000;
}

bool password_matches(enum http_role role, const char *password)
{
	/* Compute only one hash at a time, because each takes 16 MiB of memory. */
	static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
	static struct crypt_data work;
	char path[PATH_MAX], name[16], hash[256];
	FILE *file = fopen(board_path(path, PASSWORDS_FILE), "re");
	bool matches = false;

	if (!file)
		return false;
	pthread_mutex_lock(&mutex);
	while (fscanf(file, " %15[^:]:%255s", name, hash) == 2)
		if (!strcmp(name, role_name(role)) && crypt_rn(password, hash, &work, sizeof(work)))
			matches = same_secret(work.output, hash);
	pthread_mutex_unlock(&mutex);
	fclose(file);
	return matches;
}
