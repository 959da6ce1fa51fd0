/* Parses text formats of Linux and systemd, such as the lines of /proc/PID/mountinfo. The callers read the files. */
#ifndef CORE_LINUX_H
#define CORE_LINUX_H

#include <limits.h>
#include <stdbool.h>
#include <stdint.h>

#define MOUNT_TYPE "fuse.loktfs"

/* A line of proc_pid_mountinfo(5). */
struct mount_line {
	long long number;
	char device[32]; /* "0:53"; a bind mount has the device of its origin */
	char point[PATH_MAX];
	char root[PATH_MAX]; /* the folder of the file system that is mounted there */
	char type[64];
	uint32_t owner;   /* the user who mounted it; 0 if it is not a FUSE mount */
	bool allow_other; /* other users may use it */
	bool receives;    /* mounts below it in another namespace show here too */
};

/* Returns false if the line is malformed. */
bool mount_line_parse(const char *line, struct mount_line *mount);

/* The contents of proc_pid_stat(5). */
struct stat_line {
	char state; /* 'T' when it is stopped */
	int32_t parent, threads;
	uint64_t flags;
	uint64_t start_ns; /* CLOCK_BOOTTIME */
	int exit_code;     /* 0 also if that is not shown to us */
	char name[16];     /* of its program */
	bool narrow;       /* it runs a 32-bit program; false too if that is not shown to us */
};

/* `hertz` is sysconf(_SC_CLK_TCK). Returns false if the text is malformed. */
bool stat_line_parse(const char *text, long hertz, struct stat_line *stat);

/* Writes the path that the name of a unit's instance stands for, as systemd-escape --unescape --path does. `path` needs
 * one byte more than the name. */
void instance_unescape(char *path, const char *instance);

/* Does the reverse for an absolute path without empty parts. Returns false if the name would exceed INSTANCE_MAX bytes. */
#define INSTANCE_MAX 200
bool instance_escape(char instance[INSTANCE_MAX + 1], const char *path);

/* Returns true if f_type of statfs(2) names a file system that several machines mount. FUSE does not tell. */
bool magic_is_remote(uint32_t magic);

#endif
