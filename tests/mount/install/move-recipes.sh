#!/usr/bin/env bash
# suites: once extra
# The manual's recipe for moving to another mount stops at a refused unmount or a failed mount. It closes no terminal,
# and a repeat does not empty the export. The new mount is a single host without --boot.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

own_mounts
mkdir bin && cp "$LOKT" "$LOKTFS" bin
export PATH=$T/bin:$PATH HOME=$T
unset LOKT_MOUNT
trap 'umount -l /mnt/lokt 2>/dev/null' EXIT

# follow OPTION: runs the page's recipe in $shell, and prints its exit code. It prints nothing if a terminal closes.
follow() {
	"$MANUAL" block lokt.1 'lokt freeze @all' | sed "s/ --boot//; s/cluster=prod[^ ]*/$1/" >recipe
	case $shell in
	*-i) echo 'echo $? >&3' | cat recipe - | $shell 3>&1 >said 2>&1 ;;
	*) $shell recipe >said 2>&1 && echo 0 || echo $? ;;
	esac
}

old_mount_start() {
	for folder in /mnt /run /var/lib; do
		mount -t tmpfs -o mode=755 none $folder || fail "cannot cover $folder"
	done
	rm -f lokt.json
	code 0 mount
	code 0 lock db 9h
}

for shell in sh 'sh -e' 'bash --norc -i'; do
	old_mount_start
	echo $$ >/mnt/lokt/run/app.pid
	same "in $shell, with a busy mount" 2 "$(follow ttl=1h)"
	check "the old state stays" test -d /var/lib/lokt/mnt-lokt
	rm /mnt/lokt/run/app.pid
	same "in $shell, repeated" 0 "$(follow ttl=1h)"
	code 0 exists db
	code 0 guard x --try -- true
	code 0 unmount

	old_mount_start
	same "in $shell, with a wrong option" 64 "$(follow typo)"
	same "in $shell, repeated without a mount" 1 "$(follow typo)"
	check "the export is kept" grep -q '"db"' lokt.json
done
