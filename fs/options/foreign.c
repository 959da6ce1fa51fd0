/* See foreign.h. */
#include "foreign.h"

#include <fnmatch.h>
#include <stddef.h>

#define CA_SPELLING "unknown option for etcd's CA; write ca=FILE"
#define CERT_SPELLING "unknown option for a client certificate; write cert=FILE,key=FILE"
#define LOGIN_SPELLING "unknown option for etcd's login; write user=NAME,password_file=FILE"
#define TIME_SPELLING "calls to etcd have fixed timeouts; to outlast outages, raise session_ttl="

/* Says how to treat options that are not Lokt's own. The first pattern that matches, as in fnmatch(3), applies. */
static const struct rule {
	const char *pattern;
	enum foreign becomes;
	const char *why;
} rules[] = {
	{"ro", FOREIGN_REFUSED, "a lock service cannot be mounted read-only; leave out ro"},
	{"remount", FOREIGN_REFUSED,
		"the options of a running mount cannot change; unmount it, then mount it again"},
	{"drop_privileges", FOREIGN_REFUSED,
		"loktfs cannot run with drop_privileges: "
		"it starts servers and finds holders with the rights of its user; mount without that option"},
	/* The flags of etcdctl and etcd. */
	{"endpoint*=*", FOREIGN_REFUSED,
		"unknown option for etcd's members; write etcd=URL,etcd=URL"},
	{"discovery[-_]srv*=*", FOREIGN_REFUSED,
		"SRV records are not supported; write etcd=URL,etcd=URL"},
	{"cacert*=*", FOREIGN_REFUSED, CA_SPELLING},
	{"ca[-_]cert*=*", FOREIGN_REFUSED, CA_SPELLING},
	{"cafile=*", FOREIGN_REFUSED, CA_SPELLING},
	{"ca[-_]file=*", FOREIGN_REFUSED, CA_SPELLING},
	{"trusted[-_]ca*=*", FOREIGN_REFUSED, CA_SPELLING},
	{"certfile=*", FOREIGN_REFUSED, CERT_SPELLING},
	{"cert[-_]file=*", FOREIGN_REFUSED, CERT_SPELLING},
	{"keyfile=*", FOREIGN_REFUSED, CERT_SPELLING},
	{"key[-_]file=*", FOREIGN_REFUSED, CERT_SPELLING},
	{"username=*", FOREIGN_REFUSED, LOGIN_SPELLING},
	{"pass*=*", FOREIGN_REFUSED, LOGIN_SPELLING},
	{"insecure[-_]skip*", FOREIGN_REFUSED,
		"etcd's certificate is always verified; give its CA as ca=FILE"},
	{"insecure[-_]transport*", FOREIGN_REFUSED,
		"the address decides about TLS; write etcd=http://HOST or etcd=https://HOST"},
	{"dial[-_]timeout=*", FOREIGN_REFUSED, TIME_SPELLING},
	{"command[-_]timeout=*", FOREIGN_REFUSED, TIME_SPELLING},
	{"keepalive[-_]time*=*", FOREIGN_REFUSED, TIME_SPELLING},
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

/* The options that are accepted and ignored: first those of mount(8) and systemd.mount(5), then those of fuse(8),
 * including its older versions. They are on anyway, or the caller of loktfs has dealt with them, or they control
 * caching, which Lokt decides for each file. */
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
