/* Defines the advice that loktfs and lokt print about mounting, unmounting and the mount point. */
#ifndef CORE_MOUNT_ADVICE_H
#define CORE_MOUNT_ADVICE_H

/* Advice for mounting in a container. It names all three flags that `docker run` needs, since a container that lacks one
 * usually lacks the others too. */
#define ADVICE_CONTAINER                                                                           \
	"a container needs --device /dev/fuse --cap-add SYS_ADMIN --security-opt "                 \
	"apparmor=unconfined, or privileged: true in Kubernetes"

/* This and ADVICE_MTAB mark a command as wrap.h explains, so use them only in a format. */
#define ADVICE_DEVICE                                                                              \
	ADVICE_CONTAINER "; outside a container, run as root:\tmodprobe fuse && chmod 666 /dev/fuse"

/* Advice for when no_new_privs is set, which makes the kernel ignore the setuid bit of fusermount3. */
#define ADVICE_PRIVILEGES                                                                          \
	"mount as root, or drop the container's no-new-privileges or the unit's NoNewPrivileges="

/* fusermount3 lets a user unmount only the mounts that this file lists. systemd and Docker create the file, but a
 * minimal root file system lacks it. */
#define MTAB "/etc/mtab"
#define MTAB_MISSING "fusermount3 cannot unmount for a user without " MTAB
#define ADVICE_MTAB "run as root:\tln -s ../proc/self/mounts " MTAB

/* Advice for when AppArmor confines fusermount3. The folders are those that profiles/apparmor.d/fusermount3 in AppArmor's
 * source allows. It knows a home only below /home, and so not Jenkins's. Ubuntu has that profile since 25.04. */
#define ADVICE_PROFILE                                                                                                   \
	"mount below /home/USER, /mnt, /media, /tmp or /run/user/UID, or allow both mount and umount for the folder in " \
	"/etc/apparmor.d/local/fusermount3"

/* Explains EACCES from a mount whose options admit the caller. */
#define ADVICE_SECURITY_MODULE                                                                     \
	"the mount's options admit you, so the likely cause is SELinux or AppArmor; see lokt-problems(7)"

/* Names the section that says how to keep programs from locking below the mount. */
#define ADVICE_LOCK_FILES "see \"A program's own lock file\" in lokt-guide(7)"

/* Ends a warning about a mount that hides a directory `run` or `locks`. */
#define ADVICE_OVERLAP "jobs may have overlapped; " ADVICE_LOCK_FILES

/* Follows the mount point in each warning that a mount lacks its earlier locks. `lokt mount` finds those lines in the unit's
 * journal by these words. */
#define WAS_SERVED " was served "

/* Begins the daemon's refusals to mount. Some of them contain WAS_SERVED too, so `lokt mount` looks for these words to
 * avoid taking a refusal for a warning. */
#define CANNOT_MOUNT "cannot mount "

/* Is part of such a warning if the mount has another state directory than before. */
#define NOW_USES "; the mount now uses "

#endif
