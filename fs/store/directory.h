/* The state directory, and the lock that keeps a second daemon out. */
#ifndef FS_DIRECTORY_H
#define FS_DIRECTORY_H

#include <stdbool.h>

#define DIRECTORY_OF_ROOT "/var/lib/lokt"
#define DIRECTORY_IN_HOME "/.local/state/lokt"

/* Returns this user's directory for a mount without state=, allocated, or NULL. */
char *directory_default(void);

/* Makes `path`, for its owner alone, and what is missing above it. Returns false if it is not there afterwards. */
bool directory_make(const char *path);

/* Opens the directory; if `make`, it is made if it is not there. A descriptor; -1 after a message. */
int directory_open(const char *path, bool make);

#define DIRECTORY_LOCK "lock"       /* the file that is locked; see occupant.h for what it says */
#define DIRECTORY_OPTIONS "options" /* the options of the last mount */

/* Takes its lock, for as long as the descriptor is open. `mountpoint` is what it is taken for; NULL: a server that
 * follows its log. -1 after a message, or with errno set. */
int directory_lock(int dir, const char *path, const char *mountpoint);
int directory_try_lock(int dir);

/* Takes the lock of the directory, made if it is not there, for the supervisor. A descriptor; -1 after a
 * message. */
int directory_claim(const char *path, const char *mountpoint);

/* Returns true if the directory has a log, or belongs to a host of a cluster. */
bool directory_has_state(const char *path);

/* Returns true if the directory lies on a network file system. */
bool directory_is_remote(const char *path);

/* Returns true if a daemon has the lock of the directory and does not end within a second. Changes nothing. */
bool directory_in_use(int dir);

/* Whether `lock` is this directory's. */
bool directory_locked_by(int dir, int lock);

/* Opens the directory that a lock is in, wherever that has been moved to. -1 if it is nowhere. */
int directory_of(int lock);

/* Whether the path still leads to it. */
bool directory_there(int dir, const char *path);

#endif
