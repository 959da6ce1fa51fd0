#!/usr/bin/env bash
# suites: once extra
# The unit's daemon may not write to a mount point that has mode 0555 or belongs to a user. It says so, and root's lokt mount leaves
# the links for it.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guest-lib.sh" || exit 1

guest_make
guest_install
guest_boot || skip "systemd-nspawn cannot boot here: $(tail -n 1 "$T/daemon.log")"

warnings() {
	inside journalctl --sync
	inside journalctl -q -o cat -u "loktfs@mnt-$1" | grep 'cannot leave links'
}

check "the mount points" inside sh -ec 'install -d -m 555 /mnt/closed /var/tmp/m; install -d -o nobody /mnt/users'
for name in closed users; do
	LOKT=inside code 1 lokt mount /mnt/$name -o cluster=test,etcd=127.0.0.1,ca=/missing
	same "$name, after a start that has failed" "" "$(inside ls -A /mnt/$name)"
	check "$name, a start by systemd" inside systemctl start loktfs@mnt-$name
	advice=$(warnings $name) || fail "$name: the daemon does not warn"
	check "$name, the advice" inside sh -ec "${advice##*as root: }"
	check "$name, a stop" inside systemctl stop loktfs@mnt-$name
	refute "$name, mkdir -p makes run/" inside mkdir -p /mnt/$name/run/x
	same "$name, the warnings" 1 "$(warnings $name | wc -l)"
done

LOKT=inside code 0 lokt mount /var/tmp/m
LOKT=inside code 0 lokt unmount /var/tmp/m
check "rmdir below a sticky directory" inside rmdir /var/tmp/m
