#!/usr/bin/env bash
# loktfs-node without Kubernetes: which program serves after updates, rollbacks and restarts, on a disk that is noexec.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
need busybox
is_root || skip "a node needs root"
own_pids env
for folder in /run /var/lib /usr/sbin /dev/shm; do check "a private $folder" mount -t tmpfs -o mode=755 none $folder; done
mount -o remount,noexec /var/lib && mkdir /var/lib/lokt bin && touch /usr/sbin/loktfs-node
N=/run/lokt/mnt node=(busybox sh "$lib_tree/tools/packaging/image/loktfs-node")
version=$("$LOKT" --version | cut -d' ' -f2)
export LOKT_EACH_NODE_ALONE=yes LOKT_FOLLOW_IMAGE=yes

# image DIGIT: the image's loktfs has that major version, and its age to match. The programs 0 and 9 always fail.
# The image's lokt prints the digit.
image() {
	printf '#!/bin/sh\necho %s\n' "$1" | install /dev/stdin bin/lokt
	if [[ $1 = [09] ]]; then
		printf '#!/bin/sh\necho unfit; exit 1\n'
	else
		sed "s/${version//./[.]}/$1${version:1}/g" "$LOKTFS"
	fi | install /dev/stdin /usr/sbin/loktfs && touch -d "202$1-01-01" /usr/sbin/loktfs
}
update() { image "$1" && PATH=$T/bin:$PATH "${node[@]}" update >said 2>&1; }
runs() { same "$1" "$2${version:1}" "$(jq -r .daemon.version $N/status.json)"; }
lokt_is() { same "lokt $1" "$2" "$(/usr/bin/env PATH="/var/lib/lokt:/usr/sbin:$T/bin" lokt)"; }
stop() { kill $daemon && wait $daemon; }
start() {
	image "$1" && rm -f /usr/sbin/lokt
	"${node[@]}" serve >>daemon.log 2>&1 &
	daemon=$!
	wait_until 10 cat $N/status.json || fail "the daemon does not start"
}
scrape() { PATH=$T/slow:$LOKT_BUILD:$PATH busybox sh "$lib_tree/tools/packaging/image/metrics" | cat >said; }

start 2
check "an update" update 3
runs "after an update" 3
image 2 && lokt_is "after an update" 3
same "the mode of a program on a noexec disk" 644 "$(stat -c %a /var/lib/lokt/lokt)"
stop && start 2
runs "after a restart of the older pod" 3
lokt_is "after a restart of the older pod" 3
check "a rollback" update 1
runs "after a rollback" 1
stop && start 2
runs "after a restart of the newer pod" 1
lokt_is "after a restart of the newer pod" 1

# Half a copy must not take the last room of the log.
mount -o "remount,noexec,size=$(($(du -sk /var/lib | cut -f1) + 64))k" /var/lib
refute "an update on a full disk" update 3
told "free some space"
check "a lock after that" "$LOKT" guard x --mount $N -- true
same "what it leaves" "loktfs loktfs.pinned" "$(cd /var/lib/lokt && echo loktfs*)"
mount -o remount,noexec,size=50% /var/lib

# update_waits DIGIT: begins an update without a mount, and ends it there, since this test has one image at a time.
update_waits() {
	image "$1" && : >said
	"${node[@]}" update >said 2>&1 &
	wait_until 10 grep waiting said || fail "the update does not wait for the mount: $(<said)"
	die TERM $!
}
for unfit in 0 9; do
	refute "an image that is refused" update $unfit
	told unfit
	stop
	update_waits $unfit
	start 2
	runs "after a reboot during that rollout" 1
	lokt_is "after a refused update" 1
done

# A node whose first image cannot start is rolled back.
stop
rm /var/lib/lokt/loktfs*
update_waits 2
image 9
refute "the pod's own program" "${node[@]}" serve
start 9
runs "at the next start" 2

unset LOKT_FOLLOW_IMAGE
mount -o remount,exec /var/lib
check "an update as released" update 4
check "a rollback as released" update 3
told "keeps its newer loktfs 4"
runs "without LOKT_FOLLOW_IMAGE" 4
lokt_is "on a disk that runs programs" 4
stop && start 5
runs "in a new pod" 5
lokt_is "in a new pod" 5

scrape
told "lokt_log_writable 1"
LOKT_JOBS="backup a/b" scrape
told "Status: 503"

# A log that takes longer than a scrape fails none. One reader runs at a time, and a later scrape has its answer.
rm /dev/shm/lokt-last
mkdir slow && mkfifo gate && exec 7<>gate
printf '#!/bin/sh\necho >>%s/readers; read -r _ <%s/gate; exec %s "$@"\n' "$T" "$T" "$LOKT" | install /dev/stdin slow/lokt
export LOKT_JOBS=backup
check "a run" "$LOKT" guard backup --mount $N -- true
for _ in 1 2; do
	scrape
	told "lokt_log_writable 1"
done
same "readers of the log" 1 "$(wc -l <readers)"
echo >&7
wait_until 10 test -e /dev/shm/lokt-last || fail "the reader leaves no answer"
scrape
told 'lokt_last_status{name="backup"} 0'
echo >&7
stop
scrape
told "Status: 503"

# A first join is retried only on request, and SIGTERM ends the retries.
rm -r /var/lib/lokt/node
export LOKT_OPTIONS=cluster=test,etcd=127.0.0.1:1,ca=$T/missing
refute "a join that fails" "${node[@]}" serve
LOKT_WAIT_FOR_ETCD=yes "${node[@]}" serve 2>said &
daemon=$!
wait_until 20 eval '(($(grep -c retrying said) > 1))' || fail "it does not retry: $(<said)"
stop || :
