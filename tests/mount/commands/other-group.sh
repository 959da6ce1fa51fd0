#!/usr/bin/env bash
# suites: checked first
# FUSE refuses even the owner of a private mount if their primary group has changed, as after newgrp. lokt names that cause.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1

others_ready
lokt_start
export LOKT_MOUNT=$M

for line in "guard job -- true" "lock job 1h" status doctor; do
	# shellcheck disable=SC2086 # words
	as "0:$ada" "$LOKT" $line 2>&1 | cat >said
	told "mounted with the primary group $(id -gn), but yours is now $ada"
	refute "$line blames a security module" grep -E 'SELinux|AppArmor' said
done
check "the first advice" as "0:$(id -g):$ada" "$LOKT" guard job -- true

lokt_stop
lokt_start allow_other
check "the second advice" as "0:$ada" "$LOKT" guard job -- true
