/* lokt-people.so, for LD_PRELOAD: a fake user directory. Each line of the file $LOKT_PEOPLE is "UID NAME". With the name
 * "-", a lookup blocks until that line changes, and creates the file $LOKT_PEOPLE.UID to show that it is waiting. Users
 * without a line are looked up as usual. */
#include <dlfcn.h>
#include <pwd.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* Says that this user's name was asked for. */
static void asked_tell(uid_t uid)
{
	char path[4096];
	FILE *file;

	snprintf(path, sizeof(path), "%s.%u", getenv("LOKT_PEOPLE"), uid);
	if ((file = fopen(path, "we")))
		fclose(file);
}

/* Reads the name of `uid`. Returns false if the file says nothing of this user. */
static bool name_read(uid_t uid, char name[64])
{
	const char *path = getenv("LOKT_PEOPLE");
	FILE *file = path ? fopen(path, "re") : NULL;
	unsigned number;
	bool there = false;

	while (file && !there && fscanf(file, "%u %63s", &number, name) == 2)
		there = number == uid;
	if (file)
		fclose(file);
	return there;
}

int getpwuid_r(uid_t uid, struct passwd *entry, char *buffer, size_t size, struct passwd **found)
{
	union {
		void *symbol;
		int (*call)(uid_t, struct passwd *, char *, size_t, struct passwd **);
	} real = {dlsym(RTLD_NEXT, "getpwuid_r")};
	char name[64];

	while (name_read(uid, name)) {
		if (strcmp(name, "-") != 0) {
			snprintf(buffer, size, "%s", name);
			*entry = (struct passwd){.pw_name = buffer, .pw_uid = uid};
			*found = entry;
			return 0;
		}
		asked_tell(uid);
		usleep(10000);
	}
	return real.call(uid, entry, buffer, size, found);
}
