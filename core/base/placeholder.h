/* Defines the placeholders: the dangling symbolic links that loktfs leaves in the directory under its mount. While nothing is
 * mounted, they make `mkdir -p run` and `>renew` fail, which would otherwise succeed on the disk. */
#ifndef CORE_PLACEHOLDER_H
#define CORE_PLACEHOLDER_H

/* The target of each link. Not even root can create this path. The uninstallers search for it too. */
#define PLACEHOLDER_TARGET "/proc/lokt-is-not-mounted"

/* The names of the links, for an array's initializer. They are the entries of the mount that programs write to. */
#define PLACEHOLDER_NAMES "locks", "leases", "freezes", "declared", "jobs", "run", "files", "renew"

#endif
