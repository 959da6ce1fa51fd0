/* See foreign.h. */
#include "foreign.h"

#include <fnmatch.h>
#include <stddef.h>

/* Patterns as of fnmatch(3). */
static const struct rule {
	const char *pattern;
	enum foreign becomes;
	const char *why;
} rules[] = {
	{"ro", FOREIGN_REFUSED, "a lock service cannot be mounted read-only; leave out ro"},
	{"remount", FOREIGN_REFUSED,
		"the options of a running mount cannot change; unmount it, then mount it again"},
	{"drop_privileges", FOREIGN_REFUSED,
		"loktfs cannot run with drop_privileges: it starts servers and finds holders with "
		"the rights of its user; mount without that option"},
	{"allow_root", FOREIGN_FUSE, NULL},
	{"fsname=?*", FOREIGN_FUSE, NULL},
	{"*context=?*", FOREIGN_FUSE, NULL}, /* SELinux: context=, fscontext=, ... */
	{"subtype=loktfs", FOREIGN_IGNORED, NULL},
	{"subtype=*", FOREIGN_IDLE, NULL},
	{"umask=*", FOREIGN_IDLE, NULL},
	{"fmask=*", FOREIGN_IDLE, NULL},
	{"dmask=*", FOREIGN_IDLE, NULL},
	{"uid=*", FOREIGN_IDLE, NULL},
	{"gid=*", FOREIGN_IDLE, NULL},
};

/* Of mount(8) and systemd.mount(5), then of fuse(8) and its older versions: what is on anyway, what
 * the caller of loktfs has dealt with, and how to cache, which Lokt decides for each file. */
static const char *const ignored[] = {"rw", "dev", "nodev", "suid", "nosuid", "exec", "noexec",
	"atime", "noatime", "diratime", "nodiratime", "relatime", "norelatime", "strictatime",
	"nostrictatime", "lazytime", "nolazytime", "async", "sync", "dirsync", "auto", "noauto",
	"nouser", "users", "owner", "group", "defaults", "nofail", "_netdev", "iversion",
	"noiversion", "mand", "nomand", "silent", "loud", "symfollow", "nosymfollow", "comment=*",
	"x-*", "X-*",

	"default_permissions", "nonempty", "auto_unmount", "big_writes", "large_read",
	"kernel_cache", "auto_cache", "noauto_cache", "direct_io", "hard_remove", "use_ino",
	"readdir_ino", "intr", "intr_signal=*", "async_read", "sync_read", "atomic_o_trunc",
	"no_remote*", "splice_*", "no_splice_*", "clone_fd", "max_read=*", "max_write=*",
	"max_readahead=*", "max_background=*", "max_threads=*", "max_idle_threads=*",
	"congestion_threshold=*", "blksize=*", "entry_timeout=*", "negative_timeout=*",
	"attr_timeout=*", "ac_attr_timeout=*", "noforget", "remember=*"};

enum foreign foreign_find(const char *option, const char **why)
{
	for (size_t i = 0; i < sizeof(rules) / sizeof(rules[0]); i++)
		if (fnmatch(rules[i].pattern, option, 0) == 0) {
			*why = rules[i].why;
			return rules[i].becomes;
		}
	for (size_t i = 0; i < sizeof(ignored) / sizeof(ignored[0]); i++)
		if (fnmatch(ignored[i], option, 0) == 0)
			return FOREIGN_IGNORED;
	return FOREIGN_UNKNOWN;
}
